package io.epona.protocol.message;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BodyKind;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageFlagsDecoder;
import io.epona.protocol.wire.MessageFlagsEncoder;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Reads or changes a single field at a fixed offset of an encoded message, for callers that need too little of it for
 * an {@link EncodedMessage}. Where an array comes without an offset, the message starts at index 0.
 */
public final class FixedFields {
    /** The highest priority. */
    public static final int MAX_PRIORITY = 9;

    /** The length of the SBE header and the fixed fields in this version. */
    static final int LENGTH = Protocol.HEADER_LENGTH + MessageDecoder.BLOCK_LENGTH;

    /** The offset of the destination's name in a message of this version. */
    public static final int DESTINATION_AT = LENGTH + MessageDecoder.destinationHeaderLength();

    static final int FLAGS_AT = Protocol.HEADER_LENGTH + MessageDecoder.flagsEncodingOffset();
    static final int BODY_KIND_AT = Protocol.HEADER_LENGTH + MessageDecoder.bodyKindEncodingOffset();

    private static final int PRIORITY_AT = Protocol.HEADER_LENGTH + MessageDecoder.priorityEncodingOffset();
    private static final int KIND_AT = Protocol.HEADER_LENGTH + MessageDecoder.destinationKindEncodingOffset();
    private static final int EXPIRATION_AT = Protocol.HEADER_LENGTH + MessageDecoder.expirationMsEncodingOffset();

    /** The bit that the schema leaves to the journal. */
    private static final int EXTERNAL_BODY = 1 << 15;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private FixedFields() {}

    static short flags(DirectBuffer buffer, int offset) {
        return buffer.getShort(offset + FLAGS_AT, ByteOrder.LITTLE_ENDIAN);
    }

    /** No flag is set in bytes that are too short to have any. */
    static short flags(DirectBuffer buffer, int offset, int length) {
        return length < FLAGS_AT + Short.BYTES ? 0 : flags(buffer, offset);
    }

    static short flags(byte[] array, int offset) {
        return (short) unsignedShort(array, offset + FLAGS_AT);
    }

    private static int unsignedShort(byte[] array, int index) {
        return array[index] & 0xFF | (array[index + 1] & 0xFF) << Byte.SIZE;
    }

    static void setFlags(byte[] message, int flags) {
        message[FLAGS_AT] = (byte) flags;
        message[FLAGS_AT + 1] = (byte) (flags >>> Byte.SIZE);
    }

    public static boolean isPersistent(DirectBuffer buffer, int offset) {
        return MessageFlagsDecoder.persistent(flags(buffer, offset));
    }

    public static boolean isPersistent(byte[] array, int offset) {
        return MessageFlagsDecoder.persistent(flags(array, offset));
    }

    /** Accepts any bytes. */
    public static boolean isCompressed(DirectBuffer buffer, int offset, int length) {
        return MessageFlagsDecoder.compressed(flags(buffer, offset, length));
    }

    /** Accepts any bytes. */
    public static boolean isCompressed(byte[] array, int offset, int length) {
        return length >= FLAGS_AT + Short.BYTES && MessageFlagsDecoder.compressed(flags(array, offset));
    }

    public static void setCompressed(byte[] message, boolean isCompressed) {
        setFlags(message, MessageFlagsEncoder.compressed(flags(message, 0), isCompressed));
    }

    /** Whether the body is a reference to records of the journal. Accepts any bytes. */
    public static boolean hasExternalBody(DirectBuffer buffer, int offset, int length) {
        return (flags(buffer, offset, length) & EXTERNAL_BODY) != 0;
    }

    public static void setExternalBody(byte[] message, boolean isExternal) {
        int flags = flags(message, 0);
        setFlags(message, isExternal ? flags | EXTERNAL_BODY : flags & ~EXTERNAL_BODY);
    }

    /** The priority, capped at the highest valid one. Accepts any bytes. */
    public static int priority(byte[] array, int offset, int length) {
        return length <= PRIORITY_AT ? 0 : Math.min(MAX_PRIORITY, array[offset + PRIORITY_AT] & 0xFF);
    }

    /** The expiration time, or 0 for never. Accepts any bytes. */
    public static long expirationMs(byte[] message) {
        return message.length < EXPIRATION_AT + Long.BYTES ? 0 : (long) LONGS.get(message, EXPIRATION_AT);
    }

    public static boolean hasDestinationKind(byte[] message) {
        return message[KIND_AT] != DestinationKind.NONE.value();
    }

    public static void setDestinationKind(byte[] message, DestinationKind kind) {
        message[KIND_AT] = (byte) kind.value();
    }

    public static void setBodyKind(byte[] message, BodyKind kind) {
        message[BODY_KIND_AT] = (byte) kind.value();
    }

    /** Whether two well-formed messages of this version have the same destination name. */
    public static boolean haveSameDestination(byte[] first, int firstOffset, byte[] second, int secondOffset) {
        int length = unsignedShort(first, firstOffset + LENGTH);
        int firstAt = firstOffset + DESTINATION_AT;
        int secondAt = secondOffset + DESTINATION_AT;
        return length == unsignedShort(second, secondOffset + LENGTH)
                && Arrays.equals(first, firstAt, firstAt + length, second, secondAt, secondAt + length);
    }

    /** The length of the name at {@link #DESTINATION_AT}. It is not validated. */
    public static int destinationLength(DirectBuffer buffer, int offset) {
        return Short.toUnsignedInt(buffer.getShort(offset + LENGTH, ByteOrder.LITTLE_ENDIAN));
    }
}
