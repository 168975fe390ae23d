package io.epona.jms.xa;

import io.epona.jms.receive.AckRange;
import io.epona.jms.receive.DeliveryLostInOutage;
import io.epona.jms.send.LocalTransactionState;
import io.epona.jms.send.ResendBufferArena;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.BrokerWaits;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkAction;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The XA work of a session that is not yet prepared: the current part and the ended ones, with their sends. It is kept
 * so that it can be replayed after a reconnect. Guarded by the session lock.
 */
public final class UnpreparedXaWork {
    private final SessionLink link;
    private final SessionLock lock;
    private final SendFlowControlWindow sends;
    private final EndedXaBranchParts ended;
    private final UndoneXaBranchParts undone = new UndoneXaBranchParts();
    private final XaBranchResender resender;
    /** The most message bytes per part that are kept for replay. */
    private final long replayLimit;

    private final ResendBufferArena arena = new ResendBufferArena();
    private SessionXaBranchPart current;

    UnpreparedXaWork(
            int sessionNumber,
            EponaUri uri,
            FrameWriter writer,
            SessionLink link,
            SendFlowControlWindow sends,
            EndedXaBranchParts ended) {
        this.link = link;
        this.lock = link.lock();
        this.sends = sends;
        this.ended = ended;
        this.resender = new XaBranchResender(sessionNumber, writer, sends);
        this.replayLimit = uri.option(UriOption.TRANSACTION_REPLAY_BYTES);
    }

    /** Null while the session is not associated with a branch. */
    SessionXaBranchPart current() {
        return current;
    }

    /** @param part null when the current one ends */
    void setCurrent(SessionXaBranchPart part) {
        SessionXaBranchPart changed = part == null ? current : part;
        if (changed != null) {
            changed.bindToCurrentThread(lock);
        }
        current = part;
    }

    /**
     * Returns how much of its acknowledgement timeout each branch has used that has consumed in an ended part. The
     * first such part has the timer, and the latest part has the thread.
     */
    Map<BranchXid, Long> sampleAgesMs() {
        Map<BranchXid, BrokerWaits> waits = new HashMap<>();
        ended.forEach(part -> waits.put(part.xid(), part.waits()));
        if (current != null) {
            waits.put(current.xid(), current.waits());
        }
        Map<BranchXid, Long> agesMs = new LinkedHashMap<>();
        for (SessionXaBranchPart part : ended) {
            if (!part.ranges().isEmpty() && !agesMs.containsKey(part.xid())) {
                part.ackTimer().sample(lock.nowNs(), waits.get(part.xid()), false);
                agesMs.put(part.xid(), part.ackTimer().elapsedMs());
            }
        }
        return agesMs;
    }

    /** Whether the session is associated with a branch. Lock held. */
    public boolean isActive() {
        assert lock.isHeld();
        return current != null && current.isStarted();
    }

    /** Whether one more message, in a branch or not, can be buffered while disconnected. Lock held. */
    public boolean canKeep(EncodedMessageSlice message, boolean isTransacted) {
        return isActive() ? current.canKeep(message.length(), replayLimit) : sends.canKeep(message, isTransacted);
    }

    /**
     * Sends a message in the branch, and keeps it for replay unless the limit is exceeded. Lock held; the caller has
     * checked that there is credit or buffer space.
     */
    public void send(EncodedMessageSlice message) {
        assert lock.isHeld();
        boolean isKept = current.canKeep(message.length(), replayLimit);
        current.countSends(1, message.length());
        if (isKept) {
            current.sends().add(arena.copyOf(message));
        } else {
            current.sends().forEach(arena::release);
            current.sends().clear();
        }
        if (link.allows(LinkCall.ORDERED_FRAME)) {
            sends.writeTransacted(message, current.sendCount());
        } else if (link.action(LinkCall.ORDERED_FRAME) == LinkAction.APPEND) {
            resender.addLastSend(current);
        }
    }

    /** Adds sends that have been written as those of a local transaction. */
    void adopt(LocalTransactionState.Sends adopted) {
        current.countSends(adopted.count(), adopted.length());
        adopted.messages().forEach(message -> current.sends().add(arena.copyOf(message)));
    }

    /** Schedules the end of a part behind the replay that is in progress. */
    void addEndToReplay(SessionXaBranchPart part) {
        resender.addEnd(part);
    }

    void drop(BranchXid xid) {
        ended.drop(xid, arena, SessionXaBranchPart::forgetDeliveries);
    }

    /** Like {@link #drop}, but the deliveries stay among the {@link #undone} parts. */
    void undo(BranchXid xid, boolean isUncounted) {
        ended.drop(xid, arena, part -> {
            if (!part.ranges().isEmpty()) {
                part.setUncounted(part.isUncounted() || isUncounted);
                undone.add(part);
            }
        });
    }

    UndoneXaBranchParts undone() {
        return undone;
    }

    // Called while the session is reopened on a new link; lock held

    /** The deliveries of the branches that are being rolled back. */
    public Stream<AckRange> undoneRanges() {
        return undone.all().flatMap(part -> part.ranges().stream());
    }

    /**
     * Called when a message that the application has received went to another consumer.
     *
     * @return whether the delivery belonged to a branch
     */
    public boolean onRefused(DeliveryLostInOutage delivery) {
        for (SessionXaBranchPart part : ended) {
            if (part.consumed(delivery)) {
                part.markRollbackOnly();
                return true;
            }
        }
        boolean isOfCurrent = current != null && !delivery.wasAcknowledged();
        if (isOfCurrent) {
            current.markRollbackOnly();
        }
        return isOfCurrent || undone.all().anyMatch(part -> part.consumed(delivery));
    }

    public void onLost() {
        ended.onLinkLost();
        ended.forEach(SessionXaBranchPart::dropAckTimer);
    }

    public void prepareReplay() {
        resender.clear();
        undone.all().forEach(resender::addEnd);
        ended.forEach(resender::add);
        if (current != null) {
            resender.add(current);
        }
    }

    /** Resends as much as the credit allows; returns whether the replay is complete. */
    public boolean replay() {
        return resender.proceed();
    }

    /** Whether the sends of all parts are kept. */
    public boolean canReplay() {
        for (SessionXaBranchPart part : ended) {
            if (!part.canKeep(0, replayLimit)) {
                return false;
            }
        }
        return current == null || current.canKeep(0, replayLimit);
    }
}
