package io.epona.gateway.message;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Checks that bytes are well-formed UTF-8 (RFC 3629), without decoding them. Blocks of ASCII are skipped, and other
 * bytes drive a state machine that has no branches.
 */
public final class Utf8Check {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final long HIGH_BITS = 0x8080_8080_8080_8080L;
    private static final int BLOCK_LENGTH = 4 * Long.BYTES;

    // A state is the offset of its six bits in a row of TRANSITIONS. State 0 is the error, which no byte leaves.
    private static final int STATE_MASK = 0x3F;
    private static final int COMPLETE = 6;
    private static final int ONE_MISSING = 12;
    private static final int TWO_MISSING = 18;
    private static final int THREE_MISSING = 24;

    // These first bytes restrict the second, which excludes overlong forms, surrogates, and values above U+10FFFF.
    private static final int AFTER_E0 = 30;
    private static final int AFTER_ED = 36;
    private static final int AFTER_F0 = 42;
    private static final int AFTER_F4 = 48;

    /** For each byte, the state that follows each state. */
    private static final long[] TRANSITIONS = new long[256];

    static {
        allow(COMPLETE, 0x00, 0x7F, COMPLETE);
        allow(COMPLETE, 0xC2, 0xDF, ONE_MISSING);
        allow(COMPLETE, 0xE0, 0xE0, AFTER_E0);
        allow(COMPLETE, 0xE1, 0xEC, TWO_MISSING);
        allow(COMPLETE, 0xED, 0xED, AFTER_ED);
        allow(COMPLETE, 0xEE, 0xEF, TWO_MISSING);
        allow(COMPLETE, 0xF0, 0xF0, AFTER_F0);
        allow(COMPLETE, 0xF1, 0xF3, THREE_MISSING);
        allow(COMPLETE, 0xF4, 0xF4, AFTER_F4);
        allow(ONE_MISSING, 0x80, 0xBF, COMPLETE);
        allow(TWO_MISSING, 0x80, 0xBF, ONE_MISSING);
        allow(THREE_MISSING, 0x80, 0xBF, TWO_MISSING);
        allow(AFTER_E0, 0xA0, 0xBF, ONE_MISSING);
        allow(AFTER_ED, 0x80, 0x9F, ONE_MISSING);
        allow(AFTER_F0, 0x90, 0xBF, TWO_MISSING);
        allow(AFTER_F4, 0x80, 0x8F, TWO_MISSING);
    }

    private Utf8Check() {}

    private static void allow(int state, int firstByte, int lastByte, long nextState) {
        for (int value = firstByte; value <= lastByte; value++) {
            TRANSITIONS[value] |= nextState << state;
        }
    }

    /** Checks the remaining bytes of a heap buffer, whose position does not change. */
    public static boolean isValid(ByteBuffer bytes) {
        return isValid(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
    }

    /** Checks a range of an array. */
    public static boolean isValid(byte[] bytes, int offset, int length) {
        int end = offset + length;
        int state = COMPLETE;
        int at = offset;
        for (; at <= end - BLOCK_LENGTH; at += BLOCK_LENGTH) {
            if (state != COMPLETE || !isAsciiBlock(bytes, at)) {
                state = advance(state, bytes, at, at + BLOCK_LENGTH);
            }
        }
        return advance(state, bytes, at, end) == COMPLETE;
    }

    private static boolean isAsciiBlock(byte[] bytes, int at) {
        long first = (long) LONGS.get(bytes, at) | (long) LONGS.get(bytes, at + Long.BYTES);
        long second = (long) LONGS.get(bytes, at + 2 * Long.BYTES) | (long) LONGS.get(bytes, at + 3 * Long.BYTES);
        return ((first | second) & HIGH_BITS) == 0;
    }

    private static int advance(int state, byte[] bytes, int from, int to) {
        long next = state;
        for (int i = from; i < to; i++) {
            // A shift uses only the low six bits of its distance.
            next = TRANSITIONS[bytes[i] & 0xFF] >>> next;
        }
        return (int) next & STATE_MASK;
    }
}
