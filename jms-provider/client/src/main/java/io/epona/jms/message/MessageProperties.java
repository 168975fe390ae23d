package io.epona.jms.message;

import io.epona.protocol.Durability;
import io.epona.protocol.wire.ValueKind;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The properties of one message. Those of a received message are read-only and decoded lazily. */
final class MessageProperties {
    /** The received properties until they are decoded; otherwise null. */
    private ByteArraySlice encoded;

    /** Null until there is a property. */
    private Map<String, Object> values;

    /** The bytes after the received values, once those are decoded; null for none. */
    private ByteArraySlice receivedEnvelope;

    /** To be sent after the values; null for none. */
    private byte[] envelope;

    /** Exposed as JMSXDeliveryCount; 0 if the message was not received or its properties were cleared. */
    private int deliveryCount;

    /** Exposed as a property of a received message. */
    private boolean isFirstInGroup;

    private boolean hasActiveMqProperty;
    private boolean isReadOnly;

    void receive(ByteArraySlice encodedProperties, int count) {
        encoded = encodedProperties.isEmpty() ? null : encodedProperties;
        deliveryCount = count;
        isReadOnly = true;
    }

    void clear() {
        encoded = null;
        values = null;
        receivedEnvelope = null;
        envelope = null;
        deliveryCount = 0;
        isFirstInGroup = false;
        hasActiveMqProperty = false;
        isReadOnly = false;
    }

    /** The value of the property, null if there is no such property or its value is null. */
    Object get(String name) throws JMSException {
        if (PropertyNameValidator.DELIVERY_COUNT.equals(name)) {
            return deliveryCount > 0 ? deliveryCount : null;
        } else if (isFirstInGroup && PropertyNameValidator.FIRST_IN_GROUP.equals(name)) {
            return true;
        }
        return decoded().get(name);
    }

    boolean contains(String name) throws JMSException {
        return deliveryCount > 0 && PropertyNameValidator.DELIVERY_COUNT.equals(name)
                || isFirstInGroup && PropertyNameValidator.FIRST_IN_GROUP.equals(name)
                || decoded().containsKey(name);
    }

    List<String> names() throws JMSException {
        List<String> names = new ArrayList<>(decoded().keySet());
        if (deliveryCount > 0) {
            names.add(PropertyNameValidator.DELIVERY_COUNT);
        }
        if (isFirstInGroup) {
            names.add(PropertyNameValidator.FIRST_IN_GROUP);
        }
        return names;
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

    /** Whether the message belongs to a group. */
    boolean hasGroup() throws JMSException {
        return (encoded != null || values != null) && get(PropertyNameValidator.GROUP_ID) != null;
    }

    /** The durability level that the message requests, null for none. */
    Durability durability() throws JMSException {
        Object label = encoded == null && values == null ? null : get(Durability.PROPERTY);
        if (label == null) {
            return null;
        }
        return Durability.named(label.toString())
                .orElseThrow(() -> MessageExceptionFactory.invalid("unknown durability: property=" + Durability.PROPERTY
                        + " value=" + label + " allowed=" + Durability.labels()));
    }

    /** Throws unless a property may be set to this value now. */
    void requireSettable(String name, Object value) throws JMSException {
        if (isReadOnly) {
            throw MessageExceptionFactory.notWriteable("properties");
        }
        ValueKind kind = TypedValueCodec.kindOf(value);
        if (kind == ValueKind.NULL_VAL || kind == ValueKind.CHAR || kind == ValueKind.BYTES) {
            throw MessageExceptionFactory.invalid("class of the property is not supported: name=" + name + " class="
                    + value.getClass().getName());
        }
    }

    /** The caller has checked {@link #requireSettable}. */
    void set(String name, Object value) throws JMSException {
        if (PropertyNameValidator.DELIVERY_COUNT.equals(name)
                || PropertyNameValidator.FIRST_IN_GROUP.equals(name)
                || PropertyNameValidator.REPLAYED.equals(name)
                || PropertyNameValidator.ROUTED_FROM.equals(name)) {
            // Code that copies a message copies these too. They belong to one delivery, so they are not stored.
            return;
        }
        if (values == null) {
            values = new LinkedHashMap<>();
        }
        values.put(name, PropertyNameValidator.typed(name, value));
        hasActiveMqProperty |= name.startsWith("AMQ_") || name.startsWith("_AMQ_");
    }

    void encodeTo(MessageFieldWriter out) throws JMSException {
        if (encoded != null) {
            out.putData(encoded);
        } else if (values == null) {
            out.putData(ByteArraySlice.EMPTY);
        } else if (values.containsKey(PropertyNameValidator.REPLAYED)
                || values.containsKey(PropertyNameValidator.ROUTED_FROM)) {
            // A forwarded message is new at its destination. The send has decoded the properties, for its durability.
            Map<String, Object> forwarded = new LinkedHashMap<>(values);
            forwarded.remove(PropertyNameValidator.REPLAYED);
            forwarded.remove(PropertyNameValidator.ROUTED_FROM);
            out.putValues(forwarded, envelope);
        } else {
            out.putValues(values, envelope);
        }
    }

    private Map<String, Object> decoded() throws JMSException {
        if (encoded != null) {
            TypedValueGroupReader reader = new TypedValueGroupReader(encoded);
            values = reader.named();
            int end = reader.position();
            receivedEnvelope = end == encoded.length()
                    ? null
                    : new ByteArraySlice(encoded.array(), encoded.offset() + end, encoded.length() - end);
            encoded = null;
        }
        return values == null ? Collections.emptyMap() : values;
    }
}
