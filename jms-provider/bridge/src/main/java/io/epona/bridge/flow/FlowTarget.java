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

/** Converts and sends a flow's messages. Confined to the flow's thread. */
final class FlowTarget implements AutoCloseable {
    private static final int MAX_CACHED_DESTINATIONS = 1_000;

    private final Provider provider;
    private final DestinationName target;
    private final ProviderSession connection;
    private final Map<DestinationName, Destination> destinations = new HashMap<>();
    private MessageProducer producer;
    private long delayMs;

    /** The result of {@link Provider#findApplicationIdKey}, or empty; null until a message returns. */
    private String idKey;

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
        } else if (mayBeTakenForDuplicate(entry.portable())) {
            entry.park(
                    new MessageFormatException("the target has had this message before, and may drop it as a duplicate;"
                            + " if it has a duplicateIdKey, set its duplicateWindow to 0 and retry with --guarantee xa:"
                            + " duplicateIdKey=" + idKey));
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
    private boolean mayBeTakenForDuplicate(PortableMessage message) throws JMSException {
        if (!message.isReturning()) {
            return false;
        }
        if (idKey == null) {
            idKey = provider.findApplicationIdKey(target).orElse("");
        }
        return idKey.equals(Provider.UNKNOWN_ID_KEY)
                || !idKey.isEmpty() && message.properties().containsKey(idKey);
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
