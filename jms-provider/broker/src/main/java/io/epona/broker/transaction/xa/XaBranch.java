package io.epona.broker.transaction.xa;

import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.effect.XaBranchRecordEncoder.BranchOrigin;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardSets;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * An XA transaction branch, from its start until its completion is reported. It owns its state and its {@link XaRole},
 * by which {@link XaVerb} chooses the action for a request. Event loop only.
 */
public final class XaBranch {
    /** The lifecycle state of a branch. */
    public enum XaBranchState {
        /** Sessions are associated with the branch, or have ended their associations. */
        ACTIVE,
        /** The broker has rolled the branch back, and the transaction manager has not completed it yet. */
        ROLLED_BACK,
        /** The branch waits for the commit or rollback decision, without a timeout. */
        PREPARED,
        /** The transaction manager has committed the prepared branch, and only its sends are published so far. */
        COMMITTING;

        boolean permits(XaBranchState next) {
            return switch (this) {
                case ACTIVE -> next == ROLLED_BACK || next == PREPARED;
                case PREPARED, COMMITTING -> next == COMMITTING;
                case ROLLED_BACK -> false;
            };
        }
    }

    /** The work of one session between an XA start and the following end. */
    public record XaBranchPart(long producerId, int number) {}

    private final BranchXid xid;
    private final BranchOrigin origin;
    private final long timeoutMs;
    private final XaBranchWork work;
    /** The parts whose work the branch has. */
    private final Set<XaBranchPart> parts = new HashSet<>();
    /**
     * All parts that have started: those in {@link #parts}, the first part, and those that are in progress or were
     * rejected.
     */
    private final Set<XaBranchPart> startedParts = new LinkedHashSet<>();

    private final Set<Long> producers = new LinkedHashSet<>();
    private final Set<String> users = new LinkedHashSet<>(2);
    private final Set<XaParticipantSession> associatedSessions = new LinkedHashSet<>();
    /** Null until it is first needed. */
    private XaBranchAccess preparedAccess;
    /** Null unless the branch was started early, in this incarnation of the broker. */
    private XaBranchPart firstPart;

    private XaBranchState state = XaBranchState.ACTIVE;
    private BrokerEventLoop.Timer timer;
    private int rollbackCode;
    private String rollbackReason = "";
    private long arrival = Long.MAX_VALUE;
    private long number;
    private long preparedMs;
    private int shards;
    private long position;
    private long recordedLength;
    private long commitLength;
    private long reportedAgeMs = Long.MAX_VALUE;
    /** Null unless a client has begun the first phase, and that waits for another shard. */
    private BooleanSupplier isPreparerConnected;

    /** @param timeoutMs the time allowed until the branch is prepared; 0 for no limit */
    public XaBranch(BranchXid xid, BranchOrigin origin, long timeoutMs, XaBranchWork work) {
        this.xid = xid;
        this.origin = origin;
        this.timeoutMs = timeoutMs;
        this.work = work;
    }

    public BranchXid xid() {
        return xid;
    }

    /** Notes that a client has begun the first phase of an active branch. */
    public void onPreparing(BooleanSupplier isClientConnected) {
        if (isActive()) {
            isPreparerConnected = isClientConnected;
        }
    }

    /** Whether the first phase has begun, and its client is still there to finish it. */
    public boolean isPreparing() {
        return isPreparerConnected != null && isPreparerConnected.getAsBoolean();
    }

    /** Notes how much of the acknowledgement timeout has passed according to one of the branch's sessions. */
    public void onAgeReported(long ageMs) {
        reportedAgeMs = Math.min(reportedAgeMs, ageMs);
    }

    /** Returns the lowest age that was reported since the last call; the highest long if there is none. */
    public long takeReportedAgeMs() {
        long ageMs = reportedAgeMs;
        reportedAgeMs = Long.MAX_VALUE;
        return ageMs;
    }

    public BranchOrigin origin() {
        return origin;
    }

    public long timeoutMs() {
        return timeoutMs;
    }

    public XaBranchWork work() {
        return work;
    }

    public XaBranchState state() {
        return state;
    }

    public boolean isActive() {
        return state == XaBranchState.ACTIVE;
    }

    boolean isRolledBack() {
        return state == XaBranchState.ROLLED_BACK;
    }

    /** Whether the branch is journaled as prepared, which a committing one still is. */
    public boolean isPrepared() {
        return state == XaBranchState.PREPARED || isCommitting();
    }

    private void transitionTo(XaBranchState next) {
        if (!state.permits(next)) {
            throw new IllegalStateException(
                    "illegal XA branch transition: xid=" + xid + " from=" + state + " to=" + next);
        }
        state = next;
        isPreparerConnected = null;
        stopTimer();
    }

    /** Sets the branch's only timer, and cancels the previous one. */
    void startTimer(BrokerEventLoop.Timer newTimer) {
        stopTimer();
        timer = newTimer;
    }

    void stopTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    XaBranchPart firstPart() {
        return firstPart;
    }

    void setFirstPart(XaBranchPart part) {
        firstPart = part;
        if (part != null) {
            // The first part is marked as spent with the branch even if it has not arrived. Otherwise its late arrival
            // would recreate a rolled-back branch.
            startedParts.add(part);
        }
    }

    /** Whether parts may still be on their way that only the client which started the branch knows of. */
    boolean isEarlyAndActive() {
        return firstPart != null && isActive();
    }

    /**
     * Whether this part began the branch, and not another one with the same Xid. Recovery restores only the sessions.
     */
    public boolean beganWith(XaBranchPart part) {
        return firstPart == null ? isPrepared() && involves(part.producerId()) : firstPart.equals(part);
    }

    /** Whether the prepare record has room for this session. */
    boolean hasRoomFor(XaParticipantSession session) {
        return producers.size() < Protocol.MAX_GROUP_COUNT || involves(session.producerId());
    }

    /** Associates a session with the branch. */
    void enter(XaParticipantSession session, XaBranchPart part) {
        startedParts.add(part);
        associatedSessions.add(session);
        work.resumeGroups(session);
    }

    void leave(XaParticipantSession session) {
        if (associatedSessions.remove(session)) {
            work.holdGroups();
        }
    }

    /** Whether any session is currently associated with the branch. */
    boolean hasAssociatedSession() {
        return !associatedSessions.isEmpty();
    }

    Set<XaParticipantSession> associatedSessions() {
        return associatedSessions;
    }

    /** Notes the user of a session. Any beyond the limit are judged by their permissions alone. */
    public void addUser(String name) {
        if (users.size() < XaBranchAccess.MAX_USERS) {
            users.add(name);
        }
    }

    /** See {@link XaBranchAccess#users}. */
    public Set<String> users() {
        return users;
    }

    XaBranchAccess preparedAccess() {
        return preparedAccess;
    }

    void setPreparedAccess(XaBranchAccess access) {
        preparedAccess = access;
    }

    void addPart(XaBranchPart part) {
        parts.add(part);
    }

    boolean hasPart(XaBranchPart part) {
        return parts.contains(part);
    }

    Set<XaBranchPart> startedParts() {
        return startedParts;
    }

    int partCount() {
        return parts.size();
    }

    /** See {@link XaBranchStore#involve}. */
    void addProducer(long producerId) {
        producers.add(producerId);
    }

    /** Whether a session has ever been associated with the branch. */
    public boolean involves(long producerId) {
        return producers.contains(producerId);
    }

    public LongArrayList producers() {
        LongArrayList ids = new LongArrayList();
        producers.forEach(ids::addLong);
        return ids;
    }

    void rollBack(int code, String reason, RedeliveryHandler redelivery) {
        transitionTo(XaBranchState.ROLLED_BACK);
        rollbackCode = code;
        rollbackReason = reason;
        work.undo(redelivery);
    }

    /** Returns the number of the broker's last message when the prepare or one-phase commit was first requested. */
    long arrive(long lastNumber) {
        arrival = Math.min(arrival, lastNumber);
        return arrival;
    }

    /** The XA code that gives the reason for the rollback. */
    int rollbackCode() {
        return rollbackCode;
    }

    String rollbackReason() {
        return rollbackReason;
    }

    /** @param branchNumber identifies the branch in the journal */
    void prepare(long branchNumber, long nowMs) {
        transitionTo(XaBranchState.PREPARED);
        number = branchNumber;
        preparedMs = nowMs;
        work.releaseAttachments();
    }

    /** @param participants see {@link #shards} */
    public void prepare(long branchNumber, long nowMs, int participants) {
        prepare(branchNumber, nowMs);
        shards = participants;
    }

    /** Whether the branch is prepared as part of a transaction that the shards decide, and no transaction manager. */
    public boolean isCrossShard() {
        return shards != 0;
    }

    /** The shard that decides a cross-shard branch. */
    int coordinator() {
        assert isCrossShard();
        return ShardSets.lowest(shards);
    }

    public boolean isCoordinatedBy(int shard) {
        return isCrossShard() && coordinator() == shard;
    }

    /** The role is derived on use, because recovery may read the branch before the broker's shard number. */
    XaRole roleOn(int ownShard) {
        if (!isCrossShard()) {
            return XaRole.MANAGED;
        }
        return isCoordinatedBy(ownShard) ? XaRole.COORDINATOR : XaRole.PARTICIPANT;
    }

    /**
     * The set of shards that have prepared or will prepare a cross-shard transaction; 0 if a transaction manager
     * decides the branch.
     */
    public int shards() {
        return shards;
    }

    /** Whether its transaction manager has committed it, and only its sends are published so far. */
    public boolean isCommitting() {
        return state == XaBranchState.COMMITTING;
    }

    public void markCommitting() {
        transitionTo(XaBranchState.COMMITTING);
    }

    public long number() {
        return number;
    }

    public long preparedMs() {
        return preparedMs;
    }

    /** The position of the first of the branch's latest journal records. The journal must be kept from there on. */
    long position() {
        return position;
    }

    /** The approximate size of those records. */
    long recordedLength() {
        return recordedLength;
    }

    /** The part of the disk's reserve that is kept for the commit. */
    long commitLength() {
        return commitLength;
    }

    void recordedAt(long newPosition, long length, long newCommitLength) {
        commitLength = newCommitLength;
        position = newPosition;
        recordedLength = length;
    }
}
