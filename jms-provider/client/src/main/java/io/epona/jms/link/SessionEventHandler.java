package io.epona.jms.link;

import io.epona.jms.receive.SessionRequestEncoder;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.LinkState;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.wire.SessionOpenedDecoder;
import java.util.Set;
import java.util.function.Consumer;

/** Applies connection events and broker responses to a session. Event loop; takes the session lock. */
final class SessionEventHandler {

    /** One part in this many of the request timeout is reserved for the response. */
    private static final int RESPONSE_MARGIN_DIVISOR = 8;

    private final SessionLink link;
    private final SessionLock lock;
    private final int openRequest;
    private final OutgoingFrame openFrame;
    private final OutgoingFrame earlyOpenFrame;
    private final SendFlowControlWindow sends;
    private final RequestsAwaitingResponse requests;
    private final SessionOpener opener;
    private final Consumer<ErrorCodeAndText> onWarning;

    SessionEventHandler(
            int sessionNumber,
            EponaUri uri,
            SessionLink link,
            int openRequest,
            long producerId,
            SendFlowControlWindow sends,
            RequestsAwaitingResponse requests,
            SessionOpener opener,
            Consumer<ErrorCodeAndText> onWarning) {
        this.link = link;
        this.lock = link.lock();
        this.openRequest = openRequest;
        this.openFrame = SessionRequestEncoder.openSession(
                openRequest,
                sessionNumber,
                producerId,
                brokerSendTimeoutMs(uri),
                sends::lastSequenceBeforeRestart,
                false);
        this.earlyOpenFrame = SessionRequestEncoder.openSession(
                openRequest, sessionNumber, producerId, brokerSendTimeoutMs(uri), () -> 0, true);
        this.sends = sends;
        this.requests = requests;
        this.opener = opener;
        this.onWarning = onWarning;
    }

    /** How long the broker may hold a send under backpressure: it must respond before the client times out. */
    private static int brokerSendTimeoutMs(EponaUri uri) {
        int sendMs = uri.option(UriOption.SEND_TIMEOUT_MS);
        int requestMs = uri.option(UriOption.REQUEST_TIMEOUT_MS);
        int brokerTimeoutMs = Math.max(1, requestMs - requestMs / RESPONSE_MARGIN_DIVISOR);
        if (requestMs == 0) {
            return sendMs;
        }
        return sendMs == 0 ? brokerTimeoutMs : Math.min(sendMs, brokerTimeoutMs);
    }

    /** Opens the session on a new link. */
    void onLink(boolean isSameIncarnation) {
        locked(() -> {
            if (!isDiscarded() && !link.hasFailed()) {
                opener.reopen(openFrame, isSameIncarnation);
            }
        });
    }

    /**
     * Opens a new session with one of the {@link SessionPermits}, and continues as if the broker had responded.
     *
     * @param retentionMs how long the broker remembers a lost producer
     * @return false if the session has ended meanwhile
     */
    boolean openEarly(long retentionMs) {
        lock.lock();
        try {
            if (isDiscarded() || link.hasFailed()) {
                return false;
            }
            opener.reopen(earlyOpenFrame, true);
            sends.onOpenedEarly(retentionMs);
            completeOpen();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /** See {@link SessionOpener#onRestartFound}. */
    void onRestartFound(long absentMs) {
        locked(() -> opener.onRestartFound(absentMs));
    }

    /** Adds the {@linkplain SessionOpener#nonDurableTopics topics of its non-durable subscribers}. */
    void addNonDurableTopicsTo(Set<String> topics) {
        locked(() -> topics.addAll(opener.nonDurableTopics()));
    }

    /** See {@link SessionOpener#onForcedPromotion}. */
    void onForcedPromotion() {
        locked(opener::onForcedPromotion);
    }

    /** See {@link SessionLink#onTransferProgress}. */
    void onTransferProgress() {
        link.onTransferProgress();
    }

    /** Whether the session was closed before any broker knew of it. */
    boolean isDiscarded() {
        lock.lock();
        try {
            return requests.isSealed() && !opener.hasOpened();
        } finally {
            lock.unlock();
        }
    }

    /** See {@link SessionLink#setOverdue}. */
    void onOverdue(String reason) {
        locked(() -> link.setOverdue(reason));
    }

    /** The session has missed the loss of the link, which a caller that awaits its opening has to notice. */
    void onAddedWithoutLink() {
        locked(lock::signalResponse);
    }

    void onLinkLost(ErrorCodeAndText reason) {
        locked(() -> {
            if (reason.code() == ErrorCode.NOT_AUTHORIZED) {
                reportDropped(reason);
            }
            opener.onLost();
        });
    }

    /** The calls that sent non-persistent messages have returned, so none of them can throw. */
    private void reportDropped(ErrorCodeAndText reason) {
        if (sends.takeUnconfirmed()) {
            String text = "non-persistent messages in transit may have been dropped: " + reason.text();
            onWarning.accept(new ErrorCodeAndText(reason.code(), text));
        }
    }

    /** The connection has failed permanently or is closed. */
    void onFailure(ErrorCodeAndText failure) {
        locked(() -> link.fail(failure));
    }

    /**
     * Whether the session has resent everything that was pending on the lost link, so that the resume need not wait for
     * it.
     */
    boolean isResumed() {
        lock.lock();
        try {
            return link.state() == LinkState.UP || link.hasFailed();
        } finally {
            lock.unlock();
        }
    }

    void onOpened(SessionOpenedDecoder opened) {
        locked(() -> {
            sends.onOpened(opened, requests.isCloseSent());
            completeOpen();
            // An early session may have used up its first credit for what it had kept.
            opener.replay();
        });
    }

    private void completeOpen() {
        requests.complete(openRequest, null);
        opener.onSessionResponse();
        signal();
    }

    void onResponse(int request, ErrorCodeAndText rejection) {
        locked(() -> {
            requests.complete(request, rejection);
            if (request == openRequest && rejection != null) {
                link.fail(rejection);
            }
        });
    }

    void onSendConfirmed(long sequence) {
        locked(() -> {
            sends.log().confirmTo(sequence);
            signal();
        });
    }

    void onSendRejected(long sequence, ErrorCodeAndText reason) {
        locked(() -> {
            // Without a text, it only warns that the next send may be rejected.
            if (sequence == 0 && !reason.text().isEmpty()) {
                reportDropped(reason);
            }
            sends.reject(sequence, reason);
            signal();
        });
    }

    void onThrottled(long bytesPerSecond) {
        locked(() -> sends.setThrottledTo(bytesPerSecond));
    }

    void onCredit(long bytes) {
        locked(() -> {
            sends.addCredit(bytes);
            opener.replay();
            signal();
        });
    }

    /** An outcome may be awaited by a blocked call or, for completion listeners, by the session's listener thread. */
    private void signal() {
        lock.signalResponse();
        lock.signalArrival();
    }

    private void locked(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }
}
