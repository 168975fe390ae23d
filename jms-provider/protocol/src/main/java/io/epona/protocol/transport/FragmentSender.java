package io.epona.protocol.transport;

import io.epona.protocol.Protocol;
import io.epona.protocol.loop.LoopClock;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends the large frames of a socket in fragments, in turn and within the {@link FragmentWindow}. Other frames pass
 * between the fragments if their link's {@link SessionSequencer} lets them. Event loop only.
 */
final class FragmentSender {
    /** Fragments are flushed in batches of this length, and pause while the kernel has not taken as much. */
    private static final int BATCH_LENGTH = 128 * 1024;

    private static final int BUSY_LENGTH = 1024 * 1024;

    private final Channel channel;
    private final SocketWriter writer;

    /** Whether the peer has to reserve memory before a frame's content is sent. */
    private final boolean needsGrants;

    private final FragmentWindow window = new FragmentWindow();
    private final LargeFrameQuota open = new LargeFrameQuota(FragmentFrames.OPEN_LENGTH);

    /** The links with unsent or unacknowledged fragments. */
    private final Map<Link, Outbox> outboxes = new LinkedHashMap<>();

    /** The frames that wait for others to finish. */
    private final ArrayDeque<Transfer> unopened = new ArrayDeque<>();

    /** The frames whose content may be sent, in the order of their turns. */
    private final ArrayDeque<Transfer> ready = new ArrayDeque<>();

    private long acknowledgedCount;
    private boolean isSendScheduled;

    /** A link whose frames are sent. */
    interface Link {
        /** Identifies the link within its socket. */
        int number();

        /** Null unless fragments are enabled. */
        FrameSessions sessions();

        /** Whether all of its frames have to go through the sender. */
        void setInterleaving(boolean isInterleaving);

        void onTransferProgress(int session);

        void onWritabilityChanged();

        /** The peer has received all large frames. */
        void onFragmentsAcknowledged();
    }

    private enum State {
        UNOPENED,
        ANNOUNCED,
        READY,
        /** The next fragment is being read from the disk. */
        LOADING
    }

    private record SentFragment(int session, int length, long sentNs) {}

    private static final class Transfer {
        private final Outbox outbox;
        private final int session;
        private final ByteBuf frame;
        private final int length;
        private State state = State.UNOPENED;

        Transfer(Outbox outbox, int session, ByteBuf frame) {
            this.outbox = outbox;
            this.session = session;
            this.frame = frame.skipBytes(Protocol.LENGTH_PREFIX);
            this.length = StreamedFrame.remaining(frame);
        }
    }

    private final class Outbox implements SessionSequencer.Output {
        private final Link link;
        private final SessionSequencer sequencer = new SessionSequencer(this);
        private final Map<Integer, Transfer> transfers = new LinkedHashMap<>();
        private final ArrayDeque<SentFragment> unacknowledged = new ArrayDeque<>();

        Outbox(Link link) {
            this.link = link;
        }

        @Override
        public void write(ByteBuf frames) {
            writer.append(link.number(), frames, null);
        }

        @Override
        public void beginLarge(int session, ByteBuf frame) {
            Transfer transfer = new Transfer(this, session, frame);
            transfers.put(session, transfer);
            unopened.add(transfer);
            link.setInterleaving(true);
            scheduleSend();
        }
    }

    FragmentSender(Channel channel, SocketWriter writer, boolean needsGrants) {
        this.channel = channel;
        this.writer = writer;
        this.needsGrants = needsGrants;
    }

    /**
     * Takes ownership of a large frame, or of frames that follow one.
     *
     * @return the memory that now waits behind the link's large frames
     */
    long write(Link link, ByteBuf frames) {
        SessionSequencer sequencer = outboxes.computeIfAbsent(link, Outbox::new).sequencer;
        sequencer.addAll(frames, link.sessions());
        writer.flushSoon();
        return sequencer.heldBytes();
    }

    /** See {@link FrameLink#isSessionBusy}. */
    boolean isBusy(Link link, int session) {
        Outbox outbox = outboxes.get(link);
        if (outbox == null || !outbox.sequencer.mustWait(session)) {
            return false;
        }
        Transfer own = outbox.transfers.get(session);
        return own == null || StreamedFrame.remaining(own.frame) + outbox.sequencer.heldLength() >= BUSY_LENGTH;
    }

    /** Returns false if the session has no frame that waits for a grant. */
    boolean onGranted(Link link, int session) {
        Outbox outbox = outboxes.get(link);
        Transfer transfer = outbox == null ? null : outbox.transfers.get(session);
        if (transfer == null || transfer.state != State.ANNOUNCED) {
            return false;
        }
        makeReady(transfer);
        scheduleSend();
        return true;
    }

    /** Returns false if fewer fragments were sent. */
    boolean onAcknowledged(Link link, long count) {
        Outbox outbox = outboxes.get(link);
        if (outbox == null || count > outbox.unacknowledged.size()) {
            return false;
        }
        long nowNs = LoopClock.nanoTime(channel.eventLoop());
        for (int i = 0; i < count; i++) {
            SentFragment fragment = outbox.unacknowledged.remove();
            window.onAcknowledged(fragment.length(), nowNs - fragment.sentNs());
            link.onTransferProgress(outbox.sequencer.isBarred() ? FrameSessions.CONNECTION : fragment.session());
        }
        acknowledgedCount += count;
        if (outbox.unacknowledged.isEmpty() && outbox.sequencer.isIdle()) {
            remove(link);
            link.onFragmentsAcknowledged();
        }
        scheduleSend();
        return true;
    }

    private void scheduleSend() {
        if (!isSendScheduled && !outboxes.isEmpty()) {
            isSendScheduled = true;
            channel.eventLoop().execute(this::send);
        }
    }

    private void send() {
        isSendScheduled = false;
        window.adjust();
        for (int left = unopened.size(); left > 0; left--) {
            tryOpen(unopened.remove());
        }
        // Stopping early is safe: the acknowledgements of the fragments in flight call this method again.
        while (!ready.isEmpty() && window.hasRoom() && (window.inFlight() < BATCH_LENGTH || hasShortQueue())) {
            sendFragment(ready.remove());
            if (writer.queue().pendingBytes() >= BATCH_LENGTH) {
                writer.flush();
            }
        }
        writer.flush();
    }

    private boolean hasShortQueue() {
        return writer.queue().isWritable() && writer.queue().pendingBytes() < BATCH_LENGTH;
    }

    private void tryOpen(Transfer transfer) {
        if (!open.admits(transfer.length)) {
            unopened.add(transfer);
            return;
        }
        open.acquire(transfer, transfer.length);
        if (needsGrants) {
            transfer.state = State.ANNOUNCED;
            transfer.outbox.write(FragmentFrames.fragmentHead(channel.alloc(), transfer.session, transfer.length, 0));
        } else {
            makeReady(transfer);
        }
    }

    private void makeReady(Transfer transfer) {
        transfer.state = State.READY;
        ready.add(transfer);
    }

    private void sendFragment(Transfer transfer) {
        Outbox outbox = transfer.outbox;
        ByteBuf content = StreamedFrame.take(transfer.frame, window.fragmentLength());
        if (content == null) {
            transfer.state = State.LOADING;
            ((StreamedFrame) transfer.frame).park(() -> {
                makeReady(transfer);
                scheduleSend();
            });
            return;
        }
        int length = content.readableBytes();
        writer.append(
                outbox.link.number(),
                FragmentFrames.fragmentHead(channel.alloc(), transfer.session, transfer.length, length),
                content);
        outbox.unacknowledged.add(new SentFragment(transfer.session, length, LoopClock.nanoTime(channel.eventLoop())));
        window.onSent(length);
        if (StreamedFrame.remaining(transfer.frame) > 0) {
            ready.add(transfer);
        } else {
            outbox.transfers.remove(transfer.session);
            release(transfer);
            outbox.sequencer.onSent(transfer.session);
            outbox.link.setInterleaving(!outbox.sequencer.isIdle());
            outbox.link.onWritabilityChanged();
            scheduleSend();
        }
    }

    private void release(Transfer transfer) {
        if (transfer.state != State.UNOPENED) {
            open.release(transfer, transfer.length);
        }
        transfer.frame.release();
    }

    /** Drops all that a link has not sent yet. */
    void remove(Link link) {
        Outbox outbox = outboxes.remove(link);
        if (outbox == null) {
            return;
        }
        unopened.removeIf(transfer -> transfer.outbox == outbox);
        ready.removeIf(transfer -> transfer.outbox == outbox);
        outbox.transfers.values().forEach(this::release);
        outbox.sequencer.clear();
        outbox.unacknowledged.forEach(fragment -> window.forget(fragment.length()));
        link.setInterleaving(false);
        if (outboxes.isEmpty()) {
            window.onIdle();
        }
        scheduleSend();
    }

    /** Drops all that has not been sent yet. */
    void clear() {
        List.copyOf(outboxes.keySet()).forEach(this::remove);
    }

    /** Whether a link has unsent or unacknowledged fragments. */
    boolean isSending(Link link) {
        return outboxes.containsKey(link);
    }

    /** Whether all large frames have been sent and acknowledged. */
    boolean isIdle() {
        return outboxes.isEmpty();
    }

    /** Whether a frame waits for the disk, and none for the peer. */
    boolean awaitsDisk() {
        return window.inFlight() == 0
                && outboxes.values().stream()
                        .flatMap(outbox -> outbox.transfers.values().stream())
                        .anyMatch(transfer -> transfer.state == State.LOADING);
    }

    long acknowledgedCount() {
        return acknowledgedCount;
    }

    /** The capacity of the buffers that wait here. */
    long heldBytes() {
        long sum = 0;
        for (Outbox outbox : outboxes.values()) {
            sum += outbox.sequencer.heldBytes();
            for (Transfer transfer : outbox.transfers.values()) {
                sum += SharedMessageBuffers.ownCapacity(transfer.frame);
            }
        }
        return sum;
    }
}
