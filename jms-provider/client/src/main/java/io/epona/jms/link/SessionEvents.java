package io.epona.jms.link;

import io.epona.jms.receive.Frames;
import io.epona.jms.send.Sends;
import io.epona.jms.session.Failure;
import io.epona.jms.session.Frame;
import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.jms.session.SessionRequests;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.wire.SessionOpenedDecoder;

/** Applies connection events and broker responses to a session. Event loop; takes the session lock. */
final class SessionEvents {
    /** One part in this many of the request timeout is reserved for the response. */
    private static final int ANSWER_PART = 8;

    private final SessionContext context;
    private final SessionMonitor monitor;
    private final int openRequest;
    private final Frame openFrame;
    private final Sends sends;
    private final SessionRequests requests;
    private final SessionOpening opening;

    SessionEvents(
            SessionContext context,
            int openRequest,
            long producerId,
            Sends sends,
            SessionRequests requests,
            SessionOpening opening) {
        this.context = context;
        this.monitor = context.monitor();
        this.openRequest = openRequest;
        this.openFrame = Frames.openSession(openRequest, context.number(), producerId, patienceMs(context.uri()));
        this.sends = sends;
        this.requests = requests;
        this.opening = opening;
    }

    /** How long the broker may hold a send under backpressure: it must respond before the client times out. */
    private static int patienceMs(EponaUri uri) {
        int sendMs = uri.option(UriOption.SEND_TIMEOUT_MS);
        int requestMs = uri.option(UriOption.REQUEST_TIMEOUT_MS);
        int answeredMs = Math.max(1, requestMs - requestMs / ANSWER_PART);
        if (requestMs == 0) {
            return sendMs;
        }
        return sendMs == 0 ? answeredMs : Math.min(sendMs, answeredMs);
    }

    /** Opens the session on a new link. */
    void onLink(boolean isSameRun) {
        locked(() -> opening.reopen(openFrame, isSameRun));
    }

    void onLinkLost() {
        locked(opening::onLost);
    }

    /** The connection has failed permanently or is closed. */
    void onFailure(Failure failure) {
        locked(() -> monitor.fail(failure));
    }

    /**
     * Whether the session has resent everything that was pending on the lost link, so that the resume need not wait for
     * it.
     */
    boolean isResumed() {
        monitor.lock();
        try {
            return context.phase().isLinked() || monitor.hasFailed();
        } finally {
            monitor.unlock();
        }
    }

    void onOpened(SessionOpenedDecoder opened) {
        locked(() -> {
            long lastSequence = opened.lastSequence();
            sends.setCredit(opened.creditBytes());
            for (SessionOpenedDecoder.RejectedDecoder rejected : opened.rejected()) {
                ErrorCode code = ErrorCode.of(rejected.code());
                String text = "broker rejected the send before the connection was lost: sequence=" + rejected.sequence();
                sends.log().reject(rejected.sequence(), new Failure(code, text));
            }
            sends.log().confirmTo(lastSequence);
            requests.answer(openRequest, null);
            opening.onSessionAnswered();
            signal();
        });
    }

    void onResponse(int request, Failure refusal) {
        locked(() -> {
            requests.answer(request, refusal);
            if (request == openRequest && refusal != null) {
                monitor.fail(refusal);
            }
        });
    }

    void onSendConfirmed(long sequence) {
        locked(() -> {
            sends.log().confirmTo(sequence);
            signal();
        });
    }

    void onSendRejected(long sequence, Failure reason) {
        locked(() -> {
            sends.reject(sequence, reason);
            signal();
        });
    }

    void onCredit(long bytes) {
        locked(() -> {
            sends.addCredit(bytes);
            opening.replay();
            signal();
        });
    }

    /** An outcome may be awaited by a blocked call or, for completion listeners, by the session's listener thread. */
    private void signal() {
        monitor.signalAnswer();
        monitor.signalArrival();
    }

    private void locked(Runnable action) {
        monitor.lock();
        try {
            action.run();
        } finally {
            monitor.unlock();
        }
    }
}
