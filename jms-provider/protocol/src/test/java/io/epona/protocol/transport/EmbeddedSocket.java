package io.epona.protocol.transport;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.loop.LoopClock;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.epona.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** One end of a socket on the test's thread and a virtual clock. The test carries the bytes. */
final class EmbeddedSocket extends EmbeddedChannel {
    static final long BUFFER_LIMIT = 4 * 1024 * 1024;

    final List<End> ends = new ArrayList<>();
    /** Null on a client. */
    final SocketResourceBudgets budgets;

    private final boolean hasFragments;
    private boolean isBlocked;

    /** A link, and what it has received. */
    static final class End implements FrameListener {
        final FrameLink link;
        /** Each frame as its template, its first field and its length. */
        final List<String> frames = new ArrayList<>();

        String error;
        boolean isClosed;
        int progressCount;

        End(FrameLink link) {
            this.link = link;
        }

        /** Writes a frame whose block starts with these fields, and returns it as it is recorded. */
        String write(int template, int length, int... fields) {
            OutgoingFrameBuffer buffer = new OutgoingFrameBuffer();
            MutableDirectBuffer frame = buffer.begin(length);
            frame.setMemory(buffer.offset(), length, (byte) 0);
            frame.putShort(buffer.offset() + Short.BYTES, (short) template, ByteOrder.LITTLE_ENDIAN);
            for (int i = 0; i < fields.length; i++) {
                frame.putInt(buffer.offset() + Protocol.HEADER_LENGTH + i * Integer.BYTES, fields[i]);
            }
            String text = describe(frame, buffer.offset(), length);
            buffer.end(length);
            buffer.writeTo(link);
            return text;
        }

        private static String describe(DirectBuffer frame, int offset, int length) {
            return FrameSessions.template(frame, offset) + "/" + frame.getInt(offset + Protocol.HEADER_LENGTH) + "/"
                    + length;
        }

        @Override
        public void onFrame(DirectBuffer buffer, int offset, int length) {
            frames.add(describe(buffer, offset, length));
        }

        @Override
        public void onFramesEnd() {
            // Nothing is buffered until then.
        }

        @Override
        public void onMalformed(ErrorCode code, String reason) {
            error = code + " " + reason;
            link.close();
        }

        @Override
        public void onWritabilityChanged() {
            // The tests write regardless.
        }

        @Override
        public void onTransferProgress(int session) {
            progressCount++;
        }

        @Override
        public void onClosed() {
            isClosed = true;
        }
    }

    /** Consumer 10 belongs to session 1, consumer 20 to session 2. */
    EmbeddedSocket(boolean isClient, boolean hasFragments) throws Exception {
        super(false, false);
        this.hasFragments = hasFragments;
        register();
        freezeTime();
        budgets = isClient
                ? null
                : new SocketResourceBudgets(eventLoop(), 16, BUFFER_LIMIT, SocketResourceBudgets.STALL_TIMEOUT_MS);
        Transports.initialize(this, isClient, new Transports.Endpoint(eventLoop(), this::add, budgets));
        pipeline().fireChannelActive();
    }

    private FrameListener add(FrameLink link) {
        End end = new End(link);
        ends.add(end);
        link.setMaxFrameLength(Protocol.MAX_FRAME_LENGTH);
        if (hasFragments) {
            link.enableFragments(new FrameSessions(consumer -> consumer / 10));
        }
        return end;
    }

    End first() {
        return ends.get(0);
    }

    End openAnother() {
        first().link.openOnSameSocket(Protocol.MAX_LINKS, this::add);
        return ends.get(ends.size() - 1);
    }

    /** Whether the kernel takes no bytes. */
    void setBlocked(boolean isNowBlocked) {
        isBlocked = isNowBlocked;
        flush();
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer pending) throws Exception {
        if (!isBlocked) {
            super.doWrite(pending);
        }
    }

    void advanceMs(long ms) {
        advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        runPendingTasks();
    }

    long nowNs() {
        return LoopClock.nanoTime(eventLoop());
    }

    /** Takes all that has been written. */
    ByteBuf take() {
        runPendingTasks();
        ByteBuf all = Unpooled.buffer();
        for (ByteBuf next = readOutbound(); next != null; next = readOutbound()) {
            all.writeBytes(next);
            next.release();
        }
        return all;
    }

    /** Carries all that has been written to the peer, and returns its length. */
    int carryTo(EmbeddedSocket peer) {
        ByteBuf bytes = take();
        int length = bytes.readableBytes();
        if (length > 0 && peer.isOpen()) {
            peer.writeInbound(bytes);
        }
        return length;
    }

    /** Carries bytes in both directions until there are no more. */
    void settleWith(EmbeddedSocket peer) {
        int carried = 1;
        while (carried > 0) {
            carried = carryTo(peer) + peer.carryTo(this);
        }
    }
}
