package io.epona.perf.load;

import java.nio.ByteBuffer;

/**
 * The header at the start of every benchmark message body: measurement, producer, destination index, sequence, body
 * size and intended send time. One thread reuses an instance for many messages.
 */
final class MessageHeader {
    static final int LENGTH = 36;

    private final byte[] bytes = new byte[LENGTH];
    private final ByteBuffer buffer = ByteBuffer.wrap(bytes);

    /**
     * Reads the stamp of a received message.
     *
     * @return false if the message has no stamp with a valid checksum, for example because the harness did not send it
     */
    boolean read(byte[] body, int length) {
        if (length < LENGTH) {
            return false;
        }
        System.arraycopy(body, 0, bytes, 0, LENGTH);
        return buffer.getInt(32) == checksum(buffer);
    }

    /** Writes a stamp at the start of a body. */
    static void write(ByteBuffer body, int measurement, int producer, int destination, long sequence, long intendedNs) {
        body.putInt(0, measurement)
                .putInt(4, producer)
                .putInt(8, destination)
                .putInt(12, body.limit())
                .putLong(16, sequence)
                .putLong(24, intendedNs);
        body.putInt(32, checksum(body));
    }

    int measurement() {
        return buffer.getInt(0);
    }

    int producer() {
        return buffer.getInt(4);
    }

    int length() {
        return buffer.getInt(12);
    }

    long sequence() {
        return buffer.getLong(16);
    }

    long intendedNs() {
        return buffer.getLong(24);
    }

    /** Covers all other fields of the stamp. */
    private static int checksum(ByteBuffer stamp) {
        long sum = ((stamp.getLong(0) * 31 + stamp.getLong(8)) * 31 + stamp.getLong(16)) * 31 + stamp.getLong(24);
        return Long.hashCode(sum) ^ 0x45504f4e;
    }
}
