package io.epona.protocol.transport;

import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Completes the streamed frames that a link cannot send in fragments, as their tails arrive from the disk. Meanwhile,
 * all frames of the link go through it, and the {@link SessionSequencer} decides which of them wait. Event loop only.
 */
public final class FrameAssembler {
    private final FrameLink link;
    private final FrameSessions sessions;
    private final OutboundFrameMemoryBudget budget;
    private final Runnable onCompleted;
    private final Outbox outbox = new Outbox();
    private final SessionSequencer sequencer = new SessionSequencer(outbox);
    private final Map<Integer, Assembly> assemblies = new LinkedHashMap<>();
    private final ArrayDeque<Assembly> unbegun = new ArrayDeque<>();

    private record Assembly(int session, StreamedFrame source, ByteBuf whole) {}

    /** @param onCompleted runs whenever frames that had to wait have been written */
    public FrameAssembler(
            FrameLink link, FrameSessions sessions, OutboundFrameMemoryBudget budget, Runnable onCompleted) {
        this.link = link;
        this.sessions = sessions;
        this.budget = budget;
        this.onCompleted = onCompleted;
        budget.add(outbox);
    }

    /** Adds a frame to a buffer that will be passed to {@link #write}, and charges the memory that it will need. */
    public void add(OutgoingFrameBuffer frames, DirectBuffer head, FrameTail tail) {
        budget.charge(tail.remaining());
        frames.addStreamed(head, tail);
    }

    /** Takes all frames of a buffer. */
    public void write(OutgoingFrameBuffer frames) {
        for (ByteBuf chunk = frames.takeChunk(); chunk != null; chunk = frames.takeChunk()) {
            sequencer.addAll(chunk, sessions);
        }
        beginAll();
    }

    /** Whether a frame of this session would have to wait. */
    public boolean isBusy(int session) {
        return sequencer.mustWait(session);
    }

    /** Whether all frames have been written to the link. */
    public boolean isIdle() {
        return sequencer.isIdle();
    }

    /** Drops the frames that wait. */
    public void close() {
        budget.remove(outbox);
        sequencer.clear();
        for (Assembly assembly : assemblies.values()) {
            assembly.source().release();
            assembly.whole().release();
        }
        assemblies.clear();
        unbegun.clear();
    }

    /** Not done from within the sequencer, which cannot be told of a sent frame while it releases others. */
    private void beginAll() {
        while (!unbegun.isEmpty()) {
            fill(unbegun.remove());
        }
    }

    private void fill(Assembly assembly) {
        while (assembly.whole().isWritable()) {
            ByteBuf part = StreamedFrame.take(assembly.source(), Protocol.LARGE_FRAME_LENGTH);
            if (part == null) {
                assembly.source().park(() -> resume(assembly));
                return;
            }
            assembly.whole().writeBytes(part);
            part.release();
        }
        assemblies.remove(assembly.session());
        assembly.source().release();
        link.write(assembly.whole());
        sequencer.onSent(assembly.session());
    }

    private void resume(Assembly assembly) {
        fill(assembly);
        beginAll();
        if (assemblies.get(assembly.session()) != assembly) {
            onCompleted.run();
        }
    }

    private final class Outbox implements SessionSequencer.Output, OutboundFrameMemoryBudget.Backlog {
        private long progress;

        @Override
        public boolean isLarge(ByteBuf frames) {
            return frames instanceof StreamedFrame
                    && !(link.hasFragments() && OutgoingFrameBuffer.isLargeFrame(frames));
        }

        @Override
        public void write(ByteBuf frames) {
            link.write(frames);
        }

        @Override
        public void beginLarge(int session, ByteBuf frame) {
            int room = SocketWriter.TAG_ROOM;
            ByteBuf whole = frame.alloc()
                    .directBuffer(room + StreamedFrame.remaining(frame))
                    .setIndex(room, room);
            Assembly assembly = new Assembly(session, (StreamedFrame) frame, whole);
            assemblies.put(session, assembly);
            unbegun.add(assembly);
        }

        @Override
        public long heldBytes() {
            return Math.max(sequencer.heldBytes(), sequencer.heldLength())
                    + assemblies.values().stream()
                            .mapToLong(each -> each.whole().capacity())
                            .sum();
        }

        /** The frames wait for the disk, so the peer has never stalled. */
        @Override
        public long sentProgress() {
            return ++progress;
        }

        @Override
        public void evict(String reason) {
            link.drop();
        }
    }
}
