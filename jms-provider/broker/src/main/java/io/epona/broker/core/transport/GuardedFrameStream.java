package io.epona.broker.core.transport;

import io.epona.protocol.transport.FrameStream;
import org.agrona.DirectBuffer;

/** Runs the core's part of receiving a streamed frame, in which an error is fatal as in any other step. */
record GuardedFrameStream(FrameStream stream, BrokerTransport transport) implements FrameStream {
    @Override
    public void write(DirectBuffer buffer, int offset, int length) {
        transport.guard(() -> stream.write(buffer, offset, length));
        transport.requestCycle();
    }

    @Override
    public boolean isBusy() {
        return transport.isRunning() && stream.isBusy();
    }

    @Override
    public void close() {
        transport.guard(stream::close);
        transport.requestCycle();
    }
}
