package io.epona.amqp.message;

import io.epona.gateway.message.Address;
import io.epona.protocol.Durability;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import java.util.List;

/** The names and numbers of the AMQP JMS mapping, and those of Epona's own annotations. */
final class JmsMapping {
    static final String MESSAGE_TYPE = "x-opt-jms-msg-type";
    static final String DESTINATION_TYPE = "x-opt-jms-dest";
    static final String REPLY_TO_TYPE = "x-opt-jms-reply-to";
    static final String DELIVERY_TIME = "x-opt-delivery-time";
    static final String DELIVERY_DELAY = "x-opt-delivery-delay";

    /** The start of the properties that the broker adds. */
    static final String BROKER_PROPERTY = "JMS_Epona_";

    /** The prefix of such a property's name in its annotation. A receiver may ignore only keys with this prefix. */
    static final String OPTIONAL = "x-opt-";

    static final String REPLY_TO_GROUP_ID = "JMS_AMQP_REPLY_TO_GROUP_ID";

    /** The body kinds, indexed by the values of {@link #MESSAGE_TYPE}. */
    private static final List<BodyKind> BODY_KINDS =
            List.of(BodyKind.EMPTY, BodyKind.OBJECT, BodyKind.MAP, BodyKind.BYTES, BodyKind.STREAM, BodyKind.TEXT);

    private static final int TOPIC_BIT = 1;
    private static final int TEMPORARY_BIT = 2;

    private JmsMapping() {}

    /** Null for an annotation that is absent or invalid. */
    static BodyKind bodyKindOf(Object messageType) {
        int index = messageType instanceof Number number ? number.intValue() : -1;
        return index >= 0 && index < BODY_KINDS.size() ? BODY_KINDS.get(index) : null;
    }

    static byte messageTypeOf(BodyKind kind) {
        return (byte) BODY_KINDS.indexOf(kind);
    }

    /** {@code NONE} for an annotation that is absent or invalid. */
    static DestinationKind destinationKindOf(Object destinationType) {
        int bits = destinationType instanceof Number number ? number.intValue() : -1;
        if (bits < 0 || bits > (TOPIC_BIT | TEMPORARY_BIT)) {
            return DestinationKind.NONE;
        }
        return (bits & TOPIC_BIT) == 0 ? DestinationKind.QUEUE : DestinationKind.TOPIC;
    }

    static byte destinationTypeOf(Address address) {
        return (byte) ((address.kind() == DestinationKind.TOPIC ? TOPIC_BIT : 0)
                | (address.isTemporary() ? TEMPORARY_BIT : 0));
    }

    /** Whether the broker adds a property of this name. Senders set the other two that start like it. */
    static boolean isBrokerProperty(String name) {
        return name.startsWith(BROKER_PROPERTY)
                && !name.equals(Durability.PROPERTY)
                && !name.equals(DuplicateIdProperties.ID);
    }
}
