package io.epona.broker;

import io.epona.broker.core.inbound.ClientSocketHandler;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.buffer.NioBuffer;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import org.agrona.MutableDirectBuffer;

/** A socket between a scripted client and the core. Frames arrive when the simulation says so, or never. */
final class SimulatedSocket implements ClientSocket {
    private static final int USUAL_MAX_UNREAD = 20;

    private final SimulatedCore broker;
    private final int maxUnread;
    private final NioBuffer buffer = NioBuffer.growable(1024);
    private final Queue<byte[]> toBroker = new ArrayDeque<>();
    private final Queue<Sent> toClient = new ArrayDeque<>();
    private ClientSocketHandler handler;
    private boolean isClosed;
    private long receivedCount;

    SimulatedSocket(SimulatedCore broker) {
        this(broker, USUAL_MAX_UNREAD);
    }

    /** @param maxUnread the number of unread frames at which the broker stops sending to the client */
    SimulatedSocket(SimulatedCore broker, int maxUnread) {
        this.broker = broker;
        this.maxUnread = maxUnread;
    }

    private record Sent(byte[] bytes, long sentMs) {}

    /** The client's end. */
    WireClient client() {
        OutputStream out = new OutputStream() {
            @Override
            public void write(int each) {
                throw new UnsupportedOperationException("frames are written whole");
            }

            @Override
            public void write(byte[] frame) {
                toBroker.add(frame);
            }
        };
        return new WireClient(this::breakOff, out, new Unread());
    }

    /** Reads the client's first unread frame, byte by byte. */
    private final class Unread extends InputStream {
        private int offset;

        @Override
        public int read() {
            byte[] first = toClient.element().bytes();
            int next = first[offset++] & 0xFF;
            if (offset == first.length) {
                toClient.remove();
                offset = 0;
            }
            return next;
        }
    }

    /** Connects the client to the broker. */
    void connect() {
        handler = broker.core().accept(this);
    }

    /** Passes the client's next frame, if any, to the broker. */
    boolean carry() {
        byte[] frame = toBroker.poll();
        if (frame == null || isClosed) {
            return false;
        }
        receivedCount++;
        NioBuffer content = new NioBuffer();
        content.wrap(Arrays.copyOfRange(frame, Integer.BYTES, frame.length));
        handler.onFrame(content, 0, frame.length - Integer.BYTES);
        return true;
    }

    /** Send time of the client's next unread frame, or -1 if there is none. */
    long nextSentMs() {
        return toClient.isEmpty() ? -1 : toClient.element().sentMs();
    }

    /** The client has read something. */
    void onRead() {
        if (toClient.size() == maxUnread - 1) {
            handler.onWritable();
        }
    }

    /** Breaks the connection: the broker notices, and frames in transit are lost. */
    void breakOff() {
        if (!isClosed) {
            isClosed = true;
            handler.onClosed();
        }
        toBroker.clear();
        toClient.clear();
    }

    /** Closed by the broker. The client can still read what was sent before. */
    @Override
    public void close() {
        isClosed = true;
        broker.schedule(0, handler::onClosed);
    }

    @Override
    public MutableDirectBuffer begin(int maxLength) {
        buffer.checkLimit(maxLength);
        return buffer;
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public void end(int length) {
        byte[] frame = new byte[Integer.BYTES + length];
        ByteBuffer.wrap(frame).order(ByteOrder.LITTLE_ENDIAN).putInt(length);
        buffer.getBytes(0, frame, Integer.BYTES, length);
        toClient.add(new Sent(frame, broker.nowMs()));
    }

    @Override
    public boolean isWritable() {
        return toClient.size() < maxUnread;
    }

    @Override
    public void onHandshakeComplete(int maxFrameLength) {
        // Frames of any length are accepted.
    }

    @Override
    public long lastReadNs() {
        return receivedCount;
    }

    @Override
    public String remoteAddress() {
        return "simulated";
    }
}
