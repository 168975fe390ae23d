package io.epona.ra.outbound;

import io.epona.logging.AsyncLogger;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether the sessions of a connection factory have local transactions and client acknowledgement outside JTA.
 * Either choice loses messages for an application that expects the other, so each has a warning. Thread-safe.
 */
final class SessionModePolicy {
    private static final AsyncLogger LOG = AsyncLogger.of(SessionModePolicy.class);
    /** The number of stack frames that are searched for a server's injected context. */
    private static final int INJECTION_DEPTH = 20;

    private final boolean isHonored;
    private final boolean isInServer;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final AtomicLong uncommittedCloses = new AtomicLong();

    SessionModePolicy(boolean isHonored, boolean isInServer) {
        this.isHonored = isHonored;
        this.isInServer = isInServer;
    }

    /** Applications in a server often pass 0 as a placeholder, which equals {@link Session#SESSION_TRANSACTED}. */
    static int modeOf(boolean isTransacted, int mode) {
        if (isTransacted) {
            return Session.SESSION_TRANSACTED;
        }
        return mode == Session.SESSION_TRANSACTED ? Session.AUTO_ACKNOWLEDGE : mode;
    }

    /**
     * The mode for a new context. An injected context rejects {@code commit} and {@code acknowledge}, so honouring its
     * {@code JMSSessionMode} would discard every send and repeat every delivery.
     */
    int modeOfContext(int requested) {
        return isInServer && honors(requested) && isInjecting() ? Session.AUTO_ACKNOWLEDGE : requested;
    }

    /**
     * No API reveals an injection. But each server injects a wrapper, which creates the context during its first call.
     */
    private static boolean isInjecting() {
        return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
                .walk(frames -> frames.limit(INJECTION_DEPTH)
                        .map(StackWalker.StackFrame::getDeclaringClass)
                        .anyMatch(JMSContext.class::isAssignableFrom));
    }

    /** Whether the application has asked to commit or acknowledge, and may do so. */
    boolean honors(int requested) {
        return isHonored && isExplicit(requested);
    }

    /** Whether it is the application that commits or acknowledges. */
    static boolean isExplicit(int mode) {
        return mode == Session.SESSION_TRANSACTED || mode == Session.CLIENT_ACKNOWLEDGE;
    }

    /** Only a server may ignore a mode. Outside one, a mode that is not honoured is rejected. */
    void check(int mode) throws JMSException {
        if (mode < Session.SESSION_TRANSACTED || mode > Session.DUPS_OK_ACKNOWLEDGE) {
            throw new JMSException("session mode not allowed: mode=" + mode + " allowed=0..3");
        } else if (!isInServer && effective(mode) != mode) {
            throw new JMSException("the resource adapter has no local transactions or client acknowledgement: mode="
                    + mode + " remedy=\"set honorSessionMode=true, or use io.epona.jms.EponaConnectionFactory\"");
        }
    }

    /** The mode that applies outside a JTA transaction. */
    int effective(int requested) {
        return isExplicit(requested) && !isHonored ? Session.AUTO_ACKNOWLEDGE : requested;
    }

    void onModeIgnored(int requested) {
        if (!hasWarned.getAndSet(true)) {
            LOG.warn(
                    "session mode is ignored outside a JTA transaction, so a message whose processing fails is lost:"
                            + " application={} mode={} remedy=\"set honorSessionMode=true on the connection factory\"",
                    PooledConnectionName.name(),
                    requested == Session.SESSION_TRANSACTED ? "SESSION_TRANSACTED" : "CLIENT_ACKNOWLEDGE");
        }
    }

    /**
     * Repeats its warning ever more rarely, since the first case may have been a harmless failure of another
     * application.
     */
    void onClosedWithUncommittedSends() {
        long times = uncommittedCloses.incrementAndGet();
        if (Long.bitCount(times) == 1) {
            LOG.warn(
                    "transacted session was closed without a commit, so its sends are rolled back: application={}"
                            + " times={} remedy=\"commit it, or set honorSessionMode=false on the connection factory\"",
                    PooledConnectionName.name(),
                    times);
        }
    }
}
