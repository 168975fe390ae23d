package io.epona.perf.provider;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;

/** Delays one direction of a connection without limiting its rate, as a long cable does. One thread reads, and another writes. */
final class DelayLine {
    private static final int CAPACITY = 16 * 1024 * 1024;

    /** A ring, so that the line causes no garbage collection in the process that measures. */
    private final byte[] ring = new byte[CAPACITY];

    private final Semaphore free = new Semaphore(CAPACITY);
    private final BlockingQueue<Packet> inFlight = new LinkedBlockingQueue<>();
    private final long delayNs;

    /** @param length -1 at the end of the stream */
    private record Packet(int offset, int length, long dueNs) {}

    DelayLine(long delayNs) {
        this.delayNs = delayNs;
    }

    /** Reads to the end of the stream. */
    void fill(InputStream in, int chunkSize) throws IOException {
        try {
            int offset = 0;
            while (true) {
                int limit = Math.min(chunkSize, CAPACITY - offset);
                free.acquireUninterruptibly(limit);
                int length = in.read(ring, offset, limit);
                if (length < 0) {
                    return;
                }
                free.release(limit - length);
                inFlight.add(new Packet(offset, length, System.nanoTime() + delayNs));
                offset = (offset + length) % CAPACITY;
            }
        } finally {
            inFlight.add(new Packet(0, -1, 0));
        }
    }

    /** Writes all that {@link #fill} reads, when it is due. */
    void drain(OutputStream out, IntConsumer onForwarded) throws IOException, InterruptedException {
        try {
            for (Packet packet = inFlight.take(); packet.length() >= 0; packet = inFlight.take()) {
                while (packet.dueNs() - System.nanoTime() > 0) {
                    LockSupport.parkNanos(packet.dueNs() - System.nanoTime());
                }
                out.write(ring, packet.offset(), packet.length());
                onForwarded.accept(packet.length());
                free.release(packet.length());
            }
        } finally {
            // The reader must get to its closed socket.
            free.release(CAPACITY);
        }
    }
}
