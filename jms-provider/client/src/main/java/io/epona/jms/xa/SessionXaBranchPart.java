package io.epona.jms.xa;

import io.epona.jms.receive.AckRange;
import io.epona.jms.receive.DeliveryLostInOutage;
import io.epona.jms.send.ResendBufferArena;
import io.epona.jms.session.BrokerWaits;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.jms.session.WorkTimer;
import io.epona.protocol.BranchXid;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import java.util.ArrayList;
import java.util.List;

/**
 * The work of one session on an XA branch between a start and the matching end. It is kept for replay after a reconnect
 * until the branch is prepared or completed. Guarded by the session lock.
 */
final class SessionXaBranchPart {
    private final BranchXid xid;
    private final int number;
    private final BranchStart kind;
    private final long timeoutMs;
    private final FirstXaBranchPart firstPart;
    /** Null for an early start, which has no response. */
    private final RequestsAwaitingResponse.Request startRequest;

    private final List<ResendBufferArena.MessageCopy> sends = new ArrayList<>();
    private int sendCount;
    private long sendLength;
    private List<AckRange> ranges = List.of();
    private BranchEnd end;
    private RequestsAwaitingResponse.Request endRequest;
    /** The link to which the end was written, which matters for an early end; null if unknown. */
    private FrameLink endLink;

    private boolean isRollbackOnly;
    private boolean isUncounted;
    private boolean mayHaveCompletedAtLostSite;

    /** That of the response to the start; 0 without one. */
    private long backupGeneration;
    /** Null until the branch's prepare or one-phase commit is first requested. */
    private RequestAgeClock ageClock;

    /** Those of the thread that has started the part or, after its end, has ended it. */
    private BrokerWaits waits;

    /** Null until the broker of the present link has asked for the branch's age. */
    private WorkTimer ackTimer;

    SessionXaBranchPart(
            BranchXid xid,
            int number,
            BranchStart kind,
            long timeoutMs,
            FirstXaBranchPart firstPart,
            RequestsAwaitingResponse.Request startRequest) {
        this.xid = xid;
        this.number = number;
        this.kind = kind;
        this.timeoutMs = timeoutMs;
        this.firstPart = firstPart;
        this.startRequest = startRequest;
    }

    BranchXid xid() {
        return xid;
    }

    int number() {
        return number;
    }

    long timeoutMs() {
        return timeoutMs;
    }

    RequestsAwaitingResponse.Request startRequest() {
        return startRequest;
    }

    FirstXaBranchPart firstPart() {
        return firstPart;
    }

    /** Whether its start creates the branch, and was not awaited. */
    boolean isEarlyBegin() {
        return startRequest == null && kind == BranchStart.BEGIN;
    }

    /** Whether no response to the start is awaited. */
    boolean isStarted() {
        return startRequest == null || startRequest.isComplete();
    }

    /** The start kind to send: the requested one while its response is awaited, otherwise REPLAY. */
    BranchStart kind() {
        return isStarted() ? BranchStart.REPLAY : kind;
    }

    /** All sends of this part, or none if they exceed the replay limit. */
    List<ResendBufferArena.MessageCopy> sends() {
        return sends;
    }

    /** Whether the part's messages, plus one of this size, fit the replay limit. */
    boolean canKeep(int length, long replayLimit) {
        return sendLength + length <= replayLimit;
    }

    void countSends(int count, long length) {
        sendCount += count;
        sendLength += length;
    }

    int sendCount() {
        return sendCount;
    }

    /** The consumed deliveries; empty until the part has ended. */
    List<AckRange> ranges() {
        return ranges;
    }

    BranchEnd end() {
        return end;
    }

    RequestsAwaitingResponse.Request endRequest() {
        return endRequest;
    }

    void endWith(BranchEnd newEnd, List<AckRange> consumed, RequestsAwaitingResponse.Request request) {
        end = newEnd;
        ranges = consumed;
        endRequest = request;
    }

    FrameLink endLink() {
        return endLink;
    }

    void setEndLink(FrameLink link) {
        endLink = link;
    }

    boolean hasEnded() {
        return endRequest != null;
    }

    /**
     * Whether the part is rollback-only, because a message that it consumed went to another consumer, or its site was
     * lost.
     */
    boolean isRollbackOnly() {
        return isRollbackOnly;
    }

    void markRollbackOnly() {
        isRollbackOnly = true;
    }

    /** See {@link XaParticipantRegistry#markUncounted}. */
    boolean isUncounted() {
        return isUncounted;
    }

    void setUncounted(boolean isNowUncounted) {
        isUncounted = isNowUncounted;
    }

    long backupGeneration() {
        return backupGeneration;
    }

    void setBackupGeneration(long generation) {
        backupGeneration = generation;
    }

    void onCompletionRequested(SessionLock clocks) {
        if (ageClock == null) {
            ageClock = new RequestAgeClock(clocks);
        }
    }

    /** Another shard may have lost the rest of the branch, so even a part that has only sent cannot commit. */
    void onForcedPromotion() {
        isRollbackOnly = true;
        mayHaveCompletedAtLostSite = ageClock != null;
    }

    boolean mayHaveCompletedAtLostSite() {
        return mayHaveCompletedAtLostSite;
    }

    /** For how long the branch may have been prepared or committed without this session's knowledge. */
    long completionAgeMs() {
        return ageClock == null ? 0 : ageClock.ageMs();
    }

    BrokerWaits waits() {
        return waits;
    }

    /** Notes that the current thread works on the branch. */
    void bindToCurrentThread(SessionLock lock) {
        waits = BrokerWaits.ofCurrentThread(lock.receiverWaits());
    }

    /** Measures the acknowledgement timeout of what the part has consumed. */
    WorkTimer ackTimer() {
        if (ackTimer == null) {
            ackTimer = new WorkTimer();
        }
        return ackTimer;
    }

    void dropAckTimer() {
        ackTimer = null;
    }

    /** Keeps a resume from claiming what the part has consumed. */
    void forgetDeliveries() {
        ranges.forEach(range -> range.consumer().deliveries().confirm(range.from(), range.to()));
    }

    boolean consumed(DeliveryLostInOutage delivery) {
        return ranges.stream().anyMatch(delivery::isIn);
    }
}
