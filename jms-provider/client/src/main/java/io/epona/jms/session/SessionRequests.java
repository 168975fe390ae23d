package io.epona.jms.session;

import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;

/** What a session has asked of the broker and has no answer to yet. Guarded by the session's lock. */
public final class SessionRequests {
    private final SessionContext context;
    private final IntSupplier numbers;
    private final Map<Integer, Request> open = new LinkedHashMap<>();
    private boolean isSealed;
    /** Null unless the session is closed by a request of its own. */
    private Request close;

    /** @param numbers gives a number that no other request of the connection has */
    public SessionRequests(SessionContext context, IntSupplier numbers) {
        this.context = context;
        this.numbers = numbers;
    }

    /** One question. */
    public static final class Request {
        private final int number;
        private final Frame frame;
        private final Runnable onAnswer;
        private int writeCount;
        private boolean isAnswered;
        private Failure refusal;

        private Request(int number, Frame frame, Runnable onAnswer) {
            this.number = number;
            this.frame = frame;
            this.onAnswer = onAnswer;
        }

        public int number() {
            return number;
        }

        public boolean isAnswered() {
            return isAnswered;
        }

        /** Null if it was granted or has no answer yet. */
        public Failure refusal() {
            return refusal;
        }

        public void throwIfRefused() throws JMSException {
            if (refusal != null) {
                throw refusal.toException();
            }
        }

        /** Whether it was sent more than once, so that a broker that has done it already may refuse it. */
        public boolean isRepeated() {
            return writeCount > 1;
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

    /** A request whose frame is written by whoever adds it. The action runs with the session's lock held. */
    public Request addFrameless(Runnable onAnswer) {
        return add(number -> null, onAnswer);
    }

    private Request add(IntFunction<Frame> frame, Runnable onAnswer) {
        int number = numbers.getAsInt();
        Request request = new Request(number, frame.apply(number), onAnswer);
        open.put(number, request);
        return request;
    }

    /** Sends a request now or, without a link, once the session is opened on the next one. */
    public Request begin(IntFunction<Frame> frame, Runnable onAnswer) {
        return begin(frame, onAnswer, false);
    }

    /** As the other one, for a caller who waits for the answer next. */
    public Request beginAwaited(IntFunction<Frame> frame) {
        return begin(frame, () -> {}, true);
    }

    private Request begin(IntFunction<Frame> frame, Runnable onAnswer, boolean isAwaited) {
        assert context.monitor().isHeld();
        if (isSealed) {
            return new Request(0, null, onAnswer);
        }
        Request request = add(frame, onAnswer);
        if (context.phase().isLinked()) {
            request.write(context.writer(), isAwaited);
        }
        return request;
    }

    /**
     * Marks the session's last request as begun. Later requests are neither sent nor answered, because the broker treats a
     * frame for a closed session as a protocol violation. Their callers are released when the monitor is closed.
     *
     * @param closeRequest null if the close of the connection closes the session
     */
    public void seal(Request closeRequest) {
        assert context.monitor().isHeld();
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

    /** Sends a request and blocks until it is answered. */
    public Request ask(IntFunction<Frame> frame, String what) throws JMSException {
        Request request = beginAwaited(frame);
        await(request, what);
        return request;
    }

    /** Blocks until the request is answered, granted or refused. */
    public void await(Request request, String what) throws JMSException {
        context.monitor().await(request::isAnswered, context.answer(what));
    }

    /** As {@link #await}, but an interrupt does not end it. */
    public void awaitUninterruptibly(Request request, String what) throws JMSException {
        context.monitor().awaitUninterruptibly(request::isAnswered, context.answer(what));
    }

    /** The answer has come; one to a request that was given up is of no interest any more. */
    public void answer(int number, Failure refusal) {
        assert context.monitor().isHeld();
        Request request = open.remove(number);
        if (request != null) {
            request.isAnswered = true;
            request.refusal = refusal;
            request.onAnswer.run();
            context.monitor().signalAnswer();
        }
    }

    /** Whether an answer is awaited. */
    public boolean isOpen(int number) {
        return open.containsKey(number);
    }

    /** Writes what has no answer, oldest first: the session is on a new link. */
    public void replay() {
        for (Request request : List.copyOf(open.values())) {
            if (request.frame != null) {
                request.write(context.writer(), false);
            }
        }
    }
}
