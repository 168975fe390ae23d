package io.epona.amqp.message;

import io.epona.gateway.message.GatewayMessage;
import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.message.SenderProperties;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Translates a stored message into the payload of an AMQP transfer. One that came from AMQP is restored from its {@link
 * Envelope}, and any other is converted. Reusable, by one thread at a time.
 */
public final class EponaToAmqp {
    private static final long MAX_TTL_MS = 0xFFFF_FFFFL;
    private static final int HEADER_FIELDS = 5;

    /** The index of absolute-expiry-time among the properties. */
    private static final int EXPIRY_FIELD = 8;

    /** The start of all properties that matter beside an envelope: the broker's, and those about the sender. */
    private static final String JMS_PREFIX = "JMS";

    private final ScratchBuffer scratch = new ScratchBuffer();
    private final AmqpWriter out = new AmqpWriter();
    private final BareMessageWriter bareMessage = new BareMessageWriter(out);
    private final boolean hasUsers;
    private final boolean verifiesSenders;

    /** @param hasUsers whether the core checks {@code JMSXUserID}, so that an envelope must name no other sender */
    public EponaToAmqp(boolean hasUsers, boolean verifiesSenders) {
        this.hasUsers = hasUsers;
        this.verifiesSenders = verifiesSenders;
    }

    /**
     * Returns the encoded sections, which refer to the message.
     *
     * @param deliveryCount 1 for the first delivery
     * @throws InvalidMessageException if the stored message is malformed
     */
    public Payload convert(byte[] message, int deliveryCount, long nowMs) throws InvalidMessageException {
        GatewayMessage decoded = GatewayMessage.decodeBesideEnvelope(message, JMS_PREFIX);
        ByteBuffer body = Objects.requireNonNullElseGet(decoded.body(), () -> ByteBuffer.allocate(0));
        ByteBuffer encodedEnvelope = decoded.envelope();
        Envelope envelope = encodedEnvelope == null ? null : Envelope.decode(encodedEnvelope, body.remaining());
        if (envelope == null) {
            return translate(
                    encodedEnvelope == null ? decoded : GatewayMessage.decode(message), body, deliveryCount, nowMs);
        }
        boolean isStamped = verifiesSenders || decoded.properties().containsKey(SenderProperties.STAMP);
        if (!isStamped && !hasUsers) {
            return restore(decoded, body, envelope, deliveryCount, nowMs);
        }
        try {
            String user = decoded.properties().get(SenderProperties.USER_ID) instanceof String name ? name : null;
            Payload payload = restore(decoded, body, envelope, deliveryCount, nowMs);
            MessageSections sections = new MessageSections(payload.join(scratch.take(payload.length())));
            return isStamped || SenderFields.namesAnother(sections, user)
                    ? SenderFields.replace(sections, user, out)
                    : payload;
        } catch (InvalidMessageException _) {
            // The gateway has not written this envelope, and a receiver might find another sender in it.
            return translate(GatewayMessage.decode(message), body, deliveryCount, nowMs);
        }
    }

    private Payload translate(GatewayMessage decoded, ByteBuffer body, int deliveryCount, long nowMs)
            throws InvalidMessageException {
        out.clear();
        writeHeader(decoded, decoded.priority(), deliveryCount, nowMs);
        BodySection section = BodySection.takeFrom(decoded, body);
        writeAnnotations(decoded, null, section);
        return bareMessage.finishWith(decoded, body, section);
    }

    private Payload restore(GatewayMessage decoded, ByteBuffer body, Envelope envelope, int deliveryCount, long nowMs)
            throws InvalidMessageException {
        out.clear();
        writeHeader(decoded, envelope.priority(), deliveryCount, nowMs);
        writeAnnotations(decoded, envelope, BodySection.DEFAULT);
        if (decoded.expirationMs() != 0 || !tryWriteWithoutExpiry(envelope.properties())) {
            out.raw(envelope.properties());
        }
        return out.finish(envelope.restore(body, out));
    }

    private void writeHeader(GatewayMessage message, int priority, int deliveryCount, long nowMs) {
        out.section(Section.HEADER);
        int list = out.begin(FormatCode.LIST32);
        out.value(message.isPersistent());
        out.ubyte(priority);
        long ttlMs = message.expirationMs() > nowMs ? message.expirationMs() - nowMs : 1;
        if (message.expirationMs() == 0 || ttlMs > MAX_TTL_MS) {
            out.value(null);
        } else {
            out.uint((int) ttlMs);
        }
        // The first-acquirer field. False promises nothing: a message may have been released without being counted.
        out.value(false);
        out.uint(Math.max(0, deliveryCount - 1));
        out.end(list, HEADER_FIELDS);
    }

    private void writeAnnotations(GatewayMessage message, Envelope envelope, BodySection section) {
        List<String> added = new ArrayList<>();
        for (String name : message.properties().keySet()) {
            if (JmsMapping.isBrokerProperty(name)) {
                added.add(name);
            }
        }
        if (envelope != null && envelope.annotationCount() == 0 && added.isEmpty()) {
            return;
        }
        out.section(Section.MESSAGE_ANNOTATIONS);
        int map = out.begin(FormatCode.MAP32);
        int count;
        if (envelope == null) {
            count = writeJmsAnnotations(message, section);
        } else {
            count = envelope.annotationCount();
            out.raw(envelope.annotations());
        }
        for (String name : added) {
            count += annotate(JmsMapping.OPTIONAL + name, message.properties().get(name));
        }
        out.end(map, count);
    }

    private int writeJmsAnnotations(GatewayMessage message, BodySection section) {
        // Qpid JMS fails at a body that does not fit the stated type, and infers a type that is not stated.
        int count = section == BodySection.DEFAULT
                ? annotate(JmsMapping.MESSAGE_TYPE, JmsMapping.messageTypeOf(message.bodyKind()))
                : 0;
        count += annotate(JmsMapping.DESTINATION_TYPE, JmsMapping.destinationTypeOf(message.destination()));
        if (message.replyTo() != null) {
            count += annotate(JmsMapping.REPLY_TO_TYPE, JmsMapping.destinationTypeOf(message.replyTo()));
        }
        if (message.isDelayed()) {
            count += annotate(JmsMapping.DELIVERY_TIME, message.deliveryTimeMs());
        }
        return count;
    }

    /** Returns the number of map elements written. */
    private int annotate(String key, Object value) {
        out.symbol(key);
        out.value(value);
        return 2;
    }

    /**
     * The core clears the expiration of a dead letter and of a replayed message. If absolute-expiry-time stayed, Qpid
     * JMS would discard such a message unseen, so the bare message is changed.
     *
     * @return false if the section has no such time, and nothing has been written
     */
    private boolean tryWriteWithoutExpiry(ByteBuffer section) throws InvalidMessageException {
        if (!section.hasRemaining()) {
            return false;
        }
        AmqpValueCheck.checkFirst(section);
        AmqpReader in = new AmqpReader(section);
        int count = Section.read(in) == Section.PROPERTIES ? in.enter() : 0;
        if (count <= EXPIRY_FIELD) {
            return false;
        }
        int start = in.position();
        for (int i = 0; i < EXPIRY_FIELD; i++) {
            in.skip();
        }
        ByteBuffer before = in.since(start);
        if (!(in.scalar() instanceof Number expiryMs) || expiryMs.longValue() <= 0) {
            return false;
        }
        out.section(Section.PROPERTIES);
        int list = out.begin(FormatCode.LIST32);
        out.raw(before);
        out.value(null);
        out.raw(section.slice(in.position(), section.remaining() - in.position()));
        out.end(list, count);
        return true;
    }
}
