package io.epona.ra.inbound;

import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.destination.EponaDestination;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.ra.config.ConnectionParameters;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies a bean's redelivery properties to its destination, if the bean's user may. Guarded by the activation's lock.
 */
final class MdbRedeliverySettings {
    private static final AsyncLogger LOG = AsyncLogger.of(MdbRedeliverySettings.class);

    private final String bean;
    private final Map<String, String> wanted = new LinkedHashMap<>();

    /** The destination whose denial was logged, or null. */
    private EponaDestination denied;

    MdbRedeliverySettings(String bean, MdbActivationConfig config) {
        this.bean = bean;
        want("maxDeliveries", config.maxDeliveries());
        want("redeliveryDelayMs", config.redeliveryDelayMs());
        // As the broker stores it, so that the same queue does not count as a change.
        String queue = config.deadLetterQueue();
        want("deadLetterQueue", queue == null ? null : queue.replaceFirst("^queue://(?=.)", ""));
    }

    private void want(String key, Object value) {
        if (value != null) {
            wanted.put(key, value.toString());
        }
    }

    /** Blocks. A missing permission is only logged, since the bean can work with the broker's settings. */
    void apply(ConnectionParameters parameters, EponaDestination destination) throws JMSException {
        if (wanted.isEmpty() || destination.equals(denied)) {
            return;
        }
        try (EponaAdmin admin = EponaAdmin.connect(parameters.url(), parameters.userName(), parameters.password())) {
            Map<String, String> overwritten = new TreeMap<>(propertiesOf(admin, destination));
            overwritten.keySet().retainAll(wanted.keySet());
            overwritten.entrySet().removeAll(wanted.entrySet());
            if (destination.isQueue()) {
                admin.setQueueProperties(destination.name(), true, wanted);
            } else {
                admin.setTopicProperties(destination.name(), true, wanted);
            }
            if (!overwritten.isEmpty()) {
                LOG.warn(
                        "bean has overwritten properties of its destination: bean={} destination={} former={} new={};"
                                + " to keep an operator's values, remove those activation properties and run: {}",
                        bean,
                        destination,
                        overwritten,
                        wanted,
                        command(destination, overwritten));
            }
        } catch (JMSException e) {
            if (!ErrorCode.NOT_AUTHORIZED.label().equals(e.getErrorCode())) {
                throw e;
            }
            denied = destination;
            LOG.warn(
                    "bean's user may not change redelivery settings, so those of the broker apply: bean={} user={};"
                            + " unless it was done already, run with --url and an administrator's --user: {}",
                    bean,
                    parameters.userName(),
                    command(destination, wanted));
        }
    }

    private static Map<String, String> propertiesOf(EponaAdmin admin, EponaDestination destination)
            throws JMSException {
        DestinationInfo info =
                destination.isQueue() ? admin.queue(destination.name()) : admin.topic(destination.name());
        return info == null ? Map.of() : info.properties();
    }

    private static String command(EponaDestination destination, Map<String, String> properties) {
        return Stream.concat(Stream.of(destination), properties.entrySet().stream())
                .map(Object::toString)
                .map(word -> word.matches("[\\w./:=-]+") ? word : "'" + word.replace("'", "'\\''") + "'")
                .collect(Collectors.joining(" ", "epona destinations set ", ""));
    }
}
