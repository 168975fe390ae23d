package io.epona.jms.xa;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;

/** Sends the XA completion and listing requests of a session, and keeps responses until their callers take them. Any thread. */
public final class XaRequestSender {
    private final int sessionNumber;
    private final SessionLock lock;
    private final SessionXaBranches.Owner owner;
    private final RequestsAwaitingResponse requests;
    private final XaEndRequestTracker ends;
    private final XaParticipantRegistry participants;
    private final Map<Integer, XaResponse> responses = new HashMap<>();
    private final Map<Integer, List<XaBranchInfo>> listings = new HashMap<>();
    /** The cross-shard transactions that have committed, but perhaps not yet on this shard, with their sets of shards. */
    private final Map<BranchXid, Integer> uncommitted = new LinkedHashMap<>();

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
        lock.lock();
        try {
            owner.checkNotEnded();
            RequestsAwaitingResponse.Request request = requests.beginAwaited(number -> XaRequestEncoder.complete(
                    number, sessionNumber, verb, xid, parts, shards, participants.firstPart(xid)));
            requests.awaitUninterruptibly(request, verb + " xid=" + xid);
            return takeResponse(request);
        } finally {
            lock.unlock();
        }
    }

    /** Sends a decision without waiting; while disconnected, after the reconnect. */
    RequestsAwaitingResponse.Request decide(BranchVerb verb, BranchXid xid, int shards) {
        lock.lock();
        try {
            if (verb == BranchVerb.COMMIT) {
                uncommitted.put(xid, shards);
            }
            FirstXaBranchPart firstPart = participants.firstPart(xid);
            int[] number = new int[1];
            RequestsAwaitingResponse.Request request = requests.begin(
                    id -> XaRequestEncoder.complete(id, sessionNumber, verb, xid, 0, shards, firstPart), () -> {
                        XaResponse response = responses.remove(number[0]);
                        if (response != null && response.code() != XAException.XAER_RMFAIL) {
                            uncommitted.remove(xid);
                        }
                    });
            number[0] = request.number();
            return request;
        } finally {
            lock.unlock();
        }
    }

    /** Whether the broker has yet to confirm a commit that was sent by {@link #decide}. */
    boolean isUncommitted(BranchXid xid) {
        lock.lock();
        try {
            return uncommitted.containsKey(xid);
        } finally {
            lock.unlock();
        }
    }

    /** Whether {@link #awaitEarlierCommits} would block. Lock held. */
    public boolean hasEarlierCommits() {
        return !uncommitted.isEmpty();
    }

    /** Blocks until this shard has the session's earlier cross-shard commits, which a later transaction must not overtake. Lock held. */
    public void awaitEarlierCommits() throws JMSException {
        assert lock.isHeld();
        while (!uncommitted.isEmpty()) {
            BranchXid xid = uncommitted.keySet().iterator().next();
            XaResponse response = request(BranchVerb.COMMIT, xid, 0, uncommitted.get(xid));
            if (response.code() == XAException.XAER_RMFAIL) {
                throw JmsExceptionFactory.of(
                        ErrorCode.RESOURCES_EXHAUSTED,
                        "an earlier transaction cannot be completed: " + response.text());
            }
            uncommitted.remove(xid);
        }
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

    public void onResponse(int request, int code, String text) {
        lock.lock();
        try {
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
