package io.epona.jms.branch;

import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionRequests;
import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;

/** Sends the XA completion and listing requests of a session, and keeps responses until their callers take them. Any thread. */
public final class BranchRequests {
    private final SessionContext context;
    private final SessionBranches.Owner owner;
    private final SessionRequests requests;
    private final BranchEnds ends;
    private final Map<Integer, BranchAnswer> answers = new HashMap<>();
    private final Map<Integer, List<ListedBranch>> listings = new HashMap<>();

    BranchRequests(SessionContext context, SessionBranches.Owner owner, SessionRequests requests, BranchEnds ends) {
        this.context = context;
        this.owner = owner;
        this.requests = requests;
        this.ends = ends;
    }

    /** Sends one completion request, without involving other sessions. Blocks until the result is durable. */
    BranchAnswer ask(BranchVerb verb, BranchXid xid, int parts) throws JMSException {
        context.monitor().lock();
        try {
            owner.checkNotEnded();
            SessionRequests.Request request =
                    requests.beginAwaited(number -> BranchFrames.complete(number, context.number(), verb, xid, parts));
            requests.awaitUninterruptibly(request, verb + " xid=" + xid);
            return takeAnswer(request);
        } finally {
            context.monitor().unlock();
        }
    }

    List<ListedBranch> list(boolean isAll) throws JMSException {
        context.monitor().lock();
        try {
            owner.checkNotEnded();
            SessionRequests.Request request =
                    requests.ask(number -> BranchFrames.list(number, context.number(), isAll), "list branches");
            request.throwIfRefused();
            List<ListedBranch> listing = listings.remove(request.number());
            return listing == null ? List.of() : listing;
        } finally {
            context.monitor().unlock();
        }
    }

    BranchAnswer takeAnswer(SessionRequests.Request request) throws JMSException {
        request.throwIfRefused();
        BranchAnswer answer = answers.remove(request.number());
        return answer == null ? new BranchAnswer(XAException.XAER_RMERR, "response has no XA result") : answer;
    }

    // Called by the event loop; these methods take the lock

    public void onAnswered(int request, int code, String text) {
        context.monitor().lock();
        try {
            if (requests.isOpen(request) && !ends.isOpen(request)) {
                answers.put(request, new BranchAnswer(code, text));
            }
            requests.answer(request, null);
        } finally {
            context.monitor().unlock();
        }
    }

    public void onListed(int request, List<ListedBranch> branches) {
        context.monitor().lock();
        try {
            listings.put(request, branches);
            requests.answer(request, null);
        } finally {
            context.monitor().unlock();
        }
    }
}
