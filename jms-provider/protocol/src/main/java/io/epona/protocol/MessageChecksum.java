package io.epona.protocol;

import io.epona.buffer.NioBuffer;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/**
 * The end-to-end checksum of a message: CRC-32C over all of its encoded bytes.
 *
 * <p>It travels beside the message, in frames and journal records, and not inside it.
 */
public final class MessageChecksum {
    /** Stands for a missing checksum. A message whose CRC happens to be this value is not checked. */
    public static final int NONE = 0;

    /** Polynomials as CRC-32C represents them, with the coefficient of x^0 in the highest bit. */
    private static final int GENERATOR = 0x82F63B78;

    private static final int X_TO_THE_8 = 1 << 23;

    private MessageChecksum() {}

    /** The checksum of a message in an array. */
    public static int of(byte[] array, int offset, int length) {
        CRC32C crc = new CRC32C();
        crc.update(array, offset, length);
        return (int) crc.getValue();
    }

    /** The checksum of a message in a buffer. */
    public static int of(DirectBuffer buffer, int offset, int length) {
        if (buffer instanceof NioBuffer own) {
            return own.crc32c(offset, length);
        }
        NioBuffer view = new NioBuffer();
        view.wrap(buffer);
        return view.crc32c(offset, length);
    }

    /** Whether a message has the expected checksum, or none is expected. */
    public static boolean matches(int expected, DirectBuffer buffer, int offset, int length) {
        return expected == NONE || expected == of(buffer, offset, length);
    }

    /** The checksum of two byte sequences in a row, from the checksum of each. */
    public static int concatenate(int first, int second, int secondLength) {
        // Each byte that follows multiplies the first checksum by x^8.
        int shifted = first;
        int power = X_TO_THE_8;
        for (int bits = secondLength; bits != 0; bits >>>= 1) {
            shifted = (bits & 1) == 0 ? shifted : multiply(shifted, power);
            power = multiply(power, power);
        }
        return shifted ^ second;
    }

    private static int multiply(int a, int b) {
        int product = 0;
        int term = b;
        for (int bits = a; bits != 0; bits <<= 1) {
            product ^= bits < 0 ? term : 0;
            term = term >>> 1 ^ ((term & 1) == 0 ? 0 : GENERATOR);
        }
        return product;
    }
}
