package io.epona.amqp.message;

import io.epona.gateway.message.InvalidMessageException;
import java.nio.ByteBuffer;

/**
 * Checks untrusted AMQP values before anything decodes them. Decoding what passes takes time and memory in proportion
 * to its length, and a bounded stack: every size and count matches the bytes that follow, nesting is limited, and so
 * are array elements that take no bytes.
 */
public final class AmqpValueCheck {
    /** How deep lists, maps, arrays and described values may be nested. */
    static final int MAX_DEPTH = 64;

    /** How many zero-width array elements are allowed, in addition to one for each byte of the input. */
    static final int SPARE_ZERO_WIDTH_ELEMENTS = 1024;

    private final byte[] in;
    private final int start;
    private int position;
    private int limit;
    private long zeroWidthElementsLeft;

    private AmqpValueCheck(ByteBuffer values) {
        in = values.array();
        start = values.arrayOffset() + values.position();
        position = start;
        limit = start + values.remaining();
        zeroWidthElementsLeft = (long) SPARE_ZERO_WIDTH_ELEMENTS + values.remaining();
    }

    /** Checks a sequence of values, from a heap buffer's position to its limit. Neither is changed. */
    public static void check(ByteBuffer values) throws InvalidMessageException {
        AmqpValueCheck check = new AmqpValueCheck(values);
        while (check.position < check.limit) {
            check.value(0);
        }
    }

    /** Checks the value at a heap buffer's position, which is not changed, and returns its length. */
    public static int checkFirst(ByteBuffer values) throws InvalidMessageException {
        AmqpValueCheck check = new AmqpValueCheck(values);
        check.value(0);
        return check.offset();
    }

    private void value(int depth) throws InvalidMessageException {
        int code = formatCode(depth);
        if (code == FormatCode.DESCRIBED) {
            value(depth + 1);
            value(depth + 1);
        } else {
            content(code, depth);
        }
    }

    private int formatCode(int depth) throws InvalidMessageException {
        if (depth > MAX_DEPTH) {
            throw new InvalidMessageException("AMQP value is nested too deeply: limit=" + MAX_DEPTH);
        }
        int code = (int) unsigned(Byte.BYTES);
        if (code != FormatCode.DESCRIBED && !FormatCode.isDefined(code)) {
            throw new InvalidMessageException(
                    "unknown AMQP format code: code=0x" + Integer.toHexString(code) + " offset=" + (offset() - 1));
        }
        return code;
    }

    private void content(int code, int depth) throws InvalidMessageException {
        int width = FormatCode.width(code);
        int end = endOf(FormatCode.isSized(code) ? unsigned(width) : width);
        if (code < FormatCode.LIST8) {
            position = end;
            return;
        }
        int outerEnd = limit;
        limit = end;
        long count = unsigned(width);
        if (FormatCode.isArray(code)) {
            arrayElements(count, depth + 1);
        } else if (FormatCode.isMap(code) && count % 2 != 0) {
            throw new InvalidMessageException("AMQP map has a key without a value: count=" + count);
        } else {
            for (long i = 0; i < count; i++) {
                value(depth + 1);
            }
        }
        if (position < limit) {
            throw new InvalidMessageException(
                    "AMQP value is shorter than its size: offset=" + offset() + " unused=" + (limit - position));
        }
        limit = outerEnd;
    }

    private void arrayElements(long count, int depth) throws InvalidMessageException {
        int code = formatCode(depth);
        if (code == FormatCode.DESCRIBED) {
            // A decoder wraps every element once for each descriptor, which takes no bytes either.
            chargeZeroWidth(count);
            value(depth + 1);
            arrayElements(count, depth + 1);
        } else if (FormatCode.isSized(code)) {
            for (long i = 0; i < count; i++) {
                content(code, depth);
            }
        } else if (FormatCode.width(code) == 0) {
            chargeZeroWidth(count);
        } else {
            position = endOf(count * FormatCode.width(code));
        }
    }

    private void chargeZeroWidth(long count) throws InvalidMessageException {
        if (count > zeroWidthElementsLeft) {
            throw new InvalidMessageException("AMQP array has too many elements for its size: count=" + count
                    + " limit=" + zeroWidthElementsLeft);
        }
        zeroWidthElementsLeft -= count;
    }

    private long unsigned(int width) throws InvalidMessageException {
        int at = position;
        position = endOf(width);
        return AmqpReader.unsignedAt(in, at, width);
    }

    private int endOf(long length) throws InvalidMessageException {
        if (length > limit - position) {
            throw new InvalidMessageException("AMQP value is truncated: offset=" + offset() + " length=" + length
                    + " remaining=" + (limit - position));
        }
        return position + (int) length;
    }

    private int offset() {
        return position - start;
    }
}
