package io.epona.protocol.message;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.text.Utf8;
import io.epona.protocol.wire.ValueKind;
import org.agrona.DirectBuffer;

/** Reads and replaces the {@link SenderProperties} of encoded messages. */
public final class SenderStamper {
    private static final byte[] USER_ID = Utf8.encode(SenderProperties.USER_ID);
    private static final byte[] STAMP = Utf8.encode(SenderProperties.STAMP);

    /** Enough for both properties without their values, and for the header of the properties. */
    private static final int OVERHEAD = 128;

    /** The most that {@link #allowance} returns. */
    public static final int MAX_ALLOWANCE = OVERHEAD + 2 * Protocol.MAX_USER_LENGTH;

    private SenderStamper() {}

    /**
     * What a message says about its sender.
     *
     * @param isPresent whether it has a {@code JMSXUserID} that is not null
     * @param name null unless all such properties have the same text, and that is short enough for a user name
     * @param isInherited whether an earlier stamp has the same name
     * @param otherCount the number of properties that a new stamp keeps
     */
    public record Claim(boolean isPresent, String name, boolean isInherited, int otherCount) {}

    /**
     * @throws MalformedMessageException if the properties cannot be decoded and encoded again, or have no room for a
     *     stamp
     */
    public static Claim read(EncodedMessage message) {
        boolean isPresent = false;
        String name = null;
        String stamp = null;
        int otherCount = 0;
        for (ValueReader property = message.properties(new ValueReader()); property.next(); ) {
            if (!property.isEncodable()) {
                throw new MalformedMessageException("property has an unknown kind, or its name is too long");
            } else if (property.hasName(STAMP)) {
                stamp = nameIn(property);
            } else if (!isUserId(property)) {
                otherCount++;
            } else if (property.kind() != ValueKind.NOTHING) {
                String next = nameIn(property);
                name = !isPresent || next != null && next.equals(name) ? next : null;
                isPresent = true;
            }
        }
        if (otherCount > Protocol.MAX_GROUP_COUNT - 2) {
            throw new MalformedMessageException("message has too many properties: count=" + otherCount + " limit="
                    + (Protocol.MAX_GROUP_COUNT - 2));
        }
        return new Claim(isPresent, name, name != null && name.equals(stamp), otherCount);
    }

    /**
     * Room for the stamp that a broker has added to a message; 0 if it has none, or is malformed. The body may be
     * missing.
     */
    public static int allowance(EncodedMessage message) {
        try {
            Claim claim = read(message);
            return claim.isInherited() ? Math.min(MAX_ALLOWANCE, OVERHEAD + 2 * Utf8.encode(claim.name()).length) : 0;
        } catch (MalformedMessageException e) {
            return 0;
        }
    }

    /**
     * By how much these bytes may exceed the message limit: the {@link #allowance} of an imported message, otherwise 0.
     */
    public static int importAllowance(DirectBuffer buffer, int offset, int length) {
        EncodedMessage message = new EncodedMessage();
        return message.wrap(buffer, offset, length) && message.isWellFormed() ? importAllowance(message) : 0;
    }

    /** Like {@link #importAllowance(DirectBuffer, int, int)}, for a well-formed message. */
    public static int importAllowance(EncodedMessage message) {
        return ImportedMessageFlag.isSet(message.buffer(), message.start()) ? allowance(message) : 0;
    }

    private static String nameIn(ValueReader property) {
        boolean isName = property.kind() == ValueKind.TEXT && property.contentLength() <= Protocol.MAX_USER_LENGTH;
        return isName ? (String) property.value() : null;
    }

    /** Whether a receiver could take a property of this name for {@code JMSXUserID}. */
    public static boolean isUserId(String name) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(Utf8.encode(name));
        return isUserId(buffer, 0, buffer.capacity());
    }

    static boolean isUserId(ValueReader property) {
        return isUserId(property.buffer(), property.nameOffset(), property.nameLength());
    }

    /**
     * Ignores what surrounds the name: STOMP clients trim header names, and STOMP 1.0 turns a colon in one into a
     * space.
     */
    private static boolean isUserId(DirectBuffer buffer, int offset, int length) {
        int from = offset;
        int to = offset + length;
        while (from < to && isPadding(buffer.getByte(from))) {
            from++;
        }
        while (from < to && isPadding(buffer.getByte(to - 1))) {
            to--;
        }
        return FieldReader.hasContent(buffer, from, to - from, USER_ID);
    }

    /** The bytes of Unicode's other spaces are negative. */
    private static boolean isPadding(byte value) {
        return value <= ' ' || value == ':';
    }

    /**
     * Copies a message with a new stamp in place of all that it says about its sender.
     *
     * @param claim what {@link #read} has returned for it
     * @param user null for no stamp
     * @return a buffer of its own, which the copy fills
     */
    public static NioBuffer stamp(EncodedMessage message, Claim claim, String user) {
        NioBuffer copy = NioBuffer.growable(
                message.end() - message.start() + OVERHEAD + (user == null ? 0 : 2 * Utf8.encode(user).length));
        MessageWriter writer = new MessageWriter()
                .beginCopy(copy, message)
                .copyUpTo(message, MessagePart.PROPERTIES)
                .beginValues(MessagePart.PROPERTIES, claim.otherCount() + (user == null ? 0 : 2));
        if (user != null) {
            writer.putValue(USER_ID, user).putValue(STAMP, user);
        }
        ValueReader property = message.properties(new ValueReader());
        while (property.next()) {
            if (!property.hasName(STAMP) && !isUserId(property)) {
                writer.putValue(property);
            }
        }
        int length = writer.copyEnvelope(message, property).endValues().finishCopy(message);
        NioBuffer view = new NioBuffer();
        view.wrap(copy, 0, length);
        return view;
    }
}
