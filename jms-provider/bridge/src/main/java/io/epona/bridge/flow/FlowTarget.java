package io.epona.bridge.flow;

import io.epona.bridge.provider.DestinationName;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSession;
import io.epona.protocol.ErrorCode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.MessageProducer;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Converts and sends a flow's messages. Confined to the flow's thread. */
final class FlowTarget implements AutoCloseable {
    private static final int MAX_CACHED_DESTINATIONS = 1_000;
    private static final String DUPLICATE_RISK = " this message before, and may drop it as a duplicate; if it has a"
            + " duplicateIdKey, set its duplicateWindow to 0 and retry with --guarantee xa: duplicateIdKey=";

    private final Provider provider;
    private final DestinationName target;
    private final ProviderSession connection;
    private final Map<DestinationName, Destination> destinations = new HashMap<>();
    private MessageProducer producer;
    private long delayMs;

    /** The result of {@link Provider#findApplicationIdKey}, or empty; null until a message returns. */
    private String idKey;
    /** Likewise for {@link Provider#findDivertedIdKey}. */
    private String divertedIdKey;

    /** @param clientId null for none */
    FlowTarget(FlowSettings settings, DestinationName target, String clientId) throws JMSException {
        this.target = target;
        provider = settings.target();
        connection = provider.connect(settings.guarantee() == Guarantee.XA, clientId);
    }

    ProviderSession connection() {
        return connection;
    }

    /** Sends an entry unless it is parked, and parks it if it turns out to be unfit for the target. */
    void send(BatchEntry entry) throws JMSException {
        if (producer == null) {
            producer = provider.producer(connection.session(), target);
        }
        Message message = convert(entry);
        if (message != null) {
            send(message, entry);
        }
    }

    private void send(Message message, BatchEntry entry) throws JMSException {
        PortableMessage portable = entry.portable();
        if (portable.replyTo() != null) {
            try {
                message.setJMSReplyTo(destination(portable.replyTo()));
            } catch (InvalidDestinationException e) {
                entry.park(e);
                return;
            }
        }
        long nowMs = Clock.systemUTC().millis();
        setDelay(Math.max(0, portable.dueMs() - nowMs));
        try {
            producer.send(message, portable.deliveryMode(), portable.priority(), portable.timeToLiveMs(nowMs));
            entry.markSent();
        } catch (JMSException e) {
            if (!(e instanceof MessageFormatException)
                    && !ErrorCode.MESSAGE_TOO_LONG.label().equals(e.getErrorCode())) {
                throw e;
            }
            entry.park(e);
        }
    }

    /** A client for JMS 1.1 lacks the method, so it is called only for a change. */
    private void setDelay(long newDelayMs) throws JMSException {
        if (newDelayMs != delayMs) {
            producer.setDeliveryDelay(newDelayMs);
            delayMs = newDelayMs;
        }
    }

    /** Returns null if the entry is parked. */
    Message convert(BatchEntry entry) throws JMSException {
        if (entry.isParked()) {
            return null;
        }
        Optional<String> risk = findDuplicateRisk(entry.portable());
        if (risk.isPresent()) {
            entry.park(new MessageFormatException(risk.get()));
            return null;
        }
        // Only this call depends on the connection, so any later failure is due to the message.
        Message message = entry.portable().body().newMessage(connection.session());
        try {
            entry.portable().writeTo(message, provider);
            return message;
        } catch (JMSException | RuntimeException e) {
            entry.park(e);
            return null;
        }
    }

    /** The bridge leaves out the ids of its own property, but it cannot leave out an application's. */
    private Optional<String> findDuplicateRisk(PortableMessage message) throws JMSException {
        if (message.history() == LoopDetector.History.NEW) {
            return Optional.empty();
        }
        if (idKey == null) {
            divertedIdKey = provider.findDivertedIdKey(target).orElse("");
            idKey = provider.findApplicationIdKey(target).orElse("");
        }
        if (message.history() == LoopDetector.History.IN_TARGET && mayHave(message, idKey)) {
            return Optional.of("the target has had" + DUPLICATE_RISK + idKey);
        }
        return mayHave(message, divertedIdKey)
                ? Optional.of("the target of a diverting route may have had" + DUPLICATE_RISK + divertedIdKey)
                : Optional.empty();
    }

    private static boolean mayHave(PortableMessage message, String key) {
        return key.equals(Provider.UNKNOWN_ID_KEY)
                || !key.isEmpty() && message.properties().containsKey(key);
    }

    private Destination destination(DestinationName name) throws JMSException {
        if (!destinations.containsKey(name)) {
            if (destinations.size() == MAX_CACHED_DESTINATIONS) {
                destinations.clear();
            }
            destinations.put(name, name.in(connection.session()));
        }
        return destinations.get(name);
    }

    @Override
    public void close() {
        connection.close();
    }
}
