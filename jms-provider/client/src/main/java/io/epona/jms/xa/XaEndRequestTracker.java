package io.epona.jms.xa;

import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import io.epona.protocol.wire.BranchEnd;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tracks the XA end requests of a session. An early end is not awaited, because the response to the prepare or commit
 * reports the same errors. Guarded by the session lock, except {@link #hasOpen}.
 */
final class XaEndRequestTracker {
    private final FrameWriter writer;
    private final SessionLink link;
    private final RequestsAwaitingResponse requests;
    private final boolean areEarly;
    /** The request numbers of unanswered early ends. */
    private final Set<Integer> open = ConcurrentHashMap.newKeySet();

    XaEndRequestTracker(EponaUri uri, FrameWriter writer, SessionLink link, RequestsAwaitingResponse requests) {
        this.writer = writer;
        this.link = link;
        this.requests = requests;
        this.areEarly = uri.option(UriOption.EARLY_BRANCH_ENDS) == 1;
    }

    /** Whether an end of this kind need not wait for its response. */
    boolean isEarly(BranchEnd kind) {
        return areEarly && kind == BranchEnd.SUCCESS && link.isAlive();
    }

    /** Registers an end request; the caller writes its frame. */
    RequestsAwaitingResponse.Request begin(boolean isEarly) {
        int[] number = new int[1];
        RequestsAwaitingResponse.Request request = requests.addFrameless(() -> open.remove(number[0]));
        number[0] = request.number();
        if (isEarly) {
            open.add(number[0]);
        }
        return request;
    }

    /**
     * Blocks until an end has its response. If that fails, the broker may not have an early start either. The end then
     * counts as early, so that a rollback does not arrive before the branch exists.
     */
    void await(SessionXaBranchPart part) throws JMSException {
        RequestsAwaitingResponse.Request request = part.endRequest();
        try {
            requests.awaitUninterruptibly(request, "end branch xid=" + part.xid());
        } finally {
            if (!request.isComplete() && part.isEarlyBegin()) {
                open.add(request.number());
            }
        }
    }

    boolean isOpen(int request) {
        return open.contains(request);
    }

    /** Whether an early end is unanswered, so that the broker may still consider a part active. Any thread. */
    boolean hasOpen() {
        return !open.isEmpty();
    }

    /**
     * Whether the broker has the parts, will receive them before another session's next frame, or will wait for them
     * because their branch was started early.
     *
     * @param requester that other session's writer, null for none
     */
    boolean haveReachedBroker(List<SessionXaBranchPart> parts, FrameWriter requester) {
        return parts.stream().allMatch(part -> hasReachedBroker(part, requester));
    }

    private boolean hasReachedBroker(SessionXaBranchPart part, FrameWriter requester) {
        boolean hasResponse = !isOpen(part.endRequest().number());
        return hasResponse
                || requester != null
                        && (part.firstPart().isPresent()
                                || requester == writer && writer.isInOrder()
                                || requester.isOrderedAfter(part.endLink()));
    }
}
