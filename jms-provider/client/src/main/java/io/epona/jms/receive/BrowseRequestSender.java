package io.epona.jms.receive;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.UriOption;
import jakarta.jms.JMSException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sends the requests of a session's queue browsers. Any thread; blocking methods take the session lock themselves. */
public final class BrowseRequestSender {
    private final int sessionNumber;
    private final EponaUri uri;
    private final SessionLink link;
    private final SessionLock lock;
    private final RequestsAwaitingResponse requests;
    /** The snapshots that await a response, by request number. */
    private final Map<Integer, BrowserSnapshot> awaited = new HashMap<>();

    public BrowseRequestSender(int sessionNumber, EponaUri uri, SessionLink link, RequestsAwaitingResponse requests) {
        this.sessionNumber = sessionNumber;
        this.uri = uri;
        this.link = link;
        this.lock = link.lock();
        this.requests = requests;
    }

    /**
     * Blocks until the broker has validated the queue and the selector.
     *
     * @return whether the queue {@linkplain BrowserSnapshot#isConfined is confined}
     * @throws jakarta.jms.InvalidSelectorException if the selector is invalid
     */
    public boolean check(String queue, String selector) throws JMSException {
        BrowserSnapshot snapshot = new BrowserSnapshot(null, queue, selector);
        fetch(snapshot, 0);
        return snapshot.isConfined();
    }

    /** Blocks until the broker has taken a snapshot of the queue and sent its first batch of messages. */
    public BrowserSnapshot snapshot(String queue, String selector) throws JMSException {
        BrowserSnapshot snapshot = new BrowserSnapshot(null, queue, selector);
        fetch(snapshot, batchCount());
        return snapshot;
    }

    /** Like {@link #snapshot}, but returns null if this is a shard that becomes unreachable or is silent. */
    public BrowserSnapshot snapshotIfReachable(String queue, String selector) throws JMSException {
        BrowserSnapshot snapshot = new BrowserSnapshot(null, queue, selector);
        return fetch(snapshot, batchCount(), LinkCall.SHARD_EXCHANGE) ? snapshot : null;
    }

    /** Like {@link #snapshot}, for a durable subscription. */
    public BrowserSnapshot subscriptionSnapshot(String clientId, String name, String selector) throws JMSException {
        for (String text : List.of(clientId, name, selector)) {
            // A request that cannot be encoded would fail again on each reconnect.
            int length = text.getBytes(StandardCharsets.UTF_8).length;
            if (length > Protocol.MAX_TEXT_LENGTH) {
                throw JmsExceptionFactory.of(
                        ErrorCode.FRAME_TOO_LONG,
                        "client id, name or selector is too long: length=" + length + " limit="
                                + Protocol.MAX_TEXT_LENGTH);
            }
        }
        BrowserSnapshot snapshot = new BrowserSnapshot(clientId, name, selector);
        fetch(snapshot, batchCount());
        return snapshot;
    }

    /** Returns the next message, null at the end. Blocks if another batch has to be fetched. */
    public InboundDelivery next(BrowserSnapshot snapshot) throws JMSException {
        while (true) {
            lock.lock();
            try {
                InboundDelivery next = snapshot.poll();
                if (next != null || snapshot.isComplete()) {
                    return next;
                }
            } finally {
                lock.unlock();
            }
            fetch(snapshot, batchCount());
        }
    }

    private int batchCount() {
        return Math.max(1, uri.option(UriOption.PREFETCH_MESSAGES));
    }

    private void fetch(BrowserSnapshot snapshot, int messages) throws JMSException {
        fetch(snapshot, messages, LinkCall.EXCHANGE);
    }

    /** Returns false if the call was skipped. */
    private boolean fetch(BrowserSnapshot snapshot, int messages, LinkCall call) throws JMSException {
        lock.lock();
        try {
            int bytes = Math.max(1, Math.min(snapshot.batchLength(), uri.option(UriOption.PREFETCH_BYTES)));
            RequestsAwaitingResponse.Request request = requests.begin(
                    number -> {
                        awaited.put(number, snapshot);
                        return snapshot.isOfQueue()
                                ? SessionRequestEncoder.browse(number, sessionNumber, snapshot, messages, bytes)
                                : SessionRequestEncoder.browseSubscription(
                                        number, sessionNumber, snapshot, messages, bytes);
                    },
                    () -> {});
            try {
                link.await(request::isComplete, link.requestWait(call, "browse destination=" + snapshot.name()));
                request.throwIfRejected();
                return request.isComplete();
            } finally {
                awaited.remove(request.number());
            }
        } finally {
            lock.unlock();
        }
    }

    // Called by the event loop; these methods take the lock

    public void onMessage(int request, InboundDelivery message) {
        lock.lock();
        try {
            BrowserSnapshot snapshot = awaited.get(request);
            if (snapshot != null) {
                snapshot.onMessage(message);
            }
        } finally {
            lock.unlock();
        }
    }

    public void onBatchEnd(
            int request, long lastMessage, int priority, long afterMessage, boolean isComplete, boolean isConfined) {
        lock.lock();
        try {
            BrowserSnapshot snapshot = awaited.remove(request);
            if (snapshot != null) {
                snapshot.onResponse(lastMessage, priority, afterMessage, isComplete, isConfined);
            }
            requests.complete(request, null);
        } finally {
            lock.unlock();
        }
    }
}
