package io.epona.jms.branch;

import io.epona.jms.receive.RefusedDelivery;
import io.epona.jms.send.Chunks;
import io.epona.jms.send.Sends;
import io.epona.jms.session.Bytes;
import io.epona.jms.session.LinkPhase;
import io.epona.jms.session.SessionContext;
import io.epona.protocol.BranchXid;
import io.epona.protocol.UriOption;

/**
 * The XA work of a session that is not yet prepared: the current part and the ended ones, with their sends. It is kept so that it
 * can be replayed after a reconnect. Guarded by the session lock.
 */
public final class BranchWorkLog {
    private final SessionContext context;
    private final Sends sends;
    private final EndedParts ended;
    private final BranchReplay replay;
    /** Up to how many bytes the messages of a branch are kept. */
    private final long replayLimit;

    private final Chunks chunks = new Chunks();
    private BranchPart current;

    BranchWorkLog(SessionContext context, Sends sends, EndedParts ended) {
        this.context = context;
        this.sends = sends;
        this.ended = ended;
        this.replay = new BranchReplay(context, sends);
        this.replayLimit = context.uri().option(UriOption.TRANSACTION_REPLAY_BYTES);
    }

    /** Null while the session is not associated with a branch. */
    BranchPart current() {
        return current;
    }

    void setCurrent(BranchPart part) {
        current = part;
    }

    /** Whether what the session does belongs to a branch. Lock held. */
    public boolean isActive() {
        assert context.monitor().isHeld();
        return current != null && current.startRequest().isAnswered();
    }

    /** Whether one more message, be it of a branch or not, can wait for a link. Lock held. */
    public boolean canKeep(Bytes message, boolean isTransacted) {
        return isActive() ? current.canKeep(message.length(), replayLimit) : sends.canKeep(message, isTransacted);
    }

    /**
     * Sends a message as part of the branch, and keeps it unless there are too many of them. Lock held; there is room for it,
     * with the broker or here.
     */
    public void send(Bytes message) {
        assert context.monitor().isHeld();
        boolean isKept = current.canKeep(message.length(), replayLimit);
        current.countSend(message.length());
        if (isKept) {
            current.sends().add(chunks.copyOf(message));
        } else {
            current.sends().forEach(chunks::giveBack);
            current.sends().clear();
        }
        if (context.phase().isLinked()) {
            sends.writeTransacted(message, current.sendCount());
        } else if (context.phase().is(LinkPhase.Phase.REPLAYING)) {
            replay.addLastSend(current);
        }
    }

    /** Schedules the end of a part behind the replay that is in progress. */
    void addEndToReplay(BranchPart part) {
        replay.addEnd(part);
    }

    void drop(BranchXid xid) {
        ended.drop(xid, chunks);
    }

    // What the session's opening on a link asks and says; lock held

    /**
     * The broker gave a delivery, which the application has seen, to others.
     *
     * @return whether it belonged to a branch
     */
    public boolean onRefused(RefusedDelivery delivery) {
        for (BranchPart part : ended) {
            if (part.consumed(delivery)) {
                part.doom();
                return true;
            }
        }
        boolean isOfCurrent = current != null && !delivery.wasAcknowledged();
        if (isOfCurrent) {
            current.doom();
        }
        return isOfCurrent;
    }

    public void onLost() {
        ended.onLinkLost();
    }

    public void prepareReplay() {
        replay.clear();
        ended.forEach(replay::add);
        if (current != null) {
            replay.add(current);
        }
    }

    /** Sends again as much as the credit allows; returns whether that was all. */
    public boolean replay() {
        return replay.proceed();
    }
}
