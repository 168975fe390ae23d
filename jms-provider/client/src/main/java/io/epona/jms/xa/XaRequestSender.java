package io.epona.jms.xa;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.XaRequestEncoder.Completion;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;

/**
 * Sends the XA completion and listing requests of a session, and keeps responses until their callers take them. Any
 * thread.
 */
public final class XaRequestSender {
    private final int sessionNumber;
    private final SessionLock lock;
    private final SessionXaBranches.Owner owner;
    private final RequestsAwaitingResponse requests;
    private final XaEndRequestTracker ends;
    private final XaParticipantRegistry participants;
    private final Map<Integer, XaResponse> responses = new HashMap<>();
    private final Map<Integer, List<XaBranchInfo>> listings = new HashMap<>();
    /** The cross-shard transactions that have committed, but perhaps not yet on this shard. */
    private final Map<BranchXid, DecidedCommit> uncommitted = new LinkedHashMap<>();

    /** The commits of cross-shard transactions that have no response yet, by request number. */
    private final Map<Integer, BranchXid> unansweredCommits = new LinkedHashMap<>();

    private long backupGeneration;

    private record DecidedCommit(int shards, RequestsAwaitingResponse.Request request, Runnable onCommitted) {}

    XaRequestSender(
            int sessionNumber,
            SessionLock lock,
            SessionXaBranches.Owner owner,
            RequestsAwaitingResponse requests,
            XaEndRequestTracker ends,
            XaParticipantRegistry participants) {
        this.participants = participants;
        this.sessionNumber = sessionNumber;
        this.lock = lock;
        this.owner = owner;
        this.requests = requests;
        this.ends = ends;
    }

    /** Sends one completion request, without involving other sessions. Blocks until the result is durable. */
    XaResponse request(BranchVerb verb, BranchXid xid, int parts, int shards) throws JMSException {
        return await(begin(verb, xid, parts, shards), verb, xid);
    }

    /** Like {@link #request}, for the commit of a prepared cross-shard transaction. */
    XaResponse commitAcrossShards(BranchXid xid, int shards) throws JMSException {
        lock.lock();
        try {
            if (participants.predatesForcedPromotion(xid)) {
                return XaResponse.ofLostSite(xid);
            }
            RequestsAwaitingResponse.Request request = begin(BranchVerb.COMMIT, xid, 0, shards);
            unansweredCommits.put(request.number(), xid);
            return await(request, BranchVerb.COMMIT, xid);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Leaves the cross-shard transactions to the shards. The promoted site may lack a prepare or the coordinator's
     * commit, and a repeated commit would then take effect on only some of them. Lock held.
     */
    void onForcedPromotion() {
        uncommitted.values().forEach(commit -> cancel(commit.request()));
        uncommitted.clear();
        unansweredCommits.forEach((request, xid) -> {
            responses.put(request, XaResponse.ofLostSite(xid));
            requests.complete(request, null);
        });
        unansweredCommits.clear();
    }

    /** The first half of {@link #request}, which {@link #await} or {@link #cancel} must follow. */
    RequestsAwaitingResponse.Request begin(BranchVerb verb, BranchXid xid, int parts, int shards) throws JMSException {
        return begin(completion(verb, xid, parts, shards));
    }

    /** Like {@link #request}, for a commit of only the sends. */
    XaResponse commitSends(BranchXid xid) throws JMSException {
        return await(begin(new Completion(BranchVerb.COMMIT, xid, 0, 0, false, true)), BranchVerb.COMMIT, xid);
    }

    private Completion completion(BranchVerb verb, BranchXid xid, int parts, int shards) {
        boolean isUncounted = verb == BranchVerb.ROLLBACK && participants.isUncounted(xid);
        return new Completion(verb, xid, parts, shards, isUncounted, false);
    }

    /** See {@link XaParticipantRegistry#markUncounted}. */
    void markUncounted(BranchXid xid) {
        participants.markUncounted(xid);
    }

    /** That of the broker's last response. Lock held. */
    long backupGeneration() {
        return backupGeneration;
    }

    private RequestsAwaitingResponse.Request begin(Completion completion) throws JMSException {
        lock.lock();
        try {
            owner.checkNotEnded();
            return requests.beginAwaited(number -> XaRequestEncoder.complete(
                    number, sessionNumber, completion, participants.firstPart(completion.xid())));
        } finally {
            lock.unlock();
        }
    }

    XaResponse await(RequestsAwaitingResponse.Request request, BranchVerb verb, BranchXid xid) throws JMSException {
        lock.lock();
        try {
            requests.awaitUninterruptibly(request, verb + " xid=" + xid);
            return takeResponse(request);
        } finally {
            lock.unlock();
        }
    }

    /** Ignores the response to a request, and does not resend it. The broker may still execute it. */
    void cancel(RequestsAwaitingResponse.Request request) {
        lock.lock();
        try {
            requests.complete(request.number(), null);
            responses.remove(request.number());
        } finally {
            lock.unlock();
        }
    }

    /**
     * Sends, without waiting, the commit of a cross-shard transaction that its coordinator has committed.
     *
     * @param onCommitted runs with the lock held, once this shard's commit is durable
     */
    void commitInBackground(BranchXid xid, int shards, Runnable onCommitted) {
        lock.lock();
        try {
            if (!participants.predatesForcedPromotion(xid)) {
                RequestsAwaitingResponse.Request request = decide(BranchVerb.COMMIT, xid, shards, () -> {});
                uncommitted.put(xid, new DecidedCommit(shards, request, onCommitted));
            }
        } finally {
            lock.unlock();
        }
    }

    /** Sends an outcome without waiting; while disconnected, after the reconnect. Lock held. */
    RequestsAwaitingResponse.Request decide(BranchVerb verb, BranchXid xid, int shards, Runnable onResponse) {
        FirstXaBranchPart firstPart = participants.firstPart(xid);
        Completion completion = completion(verb, xid, 0, shards);
        int[] number = new int[1];
        RequestsAwaitingResponse.Request request =
                requests.beginAtOnce(id -> XaRequestEncoder.complete(id, sessionNumber, completion, firstPart), () -> {
                    XaResponse response = responses.remove(number[0]);
                    if (response != null && response.code() != XAException.XAER_RMFAIL) {
                        onCommitted(xid);
                    }
                    onResponse.run();
                });
        number[0] = request.number();
        return request;
    }

    private void onCommitted(BranchXid xid) {
        DecidedCommit commit = uncommitted.remove(xid);
        if (commit != null) {
            commit.onCommitted().run();
        }
    }

    /** Whether the broker has responded to each {@link #commitInBackground}. Lock held. */
    boolean areCommitsAnswered() {
        return uncommitted.values().stream().allMatch(commit -> commit.request().isComplete());
    }

    /** Whether {@link #awaitEarlierCommits} would block. Lock held. */
    public boolean hasEarlierCommits() {
        return !uncommitted.isEmpty();
    }

    /**
     * Blocks until this shard has the session's earlier cross-shard commits, which a later transaction must not
     * overtake.
     */
    public void awaitEarlierCommits() throws JMSException {
        lock.lock();
        try {
            while (!uncommitted.isEmpty()) {
                owner.checkNotEnded();
                BranchXid xid = uncommitted.keySet().iterator().next();
                DecidedCommit commit = uncommitted.get(xid);
                if (commit.request().isComplete()) {
                    repeatCommit(xid, commit.shards());
                } else {
                    requests.awaitUninterruptibly(commit.request(), BranchVerb.COMMIT + " xid=" + xid);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void repeatCommit(BranchXid xid, int shards) throws JMSException {
        XaResponse response = commitAcrossShards(xid, shards);
        if (response.code() == XAException.XAER_RMFAIL) {
            throw JmsExceptionFactory.of(
                    ErrorCode.RESOURCES_EXHAUSTED, "an earlier transaction cannot be completed: " + response.text());
        }
        onCommitted(xid);
    }

    List<XaBranchInfo> list(boolean isAll) throws JMSException {
        lock.lock();
        try {
            owner.checkNotEnded();
            RequestsAwaitingResponse.Request request =
                    requests.call(number -> XaRequestEncoder.list(number, sessionNumber, isAll), "list branches");
            request.throwIfRejected();
            List<XaBranchInfo> listing = listings.remove(request.number());
            return listing == null ? List.of() : listing;
        } finally {
            lock.unlock();
        }
    }

    XaResponse takeResponse(RequestsAwaitingResponse.Request request) throws JMSException {
        request.throwIfRejected();
        XaResponse response = responses.remove(request.number());
        return response == null ? new XaResponse(XAException.XAER_RMERR, "response has no XA result") : response;
    }

    // Called by the event loop; these methods take the lock

    public void onResponse(int request, int code, String text, long generation) {
        lock.lock();
        try {
            backupGeneration = Math.max(0, generation);
            unansweredCommits.remove(request);
            if (requests.isPending(request) && !ends.isOpen(request)) {
                responses.put(request, new XaResponse(code, text));
            }
            requests.complete(request, null);
        } finally {
            lock.unlock();
        }
    }

    public void onListed(int request, List<XaBranchInfo> branches) {
        lock.lock();
        try {
            listings.put(request, branches);
            requests.complete(request, null);
        } finally {
            lock.unlock();
        }
    }
}
