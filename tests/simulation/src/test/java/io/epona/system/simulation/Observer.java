package io.epona.system.simulation;

import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.history.Outcome;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Writes the trace of a trial, counts what has occurred in it, and judges whether an exception is allowed. */
final class Observer {
    /** The errors that a fault, a limit or a permission may cause. Any other code shows a bug in client or broker. */
    private static final Set<ErrorCode> EXPLICABLE = EnumSet.of(
            ErrorCode.CONNECT_FAILED,
            ErrorCode.TOO_MANY_CONNECTIONS,
            ErrorCode.SEND_TIMED_OUT,
            ErrorCode.RESOURCES_EXHAUSTED,
            ErrorCode.TRANSACTION_ROLLED_BACK,
            ErrorCode.OUTCOME_UNKNOWN,
            ErrorCode.TAKEN_BY_OTHERS,
            ErrorCode.ACK_TIMED_OUT,
            ErrorCode.INTERRUPTED,
            ErrorCode.FORGED_SENDER,
            ErrorCode.NOT_AUTHORIZED);

    private static final String KEY_MOVED = "key has moved to another shard";
    private static final String KEPT_WAITING = "kept consumers waiting during a move";
    private static final String FORGOTTEN = "no longer remembers it";

    /** Texts that tell apart the causes behind one code. */
    static final List<String> CAUSES = List.of(
            "destination is full",
            "heap budget is exhausted",
            "disk is full",
            "broker is unreachable",
            "not allowed:",
            "quota=sendBytesPerSecond");

    private final VirtualScheduler scheduler;
    private final Scenario scenario;
    private Consumer<String> trace;
    private Set<String> occurred;

    /** @param occurred collects the kinds of faults and outcomes */
    Observer(VirtualScheduler scheduler, Scenario scenario, Consumer<String> trace, Set<String> occurred) {
        this.scheduler = scheduler;
        this.scenario = scenario;
        this.trace = trace;
        this.occurred = occurred;
    }

    void trace(String text) {
        String who = Thread.currentThread() instanceof Coroutine own ? own.getName() : "world";
        trace.accept(TimeUnit.NANOSECONDS.toMicros(scheduler.nowNs()) + " us " + who + ": " + text);
    }

    /** Ignores what the threads do while they are aborted. */
    void stopTracing() {
        trace = _ -> {};
        occurred = new HashSet<>();
    }

    /** Traces an event of a kind that the fixed seeds must reach. */
    void count(String kind, String details) {
        occurred.add(kind);
        trace(kind + " " + details);
    }

    /**
     * Judges the exception of a call, and clears the caller's interrupt.
     *
     * @param mayBeRejected whether the call may fail even in a healthy scenario
     * @return what the exception says about the effect of the call
     */
    Outcome onException(String call, Object subject, JMSException e, boolean mayBeRejected) {
        Thread.interrupted();
        ErrorCode code = codeOf(e);
        count(call + " " + code, subject + " " + e.getMessage());
        CAUSES.stream().filter(e.getMessage()::contains).forEach(occurred::add);
        if (e.getMessage().contains("disk is full") && !scenario.faults().contains(Fault.FULL_DISK)) {
            occurred.add("backlog fills the disk");
        }
        if (e.getMessage().contains(FORGOTTEN)) {
            onForgotten(e);
        }
        boolean isUnknown = code == ErrorCode.OUTCOME_UNKNOWN || code == ErrorCode.INTERRUPTED;
        if (e.getMessage().contains(ErrorCode.ACK_TIMED_OUT.label())
                && !scenario.has(isRecall(e) ? Feature.SHARD_MOVES : Feature.ACK_TIMEOUT)) {
            fail("acknowledgement timed out without a timeout: call=" + call + " " + e.getMessage(), e);
        } else if (!EXPLICABLE.contains(code)
                && !(code == ErrorCode.WRONG_SHARD && scenario.has(Feature.SHARD_MOVES))) {
            fail("unexpected exception: call=" + call + " " + e.getMessage(), e);
        } else if (scenario.isHealthy() && (isUnknown || !mayBeRejected) && !hasMissedPause(e)) {
            fail("call failed without a fault: call=" + call + " " + e.getMessage(), e);
        }
        return isUnknown ? Outcome.UNKNOWN : Outcome.REJECTED;
    }

    static boolean isRecall(JMSException e) {
        return e.getMessage().contains("a move between shards waits for an incomplete batch");
    }

    /**
     * A slow link may take longer for a large message than a move waits during its pause. A transacted send fails at
     * its commit. If the shard is removed before it responds, the outcome is unknown.
     */
    private boolean hasMissedPause(JMSException e) {
        ErrorCode code = codeOf(e);
        boolean isRolledBack = code == ErrorCode.TRANSACTION_ROLLED_BACK && hasMissedPause(e.getMessage());
        boolean isResponsePending =
                code == ErrorCode.OUTCOME_UNKNOWN && e.getMessage().contains("shard was removed");
        return (code == ErrorCode.WRONG_SHARD || isRolledBack || isResponsePending) && mayMissPause();
    }

    /** Like the above, for the reason of an XA branch's rollback. */
    boolean hasMissedPause(String rollbackReason) {
        return mayMissPause()
                && Stream.of(KEY_MOVED, KEPT_WAITING, "a shard was removed").anyMatch(rollbackReason::contains);
    }

    private boolean mayMissPause() {
        return scenario.has(Feature.SHARD_MOVES)
                && scenario.has(Feature.SLOW_MACHINE)
                && scenario.has(Feature.LARGE_MESSAGES);
    }

    private void onForgotten(JMSException e) {
        boolean isTiny = scenario.has(Feature.TINY_TABLES);
        if (isTiny != scenario.has(Feature.LONG_OUTAGE)) {
            occurred.add(isTiny ? "forgotten rejection" : "forgotten producer");
        } else if (!isTiny) {
            fail("outcome was forgotten within the broker's bounds: " + e.getMessage(), e);
        }
    }

    static ErrorCode codeOf(JMSException e) {
        return ErrorCode.of(Integer.parseInt(e.getErrorCode().substring("EPONA-".length())));
    }

    /** Ends the trial. Unlike an exception, this also works in a listener. */
    void fail(String problem, Exception cause) {
        scheduler.fail(new AssertionError(problem, cause));
    }
}
