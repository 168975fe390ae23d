package io.epona.jms.message;

import io.epona.jms.destination.ConfiguredDestination;
import io.epona.jms.destination.EponaDestination;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.CorrelationIds;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.message.SenderProperties;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.BodyKind;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.Collections;
import java.util.Enumeration;

/**
 * A message with headers and properties; only subtypes have a body.
 *
 * <p>Not thread-safe. A received message has read-only properties until {@link #clearProperties} and a read-only body
 * until {@link #clearBody}. Malformed properties or a malformed body are detected when first read. A send copies the
 * message, so later changes do not affect it.
 */
public sealed class EponaMessage implements Message
        permits EponaBytesMessage, EponaMapMessage, EponaObjectMessage, EponaStreamMessage, EponaTextMessage {
    private static final String TYPE = "JMSType";
    private static final String CORRELATION_ID = "JMSCorrelationID";

    /** Null while the message has no properties but its delivery count. */
    private MessageProperties properties;

    private boolean arePropertiesReadOnly;

    /** A String, or its encoding as a byte[] or a ByteArraySlice. */
    private Object messageId;

    private long timestampMs;
    /** A String or a byte[]; the receiver gets the same type. */
    private Object correlationId;

    private Destination replyTo;
    private Destination destination;
    private int deliveryMode = DEFAULT_DELIVERY_MODE;
    private boolean isRedelivered;
    private String type;
    private long expirationMs;
    private long deliveryTimeMs;
    private boolean isDelayed;
    private int priority = DEFAULT_PRIORITY;
    private int receivedBodyLength;
    private int deliveryCount;
    private boolean isBodyReadOnly;
    private MessageAcknowledgeCallback acknowledger;

    public EponaMessage() {}

    /** Called by the delivering session to set the action of {@link #acknowledge}; null for none. */
    public final void acknowledgeWith(MessageAcknowledgeCallback newAcknowledger) {
        acknowledger = newAcknowledger;
    }

    /** How often the message was delivered, this time included; 0 for a message that was not received. */
    public final int deliveryCount() {
        return deliveryCount;
    }

    /** Called by the delivering session if this is the first message of its group for the consumer. */
    public final void markFirstInGroup() {
        storedProperties().markFirstInGroup();
    }

    /** Whether the application has set a property with one of ActiveMQ's prefixes. Does not decode received ones. */
    public final boolean hasActiveMqProperty() {
        return properties != null && properties.hasActiveMqProperty();
    }

    /** The delivery time that the application has asked for with one of ActiveMQ's properties, or 0. */
    public final long foreignDeliveryTimeMs(long nowMs) throws JMSException {
        return properties == null ? 0 : properties.foreignDeliveryTimeMs(nowMs);
    }

    @Override
    public final void acknowledge() throws JMSException {
        if (acknowledger != null) {
            acknowledger.acknowledge();
        }
    }

    @Override
    public final String getJMSMessageID() {
        // Read once and never written back: a completion listener's thread may read it, too.
        Object id = messageId;
        if (id instanceof byte[] encoded) {
            return Utf8.decode(encoded);
        }
        return id instanceof ByteArraySlice received ? received.text() : (String) id;
    }

    /** @param encoded owned by the message from now on */
    final void setEncodedMessageId(byte[] encoded) {
        messageId = encoded;
    }

    final void setEncodedMessageId(ByteArraySlice encoded) {
        messageId = encoded;
    }

    /** Writes the message id and the correlation id. */
    final void encodeIds(MessageWriter out) {
        Object id = messageId;
        if (id instanceof byte[] encoded) {
            out.put(MessagePart.MESSAGE_ID, encoded);
        } else if (id instanceof ByteArraySlice received) {
            received.writeTo(out, MessagePart.MESSAGE_ID);
        } else {
            out.putText(MessagePart.MESSAGE_ID, (String) id);
        }
        if (correlationId instanceof byte[] bytes) {
            out.correlationIdIsBytes(true).put(MessagePart.CORRELATION_ID, bytes);
        } else {
            out.putText(MessagePart.CORRELATION_ID, (String) correlationId);
        }
    }

    @Override
    public final void setJMSMessageID(String newMessageId) {
        messageId = newMessageId;
    }

    @Override
    public final long getJMSTimestamp() {
        return timestampMs;
    }

    @Override
    public final void setJMSTimestamp(long newTimestampMs) {
        timestampMs = newTimestampMs;
    }

    /** @return the id; one that was set as bytes is converted by {@link CorrelationIds} */
    @Override
    public final String getJMSCorrelationID() {
        return correlationId instanceof byte[] bytes ? CorrelationIds.toText(bytes) : (String) correlationId;
    }

    @Override
    public final void setJMSCorrelationID(String newCorrelationId) {
        correlationId = newCorrelationId;
    }

    /** @return a copy of the id; one that was set as text is converted by {@link CorrelationIds} */
    @Override
    public final byte[] getJMSCorrelationIDAsBytes() {
        return correlationId instanceof String text
                ? CorrelationIds.toBytes(text)
                : (byte[]) JmsTypeConversion.defensiveCopy(correlationId);
    }

    @Override
    public final void setJMSCorrelationIDAsBytes(byte[] newCorrelationId) {
        correlationId = JmsTypeConversion.defensiveCopy(newCorrelationId);
    }

    @Override
    public final Destination getJMSReplyTo() {
        return replyTo;
    }

    /** @throws jakarta.jms.InvalidDestinationException if it is a destination of another provider */
    @Override
    public final void setJMSReplyTo(Destination newReplyTo) throws JMSException {
        Destination resolved = ConfiguredDestination.resolve(newReplyTo);
        if (resolved != null && !(resolved instanceof EponaDestination)) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_DESTINATION,
                    "reply-to is a destination of another provider: class="
                            + resolved.getClass().getName());
        }
        replyTo = resolved;
    }

    @Override
    public final Destination getJMSDestination() {
        return destination;
    }

    @Override
    public final void setJMSDestination(Destination newDestination) {
        destination = newDestination;
    }

    @Override
    public final int getJMSDeliveryMode() {
        return deliveryMode;
    }

    @Override
    public final void setJMSDeliveryMode(int newDeliveryMode) {
        deliveryMode = newDeliveryMode;
    }

    @Override
    public final boolean getJMSRedelivered() {
        return isRedelivered;
    }

    @Override
    public final void setJMSRedelivered(boolean newRedelivered) {
        isRedelivered = newRedelivered;
    }

    @Override
    public final String getJMSType() {
        return type;
    }

    @Override
    public final void setJMSType(String newType) {
        type = newType;
    }

    @Override
    public final long getJMSExpiration() {
        return expirationMs;
    }

    @Override
    public final void setJMSExpiration(long newExpirationMs) {
        expirationMs = newExpirationMs;
    }

    @Override
    public final long getJMSDeliveryTime() {
        return deliveryTimeMs;
    }

    @Override
    public final void setJMSDeliveryTime(long newDeliveryTimeMs) {
        deliveryTimeMs = newDeliveryTimeMs;
    }

    /** Called by the producer to set whether the message has a delivery delay. */
    public final void setDelayed(boolean newDelayed) {
        isDelayed = newDelayed;
    }

    final boolean isDelayed() {
        return isDelayed;
    }

    @Override
    public final int getJMSPriority() {
        return priority;
    }

    @Override
    public final void setJMSPriority(int newPriority) {
        priority = newPriority;
    }

    @Override
    public final void clearProperties() {
        properties = null;
        arePropertiesReadOnly = false;
    }

    @Override
    public final boolean propertyExists(String name) throws JMSException {
        return properties().contains(name);
    }

    @Override
    public final Enumeration<String> getPropertyNames() throws JMSException {
        return Collections.enumeration(properties().names());
    }

    @Override
    public final boolean getBooleanProperty(String name) throws JMSException {
        return JmsTypeConversion.toBoolean(property(name));
    }

    @Override
    public final byte getByteProperty(String name) throws JMSException {
        return JmsTypeConversion.toByte(property(name));
    }

    @Override
    public final short getShortProperty(String name) throws JMSException {
        return JmsTypeConversion.toShort(property(name));
    }

    @Override
    public final int getIntProperty(String name) throws JMSException {
        return JmsTypeConversion.toInt(numericProperty(name));
    }

    @Override
    public final long getLongProperty(String name) throws JMSException {
        return JmsTypeConversion.toLong(numericProperty(name));
    }

    @Override
    public final float getFloatProperty(String name) throws JMSException {
        return JmsTypeConversion.toFloat(property(name));
    }

    @Override
    public final double getDoubleProperty(String name) throws JMSException {
        return JmsTypeConversion.toDouble(property(name));
    }

    @Override
    public final String getStringProperty(String name) throws JMSException {
        return JmsTypeConversion.toText(property(name));
    }

    @Override
    public final Object getObjectProperty(String name) throws JMSException {
        return property(name);
    }

    @Override
    public final void setBooleanProperty(String name, boolean value) throws JMSException {
        setProperty(name, value);
    }

    @Override
    public final void setByteProperty(String name, byte value) throws JMSException {
        setProperty(name, value);
    }

    @Override
    public final void setShortProperty(String name, short value) throws JMSException {
        setProperty(name, value);
    }

    @Override
    public final void setIntProperty(String name, int value) throws JMSException {
        setProperty(name, value);
    }

    @Override
    public final void setLongProperty(String name, long value) throws JMSException {
        setProperty(name, value);
    }

    @Override
    public final void setFloatProperty(String name, float value) throws JMSException {
        setProperty(name, value);
    }

    @Override
    public final void setDoubleProperty(String name, double value) throws JMSException {
        setProperty(name, value);
    }

    @Override
    public final void setStringProperty(String name, String value) throws JMSException {
        setProperty(name, value);
    }

    @Override
    public final void setObjectProperty(String name, Object value) throws JMSException {
        setProperty(name, value);
    }

    private void setProperty(String name, Object value) throws JMSException {
        PropertyNameValidator.requireSettable(name);
        setPropertyOfAnyName(name, value);
    }

    /**
     * Accepts the names that AMQP and STOMP allow, such as {@code x-trace-id}. As in ActiveMQ Classic and Artemis, two
     * headers are also accessible as properties, but not listed.
     */
    public final void setPropertyOfAnyName(String name, Object value) throws JMSException {
        if (arePropertiesReadOnly) {
            throw MessageExceptionFactory.notWriteable("properties");
        }
        MessageProperties.requireSupported(name, value);
        if (TYPE.equals(name)) {
            type = JmsTypeConversion.toText(value);
        } else if (CORRELATION_ID.equals(name)) {
            correlationId = JmsTypeConversion.toText(value);
        } else {
            storedProperties().set(name, value);
        }
    }

    /**
     * The parts of a received message that only the sender's protocol knows, in its gateway's format; null for none.
     */
    public final byte[] envelope() throws JMSException {
        return properties().receivedEnvelope();
    }

    /**
     * Makes a send include an {@link #envelope}, which is otherwise left out. The message must have a property, and the
     * same body.
     */
    public final void setEnvelope(byte[] envelope) {
        storedProperties().setEnvelope(envelope);
    }

    /** Whether the application has set {@code JMSXUserID}, and has neither received it nor copied it with its stamp. */
    public final boolean claimsSender() throws JMSException {
        Object user = arePropertiesReadOnly ? null : property(SenderProperties.USER_ID);
        return user != null && !user.equals(property(SenderProperties.STAMP));
    }

    private Object property(String name) throws JMSException {
        if (TYPE.equals(name)) {
            return type;
        }
        return CORRELATION_ID.equals(name)
                ? getJMSCorrelationID()
                : properties().get(name);
    }

    /** Applications read the two JMSX counters without checking that they exist, which ActiveMQ and Artemis allow. */
    private Object numericProperty(String name) throws JMSException {
        Object value = property(name);
        if (value == null && PropertyNameValidator.DELIVERY_COUNT.equals(name)) {
            return deliveryCount;
        }
        return value == null && PropertyNameValidator.GROUP_SEQUENCE.equals(name) ? Integer.valueOf(0) : value;
    }

    /** For reading, which must not store anything in a message without properties: several threads may do it. */
    private MessageProperties properties() {
        MessageProperties stored = properties;
        return stored == null ? new MessageProperties(arePropertiesReadOnly ? deliveryCount : 0) : stored;
    }

    private MessageProperties storedProperties() {
        properties = properties();
        return properties;
    }

    final void encodeProperties(MessageWriter out, RecentTexts names, boolean omitsSender) throws JMSException {
        if (properties != null) {
            properties.encodeTo(out, names, omitsSender);
        }
    }

    @Override
    public final void clearBody() {
        isBodyReadOnly = false;
        dropBody();
    }

    /**
     * {@inheritDoc}
     *
     * @throws jakarta.jms.MessageFormatException if the message is a stream message, or its body is not of this type
     */
    @Override
    public <T> T getBody(Class<T> bodyType) throws JMSException {
        return null;
    }

    @Override
    @SuppressWarnings("rawtypes") // The interface has the raw type.
    public boolean isBodyAssignableTo(Class bodyType) throws JMSException {
        return true;
    }

    static JMSException notAssignable(Class<?> bodyType) {
        return MessageExceptionFactory.invalid("body is not of this type: type=" + bodyType.getName());
    }

    final void requireWriteableBody() throws JMSException {
        if (isBodyReadOnly) {
            throw MessageExceptionFactory.notWriteable("body");
        }
    }

    /** Takes the properties of a received message, which are decoded lazily. */
    final void receiveProperties(ByteArraySlice encoded, RecentTexts names, int count, boolean hasTrail) {
        properties = new MessageProperties(count, encoded, names, hasTrail);
    }

    /** Null unless they were received with the trail of a duplicate id. */
    final MessageProperties propertiesWithTrail() {
        return properties != null && properties.hasReceivedTrail() ? properties : null;
    }

    /** Whether a send includes the trail of a duplicate id. Does not decode received properties. */
    public final boolean hasTrail() {
        return properties != null && properties.hasTrail();
    }

    /** Makes the next send include a trail if the application has set the duplicate id of a received message. */
    public final void borrowTrail(ReceivedDuplicateIds received) {
        if (properties != null) {
            properties.borrowTrail(received);
        }
    }

    /**
     * Makes this a received message, whose body is decoded lazily.
     *
     * @param encodedBody null if the message has no body
     */
    final void receive(ByteArraySlice encodedBody, int count) {
        arePropertiesReadOnly = true;
        deliveryCount = count;
        isRedelivered = count > 1;
        isBodyReadOnly = true;
        receivedBodyLength = encodedBody == null ? 0 : encodedBody.length();
        receiveBody(encodedBody);
    }

    /** The encoded size of the body with which the message was received, without decoding it; 0 for a new message. */
    public final int receivedBodyLength() {
        return receivedBodyLength;
    }

    BodyKind bodyKind() {
        return BodyKind.EMPTY;
    }

    /** A cheap lower bound on the size of the encoded body. */
    long minBodyLength() {
        return 0;
    }

    /**
     * Writes the body, if there is one. It may have a length of 0. A send may keep the bytes that are passed to {@link
     * MessageWriter#put} instead of a copy, so they must never change.
     */
    void encodeBody(MessageWriter out) {}

    /** Takes the encoded body of a received message, null if it has none. */
    void receiveBody(ByteArraySlice body) {}

    /** Resets the body to that of a new message. */
    void dropBody() {}

    /** Identifies the message, without its content. */
    @Override
    public final String toString() {
        return getClass().getSimpleName() + "{messageId=" + getJMSMessageID() + " destination=" + destination + "}";
    }

    /** The id of its group; null if it has none. */
    public final String groupId() throws JMSException {
        return properties != null && properties.get(PropertyNameValidator.GROUP_ID) instanceof String id ? id : null;
    }
}
