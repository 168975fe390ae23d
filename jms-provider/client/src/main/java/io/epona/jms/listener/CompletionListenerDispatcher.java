package io.epona.jms.listener;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.CloseDeadline;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.transport.ChunkedQueue;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;

/**
 * Reports the outcomes of a session's asynchronous sends to their completion listeners, one at a time and in send
 * order. It runs independently of the session's message listeners, which may be waiting for a completion. Guarded by
 * the session's monitor.
 */
public final class CompletionListenerDispatcher {
    private final SessionLink link;
    private final SessionLock lock;
    private final SerialListenerInvoker invoker;
    private final ChunkedQueue<AsyncSend> unreported = new ChunkedQueue<>();
    private final CompletionBacklog backlog;
    private long addedCount;
    /**
     * The number of sends, counted from the session's first, that are reported at once even if their outcome is
     * unknown.
     */
    private long givenUpCount;
    /** The completions being reported; valid while the invoker has a current invocation. */
    private CompletionRun running;
    /** A send whose rejection may have been taken and lost, so that it would look confirmed; usually null. */
    private AsyncSend inDoubt;

    /** @param backlogLimit the bytes of messages that may await their listeners; 0 for no limit */
    public CompletionListenerDispatcher(SessionLink link, ListenerThreadPool threads, int backlogLimit) {
        this.link = link;
        this.lock = link.lock();
        invoker = new SerialListenerInvoker(lock, threads, this::next);
        backlog = new CompletionBacklog(backlogLimit, link, threads, invoker::thread);
    }

    /**
     * Blocks while too many asynchronous sends await their listeners. A listener that would wait for itself, directly
     * or through the listeners of other sessions, does not block. The caller must hold no lock that a listener needs.
     *
     * @param timeoutMs 0 for no limit
     */
    public void awaitRoom(int timeoutMs, String destination) throws JMSException {
        backlog.awaitRoom(timeoutMs, destination);
    }

    /** Lock held. */
    public void add(AsyncSend completion) {
        assert lock.isHeld();
        unreported.add(completion);
        backlog.add(completion);
        addedCount++;
        if (unreported.size() == 1) {
            // Outcomes are reported in order, so only the first unreported send can give the dispatcher new work.
            lock.signalArrival();
        }
    }

    /** Requests a thread if an outcome can be reported. Lock held. */
    public void scheduleIfReady() {
        assert lock.isHeld();
        AsyncSend first = unreported.peek();
        if (first != null && (first.isReady() || isGivenUp())) {
            invoker.schedule();
        }
    }

    private boolean isGivenUp() {
        return link.hasFailed() || addedCount - unreported.size() < givenUpCount;
    }

    private ListenerInvocation next() {
        CompletionRun run = null;
        for (AsyncSend first = unreported.peek(); first != null; first = unreported.peek()) {
            boolean isReady = first.isReady();
            if (!isReady && !isGivenUp() || run != null && !run.accepts(first)) {
                break;
            }
            run = run == null ? new CompletionRun(first.producer(), backlog, unreported.size()) : run;
            if (!tryAdd(run, first, isReady)) {
                run = run.size() == 0 ? null : run;
                break;
            }
        }
        running = run;
        backlog.onListenerStarted();
        return run;
    }

    private boolean tryAdd(CompletionRun run, AsyncSend first, boolean isReady) {
        try {
            run.add(first, isReady && first != inDoubt ? first.takeRejection() : unknown());
            unreported.poll();
            return true;
        } catch (Throwable e) {
            inDoubt = first;
            lock.scope().fail(e);
            return false;
        }
    }

    private JMSException unknown() {
        String text = "outcome of the send is unknown: ";
        try {
            link.checkAlive();
            return JmsExceptionFactory.of(ErrorCode.OUTCOME_UNKNOWN, text + "closed before it was confirmed");
        } catch (JMSException e) {
            return JmsExceptionFactory.of(ErrorCode.OUTCOME_UNKNOWN, text + e.getMessage(), e);
        }
    }

    /** The thread of the running listener; null if there is none. Takes the lock. */
    public Thread thread() {
        lock.lock();
        try {
            return invoker.thread();
        } finally {
            lock.unlock();
        }
    }

    /** Whether the caller is a completion listener of this session. */
    public boolean isListenerThread() {
        return invoker.isListenerThread();
    }

    /** Whether the caller is the completion listener of one of this producer's sends. */
    public boolean isListenerOf(MessageProducer producer) {
        return isListenerThread() && running.producer() == producer;
    }

    /** @throws jakarta.jms.IllegalStateException if called from a completion listener, which would wait for itself */
    public void checkNotInListener(String method) throws JMSException {
        if (isListenerThread()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE, "not allowed in a completion listener: method=" + method);
        }
    }

    private long reportedCount() {
        return addedCount - unreported.size() - (invoker.current() == null ? 0 : running.size());
    }

    /** Blocks until the listeners of all sends so far have returned. */
    public void await() throws JMSException {
        lock.lock();
        try {
            long count = addedCount;
            while (reportedCount() < count) {
                lock.awaitArrival();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw JmsExceptionFactory.of(
                    ErrorCode.INTERRUPTED, "interrupted while waiting for completion listeners", e);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Like {@link #await}, for a close: sends that are unconfirmed at the deadline are reported with an unknown
     * outcome.
     */
    public void end(CloseDeadline deadline) {
        lock.lock();
        try {
            long count = addedCount;
            if (!link.awaitArrival(() -> reportedCount() >= count, deadline, "sendCompletions")) {
                giveUp(count);
                lock.awaitArrival(() -> reportedCount() >= count);
            }
        } finally {
            lock.unlock();
        }
    }

    private void giveUp(long count) {
        givenUpCount = Math.max(givenUpCount, count);
        lock.signalArrival();
    }

    /** Blocks until all listeners have returned, including those of sends that listeners make. A timeout is logged. */
    public void awaitAll(CloseDeadline deadline) {
        lock.lock();
        try {
            link.awaitArrival(() -> reportedCount() == addedCount, deadline, "sendCompletions");
        } finally {
            lock.unlock();
        }
    }

    /** As {@link #awaitAll}, for a caller that retries. Returns whether all listeners have returned. */
    public boolean pollAll(long timeoutMs) {
        lock.lock();
        try {
            return lock.pollArrival(() -> reportedCount() == addedCount, timeoutMs);
        } finally {
            lock.unlock();
        }
    }

    /** Stops waiting for confirmations, for current and future sends. */
    public void abandonAll() {
        lock.lock();
        try {
            giveUp(Long.MAX_VALUE);
        } finally {
            lock.unlock();
        }
    }
}
