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
 * The XA work of a session that is not yet prepared: the current part and the ended ones, with their sends. It is kept
 * so that it can be replayed after a reconnect. Guarded by the session lock.
 */
public final class BranchWorkLog {
    private final SessionContext context;
    private final Sends sends;
    private final EndedParts ended;
    private final BranchReplay replay;
    /** The most message bytes per part that are kept for replay. */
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

    /** Whether the session is associated with a branch. Lock held. */
    public boolean isActive() {
        assert context.monitor().isHeld();
        return current != null && current.startRequest().isAnswered();
    }

    /** Whether one more message, in a branch or not, can be buffered while disconnected. Lock held. */
    public boolean canKeep(Bytes message, boolean isTransacted) {
        return isActive() ? current.canKeep(message.length(), replayLimit) : sends.canKeep(message, isTransacted);
    }

    /**
     * Sends a message in the branch, and keeps it for replay unless the limit is exceeded. Lock held; the caller has
     * checked that there is credit or buffer space.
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

    // Called while the session is reopened on a new link; lock held

    /**
     * Called when a message that the application has received went to another consumer.
     *
     * @return whether the delivery belonged to a branch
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

    /** Resends as much as the credit allows; returns whether the replay is complete. */
    public boolean replay() {
        return replay.proceed();
    }
}
