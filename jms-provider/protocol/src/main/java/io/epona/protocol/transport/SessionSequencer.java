package io.epona.protocol.transport;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.PooledByteBufAllocator;
import io.epona.shaded.org.agrona.collections.IntHashSet;
import java.util.ArrayList;
import java.util.List;

/**
 * Decides which frames of a link may overtake a large frame that is being sent in fragments, or assembled. A session's
 * frames keep their order. A frame of the {@linkplain FrameSessions#CONNECTION whole connection} neither overtakes nor
 * is overtaken. Event loop only.
 */
final class SessionSequencer {
    /** The part of a frame that tells its session. */
    private static final int HEAD_LENGTH = 32;

    private final NioBuffer head = NioBuffer.growable(HEAD_LENGTH);
    private final Output output;

    /** The sessions that have a large frame under way. */
    private final IntHashSet busy = new IntHashSet();

    private List<Held> held = new ArrayList<>();
    private long heldBytes;
    private long heldLength;

    /** Whether a frame of the whole connection is held or under way. */
    private boolean isBarred;

    /** Takes ownership of the frames whose turn has come. */
    interface Output {
        /** Whether the buffer is for {@link #beginLarge}. */
        default boolean isLarge(ByteBuf frames) {
            return OutgoingFrameBuffer.isLargeFrame(frames);
        }

        void write(ByteBuf frames);

        /** {@link #onSent} is to be called after the last fragment. */
        void beginLarge(int session, ByteBuf frame);
    }

    private record Held(int session, ByteBuf frames) {}

    SessionSequencer(Output output) {
        this.output = output;
    }

    /** Takes ownership of a large frame, or of other frames of any sessions. */
    void addAll(ByteBuf frames, FrameSessions sessions) {
        int start = frames.readerIndex();
        int session = sessionAt(sessions, frames, start);
        for (int at = frameEnd(frames, start); at < frames.writerIndex(); at = frameEnd(frames, at)) {
            int next = sessionAt(sessions, frames, at);
            if (next != session) {
                add(session, copy(frames, start, at));
                start = at;
                session = next;
            }
        }
        add(session, frames.readerIndex(start));
    }

    private static int frameEnd(ByteBuf frames, int start) {
        return start + Protocol.LENGTH_PREFIX + frames.getIntLE(start);
    }

    private int sessionAt(FrameSessions sessions, ByteBuf frames, int start) {
        int length = Math.min(HEAD_LENGTH, frames.getIntLE(start));
        frames.getBytes(start + Protocol.LENGTH_PREFIX, head.byteArray(), 0, length);
        return sessions.sessionOf(head, 0, length);
    }

    private static ByteBuf copy(ByteBuf frames, int start, int end) {
        int room = SocketWriter.TAG_ROOM;
        return PooledByteBufAllocator.DEFAULT
                .directBuffer(room + end - start)
                .setIndex(room, room)
                .writeBytes(frames, start, end - start);
    }

    /** Takes ownership of a large frame, or of other frames that belong to one session. */
    void add(int session, ByteBuf frames) {
        if (mustWait(session)) {
            held.add(new Held(session, frames));
            heldBytes += SharedMessageBuffers.ownCapacity(frames);
            heldLength += StreamedFrame.remaining(frames);
            isBarred |= session == FrameSessions.CONNECTION;
        } else if (output.isLarge(frames)) {
            busy.add(session);
            isBarred |= session == FrameSessions.CONNECTION;
            output.beginLarge(session, frames);
        } else {
            output.write(frames);
        }
    }

    boolean mustWait(int session) {
        return switch (session) {
            case FrameSessions.UNORDERED -> false;
            case FrameSessions.CONNECTION -> !busy.isEmpty();
            default -> isBarred || busy.contains(session);
        };
    }

    /** The last fragment of a session's large frame has been written. */
    void onSent(int session) {
        busy.remove(session);
        for (Held next : takeHeld()) {
            add(next.session(), next.frames());
        }
    }

    /** Drops the frames that wait. */
    void clear() {
        busy.clear();
        takeHeld().forEach(next -> next.frames().release());
    }

    private List<Held> takeHeld() {
        List<Held> taken = held;
        held = new ArrayList<>();
        heldBytes = 0;
        heldLength = 0;
        isBarred = false;
        return taken;
    }

    /** Whether no large frame is under way, and so nothing waits. */
    boolean isIdle() {
        return busy.isEmpty();
    }

    /** Whether all sessions wait. */
    boolean isBarred() {
        return isBarred;
    }

    /** The length of the frames that wait. */
    long heldLength() {
        return heldLength;
    }

    /** The memory that they hold, without shared messages. */
    long heldBytes() {
        return heldBytes;
    }
}
