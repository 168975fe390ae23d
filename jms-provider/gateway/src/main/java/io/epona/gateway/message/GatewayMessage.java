package io.epona.gateway.message;

import io.epona.protocol.message.FixedFields;
import io.epona.protocol.message.ForeignProperties;
import io.epona.protocol.message.UnencodableMessageException;
import io.epona.protocol.wire.BodyKind;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * The decoded form of a {@code Message} (template 100). A new one is non-persistent, has priority 4, and no body.
 * Absent values are null, or 0 for times. Buffers are heap buffers, and are shared, not copied. Not thread-safe.
 */
public final class GatewayMessage {
    /** The property that names the message group. */
    public static final String GROUP_ID = "JMSXGroupID";

    /** The property with the position in the message group. */
    public static final String GROUP_SEQUENCE = "JMSXGroupSeq";

    /** The property for the body's media type, named as in the AMQP JMS mapping. */
    public static final String CONTENT_TYPE = "JMS_AMQP_CONTENT_TYPE";

    /** The property for the body's encoding, such as {@code gzip}. */
    public static final String CONTENT_ENCODING = "JMS_AMQP_CONTENT_ENCODING";

    /** The properties that belong to one delivery. As in the JMS client, no sender can set them. */
    public static final Set<String> DELIVERY_PROPERTIES = Set.of(
            "JMSXDeliveryCount",
            "JMS_Epona_FirstInGroup",
            "JMS_Epona_Replayed",
            "JMS_Epona_ReplayedFrom",
            "JMS_Epona_HistoryGap",
            "JMS_Epona_RoutedFrom");

    /** The priority of a message that states none. */
    public static final int DEFAULT_PRIORITY = 4;

    /** The highest priority. */
    public static final int MAX_PRIORITY = FixedFields.MAX_PRIORITY;

    private Map<String, Object> properties = new LinkedHashMap<>();
    private Address destination;
    private Address replyTo;
    private boolean isPersistent;
    private boolean isDelayed;
    private int priority = DEFAULT_PRIORITY;
    private long timestampMs;
    private long expirationMs;
    private long deliveryTimeMs;
    private String messageId;
    private String correlationId;
    private byte[] correlationIdBytes;
    private String type;
    private BodyKind bodyKind = BodyKind.EMPTY;
    private ByteBuffer body;
    private ByteBuffer envelope;

    /**
     * Decodes a message with its SBE header. The result refers to the array. A compressed body is decompressed.
     *
     * @throws InvalidMessageException if the bytes are malformed
     */
    public static GatewayMessage decode(byte[] encoded) throws InvalidMessageException {
        return GatewayMessageDecoder.decode(encoded, "");
    }

    /**
     * Like {@link #decode}, for the protocol whose envelope repeats the sender's properties. If the message has an
     * envelope, the properties whose names lack this ASCII prefix are left out.
     */
    public static GatewayMessage decodeBesideEnvelope(byte[] encoded, String propertyPrefix)
            throws InvalidMessageException {
        return GatewayMessageDecoder.decode(encoded, propertyPrefix);
    }

    /**
     * Encodes the message as the JMS client would, with its SBE header and uncompressed. Properties that belong to one
     * delivery, such as {@code JMSXDeliveryCount} and {@code JMS_Epona_Replayed}, are left out. The caller checks the
     * length against the broker's message limit.
     *
     * @throws InvalidMessageException if the core or a JMS consumer would refuse the message
     */
    public byte[] encode() throws InvalidMessageException {
        return GatewayMessageEncoder.encode(this);
    }

    /** The kind is {@code NONE} until the gateway has resolved it. */
    public Address destination() {
        return destination;
    }

    public GatewayMessage destination(Address value) {
        destination = value;
        return this;
    }

    public Address replyTo() {
        return replyTo;
    }

    /** An address of kind {@code NONE} is encoded as a queue. */
    public GatewayMessage replyTo(Address value) {
        replyTo = value;
        return this;
    }

    public boolean isPersistent() {
        return isPersistent;
    }

    public GatewayMessage persistent(boolean value) {
        isPersistent = value;
        return this;
    }

    public int priority() {
        return priority;
    }

    public GatewayMessage priority(int value) {
        priority = value;
        return this;
    }

    public long timestampMs() {
        return timestampMs;
    }

    public GatewayMessage timestampMs(long value) {
        timestampMs = value;
        return this;
    }

    public long expirationMs() {
        return expirationMs;
    }

    public GatewayMessage expirationMs(long value) {
        expirationMs = value;
        return this;
    }

    /** Informational unless the message {@linkplain #isDelayed is delayed}; a JMS client sets the time of the send. */
    public long deliveryTimeMs() {
        return deliveryTimeMs;
    }

    public GatewayMessage deliveryTimeMs(long value) {
        deliveryTimeMs = value;
        return this;
    }

    /** Whether the message is not delivered before its delivery time. */
    public boolean isDelayed() {
        return isDelayed;
    }

    public GatewayMessage delayed(boolean value) {
        isDelayed = value;
        return this;
    }

    public String messageId() {
        return messageId;
    }

    public GatewayMessage messageId(String value) {
        messageId = value;
        return this;
    }

    /** Null if the id is absent or binary. */
    public String correlationId() {
        return correlationId;
    }

    /** Replaces a binary id too. */
    public GatewayMessage correlationId(String value) {
        correlationId = value;
        correlationIdBytes = null;
        return this;
    }

    /** Applies the {@link ForeignProperties} among its properties. Call it after the times are set. */
    public GatewayMessage translateForeignProperties(long nowMs) throws InvalidMessageException {
        try {
            long dueMs = ForeignProperties.translate(properties(), nowMs);
            return dueMs > nowMs
                    ? deliveryTimeMs(Math.max(dueMs, isDelayed() ? deliveryTimeMs() : 0))
                            .delayed(true)
                    : this;
        } catch (UnencodableMessageException e) {
            throw new InvalidMessageException(e.getMessage());
        }
    }

    /** Null if the id is absent or text. */
    public byte[] correlationIdBytes() {
        return correlationIdBytes;
    }

    /** Replaces an id that is text too. */
    public GatewayMessage correlationIdBytes(byte[] value) {
        correlationId = null;
        correlationIdBytes = value;
        return this;
    }

    /** {@code JMSType}. */
    public String type() {
        return type;
    }

    public GatewayMessage type(String value) {
        type = value;
        return this;
    }

    /** The modifiable properties. A value is null, a Boolean, Byte, Short, Integer, Long, Float, Double or String. */
    public Map<String, Object> properties() {
        return properties;
    }

    GatewayMessage properties(Map<String, Object> value) {
        properties = value;
        return this;
    }

    public BodyKind bodyKind() {
        return bodyKind;
    }

    /** A new view of the body, or null if there is none. */
    public ByteBuffer body() {
        return body == null ? null : body.slice();
    }

    /** @param content UTF-8, raw bytes, a serialized object or {@link Values}, as the kind says; null for none */
    public GatewayMessage body(BodyKind kind, ByteBuffer content) {
        bodyKind = kind;
        body = content;
        return this;
    }

    /** A new view of what only the sender's protocol knows of the message, or null. The core does not interpret it. */
    public ByteBuffer envelope() {
        return envelope == null ? null : envelope.slice();
    }

    public GatewayMessage envelope(ByteBuffer value) {
        envelope = value;
        return this;
    }
}
