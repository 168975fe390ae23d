package io.epona.server.message;

import io.epona.server.text.TypedMessageProperty;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The options of {@code epona send} that set the headers and properties of every message. */
final class SentMessageOptions {
    private static final int MAX_PRIORITY = 9;
    private static final String GROUP = "JMSXGroupID";

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    @Option(names = "--non-persistent", description = "Send non-persistent messages, which a restart loses.")
    private boolean isNonPersistent;

    @Option(
            names = "--property",
            paramLabel = "NAME[:TYPE]=VALUE",
            description =
                    "Set a property; may be repeated. TYPE is " + TypedMessageProperty.TYPES + " (default: string).")
    private List<String> propertyArguments = List.of();

    @Option(
            names = "--priority",
            paramLabel = "N",
            defaultValue = "4",
            description = "Priority from 0 to 9, the highest (default: ${DEFAULT-VALUE}).")
    private int priority;

    @Option(
            names = "--delay-ms",
            paramLabel = "MS",
            defaultValue = "0",
            description = "Delivery delay in milliseconds (default: ${DEFAULT-VALUE}).")
    private long delayMs;

    @Option(
            names = "--ttl-ms",
            paramLabel = "MS",
            defaultValue = "0",
            description = "Time to live in milliseconds, counted from the send (default: 0, unlimited).")
    private long timeToLiveMs;

    @Option(names = "--group", paramLabel = "ID", description = "Message group (JMSXGroupID).")
    private String group;

    private final Map<String, Object> properties = new LinkedHashMap<>();

    /** Parses the options, and reports a usage error before anything is sent. Call this first. */
    void validate() {
        if (priority < 0 || priority > MAX_PRIORITY) {
            throw usage("--priority must be 0 to 9: value=" + priority);
        } else if (delayMs < 0) {
            throw usage("--delay-ms must not be negative: value=" + delayMs);
        } else if (timeToLiveMs < 0) {
            throw usage("--ttl-ms must not be negative: value=" + timeToLiveMs);
        } else if (timeToLiveMs > 0 && timeToLiveMs <= delayMs) {
            throw usage("--ttl-ms must exceed --delay-ms, or the messages expire before they are due: ttlMs="
                    + timeToLiveMs + " delayMs=" + delayMs);
        }
        propertyArguments.forEach(this::parseProperty);
        if (group != null) {
            put(GROUP, group);
        }
    }

    private void parseProperty(String argument) {
        try {
            TypedMessageProperty property = TypedMessageProperty.parse(argument);
            put(property.name(), property.value());
        } catch (IllegalArgumentException e) {
            throw usage("--" + e.getMessage());
        }
    }

    private void put(String name, Object value) {
        if (properties.put(name, value) != null) {
            throw usage("property is set twice: name=" + name);
        }
    }

    private ParameterException usage(String problem) {
        return new ParameterException(command.commandLine(), problem);
    }

    void configure(MessageProducer producer) throws JMSException {
        producer.setDeliveryMode(isNonPersistent ? DeliveryMode.NON_PERSISTENT : DeliveryMode.PERSISTENT);
        producer.setPriority(priority);
        producer.setDeliveryDelay(delayMs);
        producer.setTimeToLive(timeToLiveMs);
    }

    /**
     * Sets the properties, and returns the message. One that JMS does not allow is a usage error at the first message.
     */
    Message withProperties(Message message) {
        try {
            for (Map.Entry<String, Object> property : properties.entrySet()) {
                message.setObjectProperty(property.getKey(), property.getValue());
            }
        } catch (JMSException | IllegalArgumentException e) {
            throw usage("--property: " + e.getMessage());
        }
        return message;
    }
}
