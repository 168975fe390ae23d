package io.epona.broker.message.selector;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * 32-bit hashes of field values, for the message index. Values that a selector considers equal share a fingerprint;
 * unequal values may collide. Fingerprints are persisted, so the function must never change. Not thread-safe.
 */
public final class IndexedFieldHashes {
    private static final long PRIME = 0x9E3779B97F4A7C15L;

    /** A double represents every integer below this exactly. */
    private static final long EXACT_DOUBLES = 1L << 53;

    /** The same bound for a float. Beyond it, a float compares equal to several integers. */
    private static final long EXACT_FLOATS = 1L << 24;

    private static final int TEXT = 1;
    private static final int FLAG = 2;
    private static final int INTEGER = 3;
    private static final int FRACTION = 4;
    private static final int GREAT_FLOAT = 5;

    private static final long MESSAGE_ID = seed(SelectorHeaderField.MESSAGE_ID.fieldName());
    private static final long CORRELATION_ID = seed(SelectorHeaderField.CORRELATION_ID.fieldName());

    private final NamedPropertyDecoder properties;
    private final long[] seeds;

    /** @param propertyNames the properties to fingerprint, in addition to the message id and correlation id */
    public IndexedFieldHashes(List<String> propertyNames) {
        properties = new NamedPropertyDecoder(propertyNames);
        seeds = propertyNames.stream().mapToLong(IndexedFieldHashes::seed).toArray();
    }

    /** Whether a field is the message id or correlation id, which are always fingerprinted. */
    public static boolean isId(String field) {
        return field.equals(SelectorHeaderField.MESSAGE_ID.fieldName())
                || field.equals(SelectorHeaderField.CORRELATION_ID.fieldName());
    }

    /** Adds a message's fingerprints to a list. */
    public void addTo(IntArrayList found, EncodedMessage message) {
        if (!message.isWellFormed()) {
            // The message is malformed, so no selector can match it.
            return;
        }
        if (message.has(MessagePart.MESSAGE_ID)) {
            found.addInt(text(MESSAGE_ID, message, MessagePart.MESSAGE_ID));
        }
        if (message.has(MessagePart.CORRELATION_ID) && message.isCorrelationIdBytes()) {
            SelectorValue id = new SelectorValue();
            SelectorFieldReader.loadCorrelationId(message, id);
            found.addInt(of(CORRELATION_ID, id));
        } else if (message.has(MessagePart.CORRELATION_ID)) {
            found.addInt(text(CORRELATION_ID, message, MessagePart.CORRELATION_ID));
        }
        if (seeds.length == 0 || message.length(MessagePart.PROPERTIES) == 0) {
            return;
        }
        try {
            properties.read(
                    message.buffer(), message.offset(MessagePart.PROPERTIES), message.length(MessagePart.PROPERTIES));
        } catch (IndexOutOfBoundsException _) {
            // The properties are malformed, so no selector can read them.
            return;
        }
        for (int i = 0; i < seeds.length; i++) {
            SelectorValue value = properties.value(i);
            if (!value.isNull()) {
                found.addInt(of(seeds[i], value));
            }
        }
    }

    private static int text(long seed, EncodedMessage message, MessagePart part) {
        return text(seed, message.buffer(), message.offset(part), message.length(part));
    }

    static int of(long seed, SelectorValue value) {
        return switch (value.type()) {
            case TEXT -> text(seed, value.text(), value.textOffset(), value.textLength());
            case BOOLEAN -> number(seed, FLAG, value.integer());
            case INT, LONG -> number(seed, INTEGER, value.integer());
            case FLOAT -> {
                double number = value.floatingPoint(SelectorValueType.FLOAT);
                yield Math.abs(number) >= EXACT_FLOATS ? number(seed, GREAT_FLOAT, 0) : fraction(seed, number);
            }
            case DOUBLE -> fraction(seed, value.floatingPoint(SelectorValueType.DOUBLE));
            default -> throw new IllegalArgumentException("type=" + value.type());
        };
    }

    /**
     * The fingerprints of which a message that satisfies the equality has at least one.
     *
     * @return null if it could have any
     */
    public static IntArrayList of(SelectorEqualityCondition equality) {
        long seed = seed(equality.field());
        IntArrayList found = new IntArrayList();
        if (equality.value() instanceof String text) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            NioBuffer buffer = new NioBuffer();
            buffer.wrap(bytes);
            found.addInt(text(seed, buffer, 0, bytes.length));
        } else if (equality.value() instanceof Boolean flag) {
            found.addInt(number(seed, FLAG, flag ? 1 : 0));
        } else {
            Number number = (Number) equality.value();
            double size = Math.abs(number.doubleValue());
            if (size >= EXACT_DOUBLES || number instanceof Float && size >= EXACT_FLOATS) {
                return null;
            }
            found.addInt(
                    number instanceof Long
                            ? number(seed, INTEGER, number.longValue())
                            : fraction(seed, number.doubleValue()));
            if (size >= EXACT_FLOATS) {
                found.addInt(number(seed, GREAT_FLOAT, 0));
            }
        }
        return found;
    }

    private static int fraction(long seed, double number) {
        boolean isInteger = number == Math.rint(number) && Math.abs(number) <= EXACT_DOUBLES;
        return isInteger
                ? number(seed, INTEGER, (long) number)
                : number(seed, FRACTION, Double.doubleToLongBits(number));
    }

    private static int number(long seed, int kind, long bits) {
        return (int) (mix(mix(seed + kind) ^ bits) >>> Integer.SIZE);
    }

    private static int text(long seed, DirectBuffer buffer, int offset, int length) {
        long hash = mix(seed + TEXT) ^ length;
        int at = offset;
        int end = offset + length;
        for (; at <= end - Long.BYTES; at += Long.BYTES) {
            hash = mix(hash ^ buffer.getLong(at, ByteOrder.LITTLE_ENDIAN));
        }
        for (; at < end; at++) {
            hash = mix(hash ^ buffer.getByte(at));
        }
        return (int) (mix(hash) >>> Integer.SIZE);
    }

    private static long mix(long bits) {
        long product = bits * PRIME;
        return product ^ product >>> Integer.SIZE;
    }

    static long seed(String field) {
        long hash = 0;
        for (byte each : field.getBytes(StandardCharsets.UTF_8)) {
            hash = mix(hash ^ each);
        }
        return hash;
    }
}
