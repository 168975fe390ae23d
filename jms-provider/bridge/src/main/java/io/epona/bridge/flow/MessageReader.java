package io.epona.bridge.flow;

import io.epona.bridge.provider.DestinationName;
import io.epona.protocol.message.CorrelationIds;
import io.epona.protocol.message.DuplicateIdProperties;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import java.util.Map;

/** Reads the messages of a flow's source, and adds the bridge's properties. */
final class MessageReader {
    /** The flows that have moved a message, for the {@link LoopDetector}. */
    static final String PATH = "EponaBridgePath";

    static final String PARK_REASON = "EponaBridgeParkReason";
    static final String MESSAGE_ID = "EponaBridgeMessageID";
    static final String TIMESTAMP = "EponaBridgeTimestamp";

    private static final int MAX_PRIORITY = 9;

    private final FlowSettings settings;
    private final FlowEnds ends;
    private final PropertyMapping mapping;
    private final LoopDetector loops;

    /** @throws IllegalArgumentException if source and target are the same */
    MessageReader(FlowSettings settings, FlowEnds ends) {
        this.settings = settings;
        this.ends = ends;
        mapping = new PropertyMapping(settings);
        loops = new LoopDetector(settings, ends);
    }

    /** Must precede the first {@link #read}. */
    void identify(FlowIdentity flow) {
        loops.identify(flow);
    }

    /** Never fails: a message that cannot be read is to be parked. */
    BatchEntry read(Message message, Session session) {
        try {
            MessageBody body = MessageBody.of(message, session, settings.source());
            BatchEntry entry = new BatchEntry(
                    message,
                    new PortableMessage(
                            body,
                            properties(message, body),
                            correlationId(message),
                            message.getJMSType(),
                            replyTo(message),
                            message.getJMSDeliveryMode(),
                            priority(message),
                            message.getJMSExpiration(),
                            dueMs(message),
                            loops.historyOf(message, message.getObjectProperty(PATH))));
            if (body.size() > settings.maxBodySize()) {
                entry.park(new MessageFormatException(
                        "body is too large: size=" + body.size() + " limit=" + settings.maxBodySize()));
            }
            return entry;
        } catch (JMSException | RuntimeException e) {
            BatchEntry entry = new BatchEntry(message, null);
            entry.park(e);
            return entry;
        }
    }

    /** Other protocols allow more priorities than JMS. */
    static int priority(Message message) throws JMSException {
        return Math.min(MAX_PRIORITY, message.getJMSPriority());
    }

    /** A message without a delay has its send time as the delivery time, and the sender's clock may be ahead. */
    private long dueMs(Message message) throws JMSException {
        return settings.movesDelayed() && message.getJMSDeliveryTime() > message.getJMSTimestamp()
                ? message.getJMSDeliveryTime()
                : 0;
    }

    private Map<String, Object> properties(Message message, MessageBody body) throws JMSException {
        Map<String, Object> properties = mapping.map(settings.source().properties(message));
        String messageId = settings.source().messageId(message);
        if (messageId != null) {
            properties.putIfAbsent(MESSAGE_ID, messageId);
        }
        properties.put(
                TIMESTAMP,
                message.propertyExists(TIMESTAMP) ? message.getLongProperty(TIMESTAMP) : message.getJMSTimestamp());
        properties.put(PATH, loops.extend(properties.get(PATH)));
        if (settings.guarantee() == Guarantee.DUPLICATE_ID) {
            properties.put(DuplicateIdProperties.ID, duplicateId(message, messageId, body));
        }
        return properties;
    }

    /**
     * A message id alone is not enough: a broker keeps it when it moves or copies a message, which may then come twice.
     * Neither is an enqueue id, which starts again in a broker without its data.
     */
    private String duplicateId(Message message, String messageId, MessageBody body) throws JMSException {
        String enqueueId = settings.source().enqueueId(message);
        if (enqueueId == null && messageId == null) {
            throw new MessageFormatException(
                    "message has no id by which to detect a duplicate: use --guarantee xa, or accept duplicates with at-least-once");
        }
        long timestampMs = message.getJMSTimestamp();
        return messageId + " " + timestampMs + " " + (enqueueId == null ? body.contentHash() : enqueueId) + " "
                + ends.source() + (enqueueId != null && timestampMs == 0 ? " " + body.contentHash() : "");
    }

    /**
     * JMS does not tell which form was set. Other clients return the bytes as null, or as text with replacement
     * characters.
     */
    private Object correlationId(Message message) throws JMSException {
        String text = message.getJMSCorrelationID();
        if (text != null && settings.source().settings().isEpona()) {
            byte[] bytes = CorrelationIds.toBytes(text);
            return CorrelationIds.isHexadecimal(text) && text.equals(CorrelationIds.toText(bytes)) ? bytes : text;
        }
        try {
            byte[] bytes = text == null || text.contains("\uFFFD") ? message.getJMSCorrelationIDAsBytes() : null;
            return bytes == null ? text : bytes;
        } catch (UnsupportedOperationException _) {
            return text;
        }
    }

    private DestinationName replyTo(Message message) throws JMSException {
        Destination replyTo = message.getJMSReplyTo();
        if (replyTo instanceof TemporaryQueue || replyTo instanceof TemporaryTopic) {
            throw new MessageFormatException(
                    "reply-to is a temporary destination, which exists only on the source's broker");
        }
        return replyTo == null ? null : settings.source().nameOf(replyTo);
    }
}
