package io.epona.bridge.flow;

import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.ForeignProperties;
import io.epona.protocol.message.SenderProperties;
import jakarta.jms.MessageFormatException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Decides which of a message's properties move, and under what names. */
final class PropertyMapping {
    private static final String GROUP_ID = "JMSXGroupID";
    private static final String GROUP_SEQUENCE = "JMSXGroupSeq";
    private static final String CONTENT_TYPE = "JMS_AMQP_CONTENT_TYPE";
    private static final String CONTENT_ENCODING = "JMS_AMQP_CONTENT_ENCODING";
    private static final String REPLY_TO_GROUP_ID = "JMS_AMQP_REPLY_TO_GROUP_ID";

    /**
     * They describe the delivery, its storage or its encoding, or would make the target delay the message again, drop
     * it, or replace its sender.
     */
    private static final Set<String> LEFT_OUT = Set.of(
            "JMSXDeliveryCount",
            "JMSXGroupFirstForConsumer",
            "JMS_Epona_FirstInGroup",
            SenderProperties.STAMP,
            MessageReader.PARK_REASON,
            DuplicateIdProperties.ID,
            DuplicateIdProperties.TRAIL,
            ForeignProperties.DUPLICATE_ID,
            "__AMQ_CID",
            "_AMQ_ROUTING_TYPE",
            "_AMQ_LARGE_SIZE",
            "_AMQ_LARGE_COMPRESSED",
            "_AMQ_SCHED_DELIVERY",
            "_AMQ_GROUP_ID",
            "_AMQ_GROUP_SEQUENCE",
            "AMQ_SCHEDULED_DELAY",
            "AMQ_SCHEDULED_TIME",
            "AMQ_SCHEDULED_PERIOD",
            "AMQ_SCHEDULED_REPEAT",
            "AMQ_SCHEDULED_CRON",
            "scheduledJobId",
            NativeAmqpBody.FLAG_PROPERTY,
            "JMS_AMQP_HEADER",
            "JMS_AMQP_HEADERDURABLE",
            "JMS_AMQP_HEADERPRIORITY",
            "JMS_AMQP_PROPERTIES",
            "JMS_AMQP_FirstAcquirer",
            "JMS_AMQP_ORIGINAL_ENCODING",
            "JMS_AMQP_MA_x-opt-jms-dest",
            "JMS_AMQP_MA_x-opt-jms-reply-to",
            "JMS_AMQP_MA_x-opt-jms-msg-type",
            "JMS_AMQP_MA_x-opt-delivery-time",
            "JMS_AMQP_MA_x-opt-delivery-delay");

    /** Where Artemis and Classic keep fields of AMQP and STOMP, and where Epona's gateways look for them instead. */
    private static final Map<String, String> EPONA_NAMES = Map.of(
            "JMS_AMQP_ContentType",
            CONTENT_TYPE,
            "_AMQ_CONTENT_TYPE",
            CONTENT_TYPE,
            "JMS_AMQP_ContentEncoding",
            CONTENT_ENCODING,
            "JMS_AMQP_ReplyToGroupID",
            REPLY_TO_GROUP_ID);

    /** Headers of STOMP, which applications may also read as properties. Epona gets them under both names. */
    private static final Map<String, String> EPONA_COPIES =
            Map.of("content-type", CONTENT_TYPE, "content-encoding", CONTENT_ENCODING);

    /** For the way back. */
    private static final Map<String, String> FOREIGN_COPIES = Map.of(
            CONTENT_TYPE,
            "JMS_AMQP_ContentType",
            CONTENT_ENCODING,
            "JMS_AMQP_ContentEncoding",
            REPLY_TO_GROUP_ID,
            "JMS_AMQP_ReplyToGroupID");

    private static final Pattern INVALID_IN_NAME = Pattern.compile("^(?=\\d)|\\P{javaJavaIdentifierPart}");

    private final boolean renames;
    private final boolean isForEpona;

    PropertyMapping(FlowSettings settings) {
        renames = settings.renamesProperties();
        isForEpona = settings.target().settings().isEpona();
    }

    Map<String, Object> map(Map<String, Object> received) throws MessageFormatException {
        Map<String, Object> properties = new LinkedHashMap<>();
        for (Map.Entry<String, Object> property : received.entrySet()) {
            String name = property.getKey();
            if (LEFT_OUT.contains(name) || isUnsetGroupField(name, property.getValue())) {
                continue;
            } else if (isForEpona && EPONA_NAMES.containsKey(name)) {
                properties.putIfAbsent(EPONA_NAMES.get(name), property.getValue());
                continue;
            }
            String renamed = renames ? INVALID_IN_NAME.matcher(name).replaceAll("_") : name;
            if (!renamed.equals(name) && (received.containsKey(renamed) || properties.containsKey(renamed))) {
                throw new MessageFormatException("renamed property would replace another: name=" + name);
            }
            properties.put(renamed, property.getValue());
            String copy = (isForEpona ? EPONA_COPIES : FOREIGN_COPIES).get(name);
            if (copy != null) {
                properties.putIfAbsent(copy, property.getValue());
            }
        }
        return properties;
    }

    /** Both ActiveMQ brokers have a sequence of 0 in place of none. */
    private static boolean isUnsetGroupField(String name, Object value) {
        return name.equals(GROUP_SEQUENCE) ? value == null || value.equals(0) : name.equals(GROUP_ID) && value == null;
    }
}
