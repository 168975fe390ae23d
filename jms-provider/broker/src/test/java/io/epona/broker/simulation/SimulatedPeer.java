package io.epona.broker.simulation;

import io.epona.broker.inbound.ClientSocketHandler;
import io.epona.broker.runtime.ClientSocket;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.agrona.MutableDirectBuffer;

/** A socket to the core. Frames arrive when the simulation says so, or never. */
final class SimulatedPeer implements ClientSocket {
    private final SimulatedLoop loop;
    private final NioBuffer outgoing = NioBuffer.growable(1024);
    private final Queue<byte[]> toBroker = new ArrayDeque<>();
    private final FrameSink client;
    private ClientSocketHandler handler;
    private boolean isClosed;

    /** Receives each frame as the broker writes it. */
    interface FrameSink {
        void onFrame(SimulatedPeer socket, byte[] frame);
    }

    SimulatedPeer(SimulatedLoop loop, FrameSink client) {
        this.loop = loop;
        this.client = client;
    }

    void bind(ClientSocketHandler newHandler) {
        handler = newHandler;
    }

    void write(byte[] frame) {
        toBroker.add(frame);
    }

    /**
     * Passes the next frame to the broker, then overwrites it as a socket buffer would. Returns whether there was one.
     */
    boolean carry() {
        byte[] frame = isClosed ? null : toBroker.poll();
        if (frame == null) {
            return false;
        }
        NioBuffer content = new NioBuffer();
        content.wrap(frame);
        handler.onFrame(content, 0, frame.length);
        Arrays.fill(frame, (byte) -1);
        loop.requestCycle();
        return true;
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Breaks the connection: the broker notices, and frames in transit are lost. */
    void breakOff() {
        if (!isClosed) {
            isClosed = true;
            handler.onClosed();
            loop.requestCycle();
        }
    }

    @Override
    public void close() {
        isClosed = true;
        loop.schedule(0, handler::onClosed);
    }

    @Override
    public MutableDirectBuffer begin(int maxLength) {
        outgoing.checkLimit(maxLength);
        return outgoing;
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public void end(int length) {
        if (length > Protocol.MAX_FRAME_LENGTH) {
            throw new AssertionError("frame is too long: length=" + length);
        }
        byte[] frame = new byte[length];
        outgoing.getBytes(0, frame);
        if (!isClosed) {
            client.onFrame(this, frame);
        }
    }

    @Override
    public boolean isWritable() {
        return true;
    }

    @Override
    public void onHandshakeComplete() {
        // Frames of any length are accepted.
    }

    /** Simulated clients never time out. */
    @Override
    public long lastReadNs() {
        return loop.nowNs();
    }

    @Override
    public String remoteAddress() {
        return "simulated";
    }
}
