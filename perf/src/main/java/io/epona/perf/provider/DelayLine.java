package io.epona.perf.provider;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Delays one direction of a connection without limiting its rate, as a long cable does. One thread reads, and another
 * writes.
 */
final class DelayLine {
    private static final int CAPACITY = 16 * 1024 * 1024;

    private static final int BLOCK_SIZE = 64 * 1024;

    /**
     * Blocks are reused, so that the line causes no garbage collection in the process that measures. They are allocated
     * on demand, so that a short connection is cheap.
     */
    private final Queue<byte[]> drained = new ConcurrentLinkedQueue<>();

    private final Semaphore free = new Semaphore(CAPACITY);
    private final BlockingQueue<Packet> inFlight = new LinkedBlockingQueue<>();
    private final LongSupplier delayNs;

    /** @param length -1 at the end of the stream */
    private record Packet(byte[] block, int offset, int length, long dueNs) {}

    DelayLine(LongSupplier delayNs) {
        this.delayNs = delayNs;
    }

    /** Reads to the end of the stream. */
    void fill(InputStream in) throws IOException {
        try {
            while (true) {
                free.acquireUninterruptibly(BLOCK_SIZE);
                byte[] block = drained.isEmpty() ? new byte[BLOCK_SIZE] : drained.remove();
                for (int offset = 0; offset < BLOCK_SIZE; ) {
                    int length = in.read(block, offset, BLOCK_SIZE - offset);
                    if (length < 0) {
                        return;
                    }
                    inFlight.add(new Packet(block, offset, length, System.nanoTime() + delayNs.getAsLong()));
                    offset += length;
                }
            }
        } finally {
            inFlight.add(new Packet(null, 0, -1, 0));
        }
    }

    /** Writes all that {@link #fill} reads, when it is due. */
    void drain(OutputStream out, IntConsumer onForwarded) throws IOException, InterruptedException {
        try {
            for (Packet packet = inFlight.take(); packet.length() >= 0; packet = inFlight.take()) {
                while (packet.dueNs() - System.nanoTime() > 0) {
                    LockSupport.parkNanos(packet.dueNs() - System.nanoTime());
                }
                out.write(packet.block(), packet.offset(), packet.length());
                onForwarded.accept(packet.length());
                if (packet.offset() + packet.length() == BLOCK_SIZE) {
                    drained.add(packet.block());
                    free.release(BLOCK_SIZE);
                }
            }
        } finally {
            // The reader must get to its closed socket.
            free.release(CAPACITY);
        }
    }
}
