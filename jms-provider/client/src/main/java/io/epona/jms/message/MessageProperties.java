package io.epona.jms.message;

import io.epona.protocol.Durability;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.ForeignProperties;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.message.SenderProperties;
import io.epona.protocol.message.TypedValueCodec;
import io.epona.protocol.message.UnencodableMessageException;
import io.epona.protocol.wire.ValueKind;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The properties of one message. Those of a received message are decoded lazily. */
final class MessageProperties {
    /** How many of a message's property names an encoder or decoder remembers for the next message. */
    static final int RECENT_NAMES = 32;

    /** The received properties until they are decoded; otherwise null. */
    private ByteArraySlice encoded;

    /** The names that the decoder's messages share; null unless properties were received. */
    private final RecentTexts receivedNames;

    /** Null until there is a property. */
    private PropertyTable values;

    /** The bytes after the received values, once those are decoded; null for none. */
    private ByteArraySlice receivedEnvelope;

    /** To be sent after the values; null for none. */
    private byte[] envelope;

    /** Exposed as JMSXDeliveryCount; 0 if the message was not received or its properties were cleared. */
    private final int deliveryCount;

    /** Exposed as a property of a received message. */
    private boolean isFirstInGroup;

    private boolean hasActiveMqProperty;

    private final boolean hasReceivedTrail;

    /** Those of the session that has consumed the message; null unless it has a duplicate id and a trail. */
    private ReceivedDuplicateIds consumedBy;

    /** Whether the application has set a duplicate id. */
    private boolean hasOwnId;

    private boolean hasOwnTrail;

    /** To be sent with the values. It is not one of them, since the application may reuse the message. */
    private String borrowedTrail;

    MessageProperties(int deliveryCount) {
        this(deliveryCount, null, null, false);
    }

    MessageProperties(int deliveryCount, ByteArraySlice encoded, RecentTexts receivedNames, boolean hasReceivedTrail) {
        this.hasReceivedTrail = hasReceivedTrail;
        this.deliveryCount = deliveryCount;
        this.encoded = encoded;
        this.receivedNames = receivedNames;
    }

    /** The value of the property, null if there is no such property or its value is null. */
    Object get(String name) throws JMSException {
        if (PropertyNameValidator.DELIVERY_COUNT.equals(name)) {
            return deliveryCount > 0 ? deliveryCount : null;
        } else if (isFirstInGroup && PropertyNameValidator.FIRST_IN_GROUP.equals(name)) {
            return true;
        }
        PropertyTable table = decoded();
        Object value = table == null ? null : table.get(name);
        if (consumedBy != null
                && value != null
                && (DuplicateIdProperties.ID.equals(name) || ForeignProperties.DUPLICATE_ID.equals(name))) {
            consumedBy.onRead(value, receivedTrail());
        }
        return value;
    }

    boolean hasTrail() {
        return hasReceivedTrail || hasOwnTrail || borrowedTrail != null;
    }

    boolean hasReceivedTrail() {
        return hasReceivedTrail;
    }

    /** Marks a message with a received trail as consumed. Returns its duplicate id, or null if it has none. */
    String consume(ReceivedDuplicateIds session) {
        try {
            Object id = decoded() == null || receivedTrail() == null ? null : duplicateId();
            consumedBy = id == null ? null : session;
            return id == null ? null : id.toString();
        } catch (JMSException malformed) {
            // The application gets this error when it reads a property.
            return null;
        }
    }

    /** Null if it is not valid. The properties must be decoded. */
    String receivedTrail() {
        return values.get(DuplicateIdProperties.TRAIL) instanceof String trail
                        && trail.length() <= DuplicateIdProperties.MAX_TRAIL_LENGTH
                ? trail
                : null;
    }

    private Object duplicateId() {
        Object id = values.get(DuplicateIdProperties.ID);
        return id == null ? values.get(ForeignProperties.DUPLICATE_ID) : id;
    }

    void borrowTrail(ReceivedDuplicateIds received) {
        if (hasOwnId) {
            Object id = values.contains(DuplicateIdProperties.TRAIL) ? null : duplicateId();
            borrowedTrail = id == null ? null : received.trailOf(id);
        }
    }

    boolean contains(String name) throws JMSException {
        return deliveryCount > 0 && PropertyNameValidator.DELIVERY_COUNT.equals(name)
                || isFirstInGroup && PropertyNameValidator.FIRST_IN_GROUP.equals(name)
                || decoded() != null && values.contains(name);
    }

    List<String> names() throws JMSException {
        List<String> names = new ArrayList<>();
        PropertyTable table = decoded();
        for (int i = 0; table != null && i < table.size(); i++) {
            if (!isTranslatedId(table, i)) {
                names.add(table.name(i));
            }
        }
        if (deliveryCount > 0) {
            names.add(PropertyNameValidator.DELIVERY_COUNT);
        }
        if (isFirstInGroup) {
            names.add(PropertyNameValidator.FIRST_IN_GROUP);
        }
        return names;
    }

    /**
     * Whether a property only repeats Artemis's duplicate id, as an older STOMP gateway has stored it. It is not
     * listed: in a copy of all properties, it would stay behind when the application changes or removes the id that
     * it knows.
     */
    private static boolean isTranslatedId(PropertyTable table, int index) {
        return DuplicateIdProperties.ID.equals(table.name(index))
                && table.value(index) != null
                && table.value(index).equals(table.get(ForeignProperties.DUPLICATE_ID));
    }

    /** The delivery time that the application asks for with {@link ForeignProperties}, or 0. */
    long foreignDeliveryTimeMs(long nowMs) throws JMSException {
        try {
            return hasActiveMqProperty ? ForeignProperties.translate(values.toMap(), nowMs) : 0;
        } catch (UnencodableMessageException e) {
            throw MessageExceptionFactory.invalid(e.getMessage());
        }
    }

    /** The application's message keeps its own properties, since it may change them and send it again. */
    private PropertyTable translated() {
        Map<String, Object> properties = values.toMap();
        ForeignProperties.translate(properties, 0);
        PropertyTable table = new PropertyTable();
        properties.forEach(table::put);
        return table;
    }

    byte[] receivedEnvelope() throws JMSException {
        decoded();
        return receivedEnvelope == null ? null : receivedEnvelope.copy();
    }

    void setEnvelope(byte[] bytes) {
        envelope = bytes;
    }

    void markFirstInGroup() {
        isFirstInGroup = true;
    }

    boolean hasActiveMqProperty() {
        return hasActiveMqProperty;
    }

    /** The durability level that a property's value requests, null for none. */
    private static Durability durabilityOf(Object label) throws JMSException {
        if (label == null) {
            return null;
        }
        return Durability.named(label.toString())
                .orElseThrow(() -> MessageExceptionFactory.invalid("unknown durability: property=" + Durability.PROPERTY
                        + " value=" + label + " allowed=" + Durability.labels()));
    }

    /** Throws unless a property may have this value. */
    static void requireSupported(String name, Object value) throws JMSException {
        ValueKind kind = TypedValueCodec.kindOf(value);
        if (kind == ValueKind.NULL_VAL || kind == ValueKind.CHAR || kind == ValueKind.BYTES) {
            throw MessageExceptionFactory.invalid("class of the property is not supported: name=" + name + " class="
                    + value.getClass().getName());
        }
    }

    /** The caller has checked {@link #requireSupported}. */
    void set(String name, Object value) throws JMSException {
        switch (name) {
            case PropertyNameValidator.DELIVERY_COUNT,
                    PropertyNameValidator.FIRST_IN_GROUP,
                    PropertyNameValidator.REPLAYED,
                    PropertyNameValidator.REPLAYED_FROM,
                    PropertyNameValidator.HISTORY_GAP,
                    PropertyNameValidator.ROUTED_FROM -> {
                // Code that copies a message copies these too. They belong to one delivery, so they are not stored.
            }
            case DuplicateIdProperties.ID, ForeignProperties.DUPLICATE_ID -> {
                put(name, value);
                hasOwnId = true;
            }
            case DuplicateIdProperties.TRAIL -> {
                put(name, value);
                hasOwnTrail = true;
            }
            default -> put(name, PropertyNameValidator.typed(name, value));
        }
    }

    private void put(String name, Object value) {
        if (values == null) {
            values = new PropertyTable();
        }
        values.put(name, value);
        hasActiveMqProperty |= name.startsWith("AMQ_") || name.startsWith("_AMQ_");
    }

    /** Whether the broker has added a property to say where it took the message from, or who sent it. */
    private static boolean isAboutOrigin(String name, boolean omitsSender) {
        return switch (name) {
            case PropertyNameValidator.REPLAYED,
                    PropertyNameValidator.REPLAYED_FROM,
                    PropertyNameValidator.HISTORY_GAP,
                    PropertyNameValidator.ROUTED_FROM -> true;
            case SenderProperties.USER_ID, SenderProperties.STAMP -> omitsSender;
            default -> false;
        };
    }

    /** A forwarded message is new at its destination, so it loses the properties about its origin. */
    void encodeTo(MessageWriter out, RecentTexts names, boolean omitsSender) throws JMSException {
        PropertyTable table = hasActiveMqProperty ? translated() : decoded();
        if (table == null) {
            return;
        }
        int count = table.size();
        for (int i = 0; i < table.size(); i++) {
            switch (table.name(i)) {
                case PropertyNameValidator.REPLAYED,
                        PropertyNameValidator.REPLAYED_FROM,
                        PropertyNameValidator.HISTORY_GAP,
                        PropertyNameValidator.ROUTED_FROM -> count--;
                case SenderProperties.USER_ID, SenderProperties.STAMP -> count -= omitsSender ? 1 : 0;
                case PropertyNameValidator.GROUP_ID -> out.grouped(table.value(i) != null);
                case Durability.PROPERTY -> out.durability(durabilityOf(table.value(i)));
                default -> {
                    // The broker needs no flag for any other property.
                }
            }
        }
        if (count == 0 && envelope == null) {
            // An empty list has a header, which could take a forwarded message beyond the limit.
            return;
        }
        out.beginValues(MessagePart.PROPERTIES, borrowedTrail == null ? count : count + 1);
        for (int i = 0; i < table.size(); i++) {
            if (count == table.size() || !isAboutOrigin(table.name(i), omitsSender)) {
                out.putValue(names.encode(i, table.name(i)), table.value(i));
            }
        }
        if (borrowedTrail != null) {
            out.putValue(names.encode(table.size(), DuplicateIdProperties.TRAIL), borrowedTrail);
        }
        if (envelope != null) {
            out.putEnvelope(envelope, 0, envelope.length);
        }
        out.endValues();
    }

    /** Returns null if there are no values. */
    private PropertyTable decoded() throws JMSException {
        ByteArraySlice received = encoded;
        if (received != null) {
            PropertyTable table = new PropertyTable();
            int end = ReceivedValues.forEach(
                    received,
                    each -> table.put(
                            receivedNames.decode(table.size(), received.array(), each.nameOffset(), each.nameLength()),
                            each.value()));
            int envelopeLength = received.offset() + received.length() - end;
            receivedEnvelope = envelopeLength == 0 ? null : new ByteArraySlice(received.array(), end, envelopeLength);
            values = table;
            encoded = null;
        }
        return values;
    }
}
