package io.epona.bridge.flow;

import io.epona.bridge.provider.DestinationName;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the messages of a flow's source, and adds the bridge's properties. */
final class MessageReader {
    static final String DUPLICATE_ID = "JMS_Epona_DuplicateId";
    static final String ARTEMIS_DUPLICATE_ID = "_AMQ_DUPL_ID";

    /** The flows that have moved a message, for the {@link LoopDetector}. */
    static final String PATH = "EponaBridgePath";

    static final String PARK_REASON = "EponaBridgeParkReason";
    static final String MESSAGE_ID = "EponaBridgeMessageID";
    static final String TIMESTAMP = "EponaBridgeTimestamp";
    private static final String GROUP_ID = "JMSXGroupID";
    private static final String GROUP_SEQUENCE = "JMSXGroupSeq";

    /** They describe the delivery or its storage, or would make the target delay the message again or drop it. */
    private static final Set<String> LEFT_OUT = Set.of(
            "JMSXDeliveryCount",
            "JMSXGroupFirstForConsumer",
            "JMS_Epona_FirstInGroup",
            GROUP_SEQUENCE,
            PARK_REASON,
            DUPLICATE_ID,
            ARTEMIS_DUPLICATE_ID,
            "__AMQ_CID",
            "_AMQ_ROUTING_TYPE",
            "_AMQ_LARGE_SIZE",
            "_AMQ_LARGE_COMPRESSED",
            "_AMQ_SCHED_DELIVERY",
            "_AMQ_GROUP_ID",
            "_AMQ_GROUP_SEQUENCE",
            "AMQ_SCHEDULED_DELAY",
            "AMQ_SCHEDULED_PERIOD",
            "AMQ_SCHEDULED_REPEAT",
            "AMQ_SCHEDULED_CRON",
            "scheduledJobId");

    private static final Pattern INVALID_IN_NAME = Pattern.compile("^(?=\\d)|\\P{javaJavaIdentifierPart}");

    private final FlowSettings settings;
    private final FlowEnds ends;
    private final LoopDetector loops;

    /** @throws IllegalArgumentException if source and target are the same */
    MessageReader(FlowSettings settings, FlowEnds ends) {
        this.settings = settings;
        this.ends = ends;
        loops = new LoopDetector(settings, ends);
    }

    /** Never fails: a message that cannot be read is to be parked. */
    BatchEntry read(Message message) {
        try {
            MessageBody body = MessageBody.of(message, settings.source());
            BatchEntry entry = new BatchEntry(
                    message,
                    new PortableMessage(
                            body,
                            properties(message, body),
                            correlationId(message),
                            message.getJMSType(),
                            replyTo(message),
                            message.getJMSDeliveryMode(),
                            message.getJMSPriority(),
                            message.getJMSExpiration(),
                            dueMs(message)));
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

    /** A message without a delay has its send time as the delivery time, and the sender's clock may be ahead. */
    private long dueMs(Message message) throws JMSException {
        return settings.movesDelayed() && message.getJMSDeliveryTime() > message.getJMSTimestamp()
                ? message.getJMSDeliveryTime()
                : 0;
    }

    private Map<String, Object> properties(Message message, MessageBody body) throws JMSException {
        Map<String, Object> properties = new LinkedHashMap<>();
        for (Enumeration<?> names = message.getPropertyNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            String renamed =
                    settings.renamesProperties() ? INVALID_IN_NAME.matcher(name).replaceAll("_") : name;
            if (!renamed.equals(name) && (message.propertyExists(renamed) || properties.containsKey(renamed))) {
                throw new MessageFormatException("renamed property would replace another: name=" + name);
            } else if (!LEFT_OUT.contains(name)) {
                properties.put(renamed, message.getObjectProperty(name));
            }
        }
        // ActiveMQ Classic does not list these two, and both its brokers have a sequence of 0 in place of none.
        if (message.getStringProperty(GROUP_ID) != null) {
            properties.put(GROUP_ID, message.getStringProperty(GROUP_ID));
        }
        if (message.getObjectProperty(GROUP_SEQUENCE) instanceof Integer sequence && sequence != 0) {
            properties.put(GROUP_SEQUENCE, sequence);
        }
        if (message.getJMSMessageID() != null) {
            properties.putIfAbsent(MESSAGE_ID, message.getJMSMessageID());
        }
        properties.put(
                TIMESTAMP,
                message.propertyExists(TIMESTAMP) ? message.getLongProperty(TIMESTAMP) : message.getJMSTimestamp());
        properties.put(PATH, loops.extend(properties.get(PATH)));
        if (settings.guarantee() == Guarantee.DUPLICATE_ID) {
            properties.put(DUPLICATE_ID, duplicateId(message, body));
        }
        return properties;
    }

    /** A message id alone is not enough: a broker keeps it when it moves or copies a message, which may then come twice. */
    private String duplicateId(Message message, MessageBody body) throws JMSException {
        String enqueueId = settings.source().enqueueId(message);
        if (enqueueId == null && message.getJMSMessageID() == null) {
            throw new MessageFormatException("message has no id: use another guarantee");
        }
        return message.getJMSMessageID() + " " + message.getJMSTimestamp() + " "
                + (enqueueId == null ? body.contentHash() : enqueueId) + " " + ends.source();
    }

    /** JMS does not tell which form was set. Clients return the bytes as null, or as text with replacement characters. */
    private static Object correlationId(Message message) throws JMSException {
        String text = message.getJMSCorrelationID();
        try {
            byte[] bytes = text == null || text.contains("\uFFFD") ? message.getJMSCorrelationIDAsBytes() : null;
            return bytes == null ? text : bytes;
        } catch (UnsupportedOperationException e) {
            return text;
        }
    }

    private static DestinationName replyTo(Message message) throws JMSException {
        Destination replyTo = message.getJMSReplyTo();
        if (replyTo instanceof TemporaryQueue || replyTo instanceof TemporaryTopic) {
            throw new MessageFormatException(
                    "reply-to is a temporary destination, which exists only on the source's broker");
        }
        return replyTo == null ? null : DestinationName.of(replyTo);
    }
}
