package io.epona.amqp.message;

import io.epona.gateway.message.Address;
import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.ForeignProperties;
import io.epona.protocol.message.SenderProperties;
import io.epona.protocol.text.JmsNameValidator;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Translates the payload of an AMQP transfer into an Epona message. Its fields are what selectors and JMS consumers
 * see, and its {@link Envelope} has what else an AMQP receiver needs. Reusable.
 */
public final class AmqpToEpona {
    private static final int MAX_AMQP_PRIORITY = 0xFF;

    private final boolean verifiesSenders;

    public AmqpToEpona(boolean verifiesSenders) {
        this.verifiesSenders = verifiesSenders;
    }

    /**
     * Returns the encoded message. The caller checks its length against the broker's limit, and resolves a destination
     * of kind {@code NONE}.
     *
     * @param payload on the heap; the result does not refer to it
     * @param linkTarget null on the anonymous relay, where the message names its destination
     * @throws InvalidMessageException if the payload is malformed, or Epona cannot store the message
     */
    public byte[] convert(ByteBuffer payload, Address linkTarget, long nowMs) throws InvalidMessageException {
        MessageSections sections = new MessageSections(payload);
        SentAnnotations annotations = new SentAnnotations(sections.annotations());
        GatewayMessage message = new GatewayMessage().destination(linkTarget);
        int priority = readHeader(sections.header(), message, nowMs);
        JmsValues.addProperties(sections.applicationProperties(), message.properties());
        if (message.properties().containsKey(ForeignProperties.DELAY)) {
            // An AMQP receiver gets the sections of the envelope, and would delay the message again by forwarding it.
            sections = sections.withoutProperty(ForeignProperties.DELAY);
        }

        ListFields properties = sections.properties();
        readAddressing(properties, annotations, message);
        String contentType = properties.next("content-type", String.class);
        String encoding = properties.next("content-encoding", String.class);
        readTimes(properties, annotations.deliveryTimeMs(nowMs), message, nowMs);
        readGroup(properties, message.properties());
        if (annotations.duplicateTrail() != null) {
            message.properties().put(DuplicateIdProperties.TRAIL, annotations.duplicateTrail());
        }
        if (verifiesSenders) {
            SenderFields.requireOneName(sections, message.properties().get(SenderProperties.USER_ID));
            message.properties().compute(SenderProperties.STAMP, (_, _) -> annotations.stampedUser());
        }

        // Compressed text is not text.
        boolean isEncoded = encoding != null && ContentTypes.isCompression(encoding);
        AmqpBody body =
                AmqpBody.of(sections.body(), annotations.bodyKind(), isEncoded ? ContentTypes.BYTES : contentType);
        if (!body.shared().isEmpty()) {
            describeContent(contentType, encoding, message.properties());
        }
        Envelope envelope = new Envelope(
                priority,
                annotations.keptCount(),
                annotations.kept(),
                sections.propertiesSection(),
                Envelope.piecesOf(sections.afterProperties(), body.shared()));
        return message.body(body.kind(), body.content())
                .envelope(envelope.encode())
                .translateForeignProperties(nowMs)
                .encode();
    }

    private static void describeContent(String type, String encoding, Map<String, Object> properties) {
        if (type != null && !type.equals(ContentTypes.BYTES) && !type.equals(ContentTypes.SERIALIZED_OBJECT)) {
            properties.put(GatewayMessage.CONTENT_TYPE, type);
        }
        if (encoding != null) {
            properties.put(GatewayMessage.CONTENT_ENCODING, encoding);
        }
    }

    /** Returns the priority as it was sent. */
    private static int readHeader(ListFields header, GatewayMessage message, long nowMs)
            throws InvalidMessageException {
        message.persistent(Boolean.TRUE.equals(header.next("durable", Boolean.class)));
        long sentPriority = header.nextLong("priority", GatewayMessage.DEFAULT_PRIORITY);
        int priority = (int) Math.max(0, Math.min(sentPriority, MAX_AMQP_PRIORITY));
        message.priority(Math.min(priority, GatewayMessage.MAX_PRIORITY));
        // Some clients write 0 for a message that does not expire.
        long ttlMs = header.nextLong("ttl", 0);
        message.expirationMs(ttlMs > 0 ? nowMs + Math.min(ttlMs, Long.MAX_VALUE - nowMs) : 0);
        return priority;
    }

    /** Reads the fields from message-id to correlation-id. */
    private static void readAddressing(ListFields fields, SentAnnotations annotations, GatewayMessage message)
            throws InvalidMessageException {
        message.messageId(MessageIds.toMessageId(fields.next()));
        byte[] userId = fields.next("user-id", byte[].class);
        if (userId != null && userId.length > 0) {
            message.properties().put(SenderProperties.USER_ID, new String(userId, StandardCharsets.UTF_8));
        }
        String to = fields.next("to", String.class);
        if (message.destination() == null) {
            if (to == null) {
                throw new InvalidMessageException("message on a link without a target has no address: field=to");
            }
            message.destination(AmqpAddresses.parse(to, annotations.destinationKind()));
        }
        message.type(fields.next("subject", String.class));
        Address replyTo = AmqpAddresses.parse(fields.next("reply-to", String.class), annotations.replyToKind());
        if (replyTo != null && JmsNameValidator.findProblem(replyTo.name()) == null) {
            message.replyTo(replyTo);
        }
        Object correlationId = fields.next();
        if (correlationId instanceof byte[] bytes && annotations.bodyKind() != null) {
            // From setJMSCorrelationIDAsBytes. Any other binary id becomes text, which a responder can copy.
            message.correlationIdBytes(bytes);
        } else {
            message.correlationId(MessageIds.toCorrelationId(correlationId));
        }
    }

    private static void readTimes(ListFields fields, long deliveryTimeMs, GatewayMessage message, long nowMs)
            throws InvalidMessageException {
        long expiryMs = fields.nextLong("absolute-expiry-time", 0);
        if (expiryMs > 0) {
            message.expirationMs(expiryMs);
        }
        message.timestampMs(fields.nextLong("creation-time", 0));
        long sentMs = message.timestampMs() > 0 ? message.timestampMs() : nowMs;
        message.deliveryTimeMs(deliveryTimeMs > 0 ? deliveryTimeMs : sentMs).delayed(deliveryTimeMs > nowMs);
    }

    private static void readGroup(ListFields fields, Map<String, Object> properties) throws InvalidMessageException {
        String groupId = fields.next("group-id", String.class);
        if (groupId != null) {
            properties.put(GatewayMessage.GROUP_ID, groupId);
        }
        // Some clients write 0 for no sequence number, and JMS counts from 1.
        int sequence = (int) fields.nextLong("group-sequence", 0);
        if (sequence != 0) {
            properties.put(GatewayMessage.GROUP_SEQUENCE, sequence);
        }
        String replyToGroupId = fields.next("reply-to-group-id", String.class);
        if (replyToGroupId != null) {
            properties.put(JmsMapping.REPLY_TO_GROUP_ID, replyToGroupId);
        }
    }
}
