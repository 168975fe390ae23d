package io.epona.jms.session;

import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** The requests of a session that await a response; they are resent after a reconnect. Guarded by the session lock. */
public final class RequestsAwaitingResponse {
    private final FrameWriter writer;
    private final SessionLink link;
    private final SessionLock lock;
    private final IntSupplier numbers;
    private final Map<Integer, Request> open = new LinkedHashMap<>();
    private boolean isSealed;
    private long replayCount;
    /** Null unless the session is closed by a request of its own. */
    private Request close;

    /** @param numbers supplies request numbers that are unique within the connection */
    public RequestsAwaitingResponse(FrameWriter writer, SessionLink link, IntSupplier numbers) {
        this.writer = writer;
        this.link = link;
        this.lock = link.lock();
        this.numbers = numbers;
    }

    /** A request and, once it has arrived, its result. */
    public static final class Request {
        private final int number;
        private final OutgoingFrame frame;
        private final Runnable onResponse;
        private int writeCount;
        private boolean isComplete;
        private boolean isEarly;
        private boolean hasLeft;
        private ErrorCodeAndText rejection;
        private Supplier<ErrorCodeAndText> replayCheck = () -> null;

        private Request(int number, OutgoingFrame frame, Runnable onResponse) {
            this.number = number;
            this.frame = frame;
            this.onResponse = onResponse;
        }

        public int number() {
            return number;
        }

        /** @param check says why the broker of a new link must not get the request; null if it may */
        public void checkBeforeReplay(Supplier<ErrorCodeAndText> check) {
            replayCheck = check;
        }

        public boolean isComplete() {
            return isComplete;
        }

        /** Whether its caller may return: it is complete, or it is early and would survive the exit of this process. */
        public boolean mayReturn() {
            return isComplete || hasLeft;
        }

        /** Null if the request succeeded or is still pending. */
        public ErrorCodeAndText rejection() {
            return rejection;
        }

        public void throwIfRejected() throws JMSException {
            if (rejection != null) {
                throw rejection.toException();
            }
        }

        /**
         * Whether it was sent more than once, so that a broker that has already executed it may reject the repetition.
         */
        public boolean isRepeated() {
            return writeCount > 1;
        }

        /** Whether a broker may have executed it without the client knowing. */
        public boolean isInDoubt() {
            return writeCount > 0 && !isComplete;
        }

        private void write(FrameWriter writer, boolean isAwaited) {
            writeCount++;
            if (isAwaited) {
                writer.writeAwaited(frame);
            } else {
                writer.write(frame);
            }
        }
    }

    /** Registers a request whose frame the caller writes. The callback runs with the session lock held. */
    public Request addFrameless(Runnable onResponse) {
        return add(number -> null, onResponse);
    }

    private Request add(IntFunction<OutgoingFrame> frame, Runnable onResponse) {
        int number = numbers.getAsInt();
        Request request = new Request(number, frame.apply(number), onResponse);
        open.put(number, request);
        return request;
    }

    /** Sends a request now or, while disconnected, once the session is reopened. */
    public Request begin(IntFunction<OutgoingFrame> frame, Runnable onResponse) {
        return begin(frame, onResponse, false);
    }

    /** Like {@link #begin}, for a caller that awaits the response next. */
    public Request beginAwaited(IntFunction<OutgoingFrame> frame) {
        return begin(frame, () -> {}, true);
    }

    /** Like {@link #begin}, but writes the frame on this thread if possible. */
    public Request beginAtOnce(IntFunction<OutgoingFrame> frame, Runnable onResponse) {
        return begin(frame, onResponse, true);
    }

    /**
     * Begins an early request, whose caller need not wait for the response: the broker cannot reject it, and no other
     * client depends on it. Like any request, it is repeated after a reconnect.
     */
    public Request beginEarly(IntFunction<OutgoingFrame> frame, Runnable onResponse) {
        Request request = beginAtOnce(frame, onResponse);
        request.isEarly = true;
        // Behind a large frame, a later request could overtake it, such as the deletion of the consumer's queue.
        request.hasLeft = request.writeCount > 0 && writer.isInOrder() && !writer.afterFlush(() -> onLeft(request));
        return request;
    }

    private void onLeft(Request request) {
        lock.lock();
        try {
            request.hasLeft = true;
            lock.signalResponse();
        } finally {
            lock.unlock();
        }
    }

    /** Whether all pending requests, if any, are early ones. */
    public boolean areAllEarly() {
        return open.values().stream().allMatch(request -> request.isEarly);
    }

    private Request begin(IntFunction<OutgoingFrame> frame, Runnable onResponse, boolean isAwaited) {
        assert lock.isHeld();
        if (isSealed) {
            return new Request(0, null, onResponse);
        }
        Request request = add(frame, onResponse);
        if (link.allows(LinkCall.REQUEST_FRAME)) {
            request.write(writer, isAwaited);
        }
        return request;
    }

    /**
     * Marks the session's last request as begun. Later requests are neither sent nor answered, because the broker
     * treats a frame for a closed session as a protocol violation. Their callers are released when the monitor is
     * closed.
     *
     * @param closeRequest null if the close of the connection closes the session
     */
    public void seal(Request closeRequest) {
        assert lock.isHeld();
        isSealed = true;
        close = closeRequest;
    }

    /** Whether the broker may have closed the session already. */
    public boolean isCloseSent() {
        return close != null && close.writeCount > 0;
    }

    public boolean isSealed() {
        return isSealed;
    }

    /** Sends a request and blocks until the response arrives. */
    public Request call(IntFunction<OutgoingFrame> frame, String what) throws JMSException {
        Request request = beginAwaited(frame);
        await(request, what);
        return request;
    }

    /** Like {@link #await}, but leaves the request incomplete if this is a shard that is unreachable or silent. */
    public void awaitIfReachable(Request request, String what) throws JMSException {
        try {
            link.await(request::isComplete, link.requestWait(LinkCall.SHARD_EXCHANGE, what));
        } finally {
            open.remove(request.number);
        }
    }

    /** Blocks until the request has succeeded or was rejected. */
    public void await(Request request, String what) throws JMSException {
        link.await(request::isComplete, link.responseWait(what));
    }

    /** Like {@link #await}, but ignores interrupts. */
    public void awaitUninterruptibly(Request request, String what) throws JMSException {
        link.awaitUninterruptibly(request::isComplete, link.responseWait(what));
    }

    /** Completes a request. A response to a request that is no longer pending is ignored. */
    public void complete(int number, ErrorCodeAndText refusal) {
        assert lock.isHeld();
        Request request = open.remove(number);
        if (request != null) {
            request.isComplete = true;
            request.rejection = refusal;
            request.onResponse.run();
            lock.signalResponse();
        }
    }

    /** Whether the request is pending. */
    public boolean isPending(int number) {
        return open.containsKey(number);
    }

    /** How many links the session has had. */
    public long replayCount() {
        return replayCount;
    }

    /** Resends the pending requests on a new link, oldest first. */
    public void replay() {
        replayCount++;
        for (Request request : List.copyOf(open.values())) {
            ErrorCodeAndText refusal = request.replayCheck.get();
            if (refusal != null) {
                complete(request.number, refusal);
            } else if (request.frame != null) {
                request.write(writer, false);
            }
        }
    }
}
