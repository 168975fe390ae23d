package io.epona.broker.core.transport;

import io.epona.protocol.transport.FrameTail;
import org.agrona.MutableDirectBuffer;

/** Runs the core's part of sending a streamed frame, in which an error is fatal as in any other step. */
final class GuardedFrameTail implements FrameTail {
    private final FrameTail tail;
    private final BrokerTransport transport;
    private int remaining;
    private int fetched;

    GuardedFrameTail(FrameTail tail, BrokerTransport transport) {
        this.tail = tail;
        this.transport = transport;
        this.remaining = tail.remaining();
    }

    @Override
    public int remaining() {
        return remaining;
    }

    @Override
    public int fetch(int maxLength) {
        fetched = Math.min(maxLength, remaining);
        transport.guard(() -> fetched = tail.fetch(maxLength));
        return fetched;
    }

    @Override
    public void park(Runnable resume) {
        transport.guard(() -> tail.park(resume));
    }

    @Override
    public void read(MutableDirectBuffer target, int offset, int length) {
        remaining -= length;
        transport.guard(() -> tail.read(target, offset, length));
        if (!transport.isRunning()) {
            // The pooled buffer may hold another client's data. The receiver finds the wrong checksum.
            target.setMemory(offset, length, (byte) 0);
        }
    }

    @Override
    public void close() {
        transport.guard(tail::close);
        // Compaction may have waited for it.
        transport.requestCycle();
    }
}
