package io.epona.amqp.message;

import io.epona.gateway.message.InvalidMessageException;
import io.epona.protocol.message.SenderProperties;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/**
 * The places where an AMQP message names its sender: the field user-id, and application properties named JMSXUserID.
 * The core verifies only the property that they are projected to, whereas an AMQP receiver gets the sections of the
 * envelope.
 */
final class SenderFields {
    private SenderFields() {}

    /** Rejects a message with a name that the projection has lost, and that the core would therefore not see. */
    static void requireOneName(MessageSections sections, Object projected) throws InvalidMessageException {
        AmqpReader in = new AmqpReader(sections.applicationProperties());
        for (int left = in.enter(); left > 0; left -= 2) {
            boolean isUserId = SenderProperties.USER_ID.equals(in.scalar());
            Object value = in.scalar();
            if (isUserId && value != null && !(value instanceof String && value.equals(projected))) {
                throw new InvalidMessageException(
                        "application property differs from user-id, is repeated, or is not a string: name="
                                + SenderProperties.USER_ID);
            }
        }
    }

    /**
     * Whether a receiver could find another sender in a payload than the one that the core has checked.
     *
     * @param user null for none
     * @throws InvalidMessageException if user-id has the wrong type
     */
    static boolean namesAnother(MessageSections sections, String user) throws InvalidMessageException {
        ListFields fields = sections.properties();
        fields.next();
        byte[] userId = fields.next("user-id", byte[].class);
        if (userId != null
                && userId.length > 0
                && (user == null || !Arrays.equals(userId, user.getBytes(StandardCharsets.UTF_8)))) {
            return true;
        }
        AmqpReader in = new AmqpReader(sections.applicationProperties());
        for (int left = in.enter(); left > 0; left -= 2) {
            Object key = in.scalar();
            if (!(key instanceof String) || key.equals(SenderProperties.STAMP)) {
                return true;
            } else if (!key.equals(SenderProperties.USER_ID)) {
                in.skip();
            } else if (!Objects.equals(in.scalar(), user)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Copies a payload, with user-id as its only statement about the sender.
     *
     * @param user null for none
     */
    static Payload replace(MessageSections sections, String user, AmqpWriter out) {
        out.clear();
        out.raw(sections.beforeProperties());
        if (user != null || sections.propertiesSection().hasRemaining()) {
            writeProperties(sections.propertyList(), user, out);
        }
        writeApplicationProperties(sections.applicationProperties(), out);
        ByteBuffer rest = sections.fromBody();
        return out.finish(ByteBuffer.allocate(rest.remaining()).put(rest).flip());
    }

    private static void writeProperties(ByteBuffer fields, String user, AmqpWriter out) {
        AmqpReader in = new AmqpReader(fields);
        int count = in.enter();
        out.section(Section.PROPERTIES);
        int list = out.begin(FormatCode.LIST32);
        if (count > 0) {
            out.raw(in.encoded());
        } else {
            out.value(null);
        }
        out.value(user == null ? null : user.getBytes(StandardCharsets.UTF_8));
        if (count > 1) {
            in.skip();
        }
        for (int i = 2; i < count; i++) {
            out.raw(in.encoded());
        }
        out.end(list, Math.max(2, count));
    }

    private static void writeApplicationProperties(ByteBuffer entries, AmqpWriter out) {
        AmqpReader in = new AmqpReader(entries);
        int left = in.enter();
        if (left == 0) {
            return;
        }
        out.section(Section.APPLICATION_PROPERTIES);
        int map = out.begin(FormatCode.MAP32);
        int count = 0;
        for (; left > 0; left -= 2) {
            int start = in.position();
            Object key = in.scalar();
            in.skip();
            // A receiver may take a key of another type, such as a described string, for the same name.
            if (key instanceof String && !key.equals(SenderProperties.USER_ID) && !key.equals(SenderProperties.STAMP)) {
                out.raw(in.since(start));
                count += 2;
            }
        }
        out.end(map, count);
    }
}
