package io.epona.ra.outbound;

import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.function.Consumer;

/**
 * Applies the mode of an application's session. A JTA transaction that enlists it takes precedence. Otherwise, local
 * transactions and client acknowledgement use a second session on the pooled connection, since its XA session has
 * neither.
 *
 * <p>Single-threaded, except that any thread may close it.
 */
final class PooledSessionMode {
    private final PooledSessionBinding binding;
    private final SessionModePolicy policy;
    private final int requested;
    private PhysicalConnection owner;

    /** The second session; null until it is first needed. */
    private volatile JMSContext local;

    private volatile boolean hasUncommittedSends;

    PooledSessionMode(PooledSessionBinding binding, SessionModePolicy policy, int requested) {
        this.binding = binding;
        this.policy = policy;
        this.requested = requested;
    }

    /** The mode that applies to the calling thread now. */
    int current() throws JMSException {
        return isInJta() ? Session.SESSION_TRANSACTED : policy.effective(requested);
    }

    /** A pool without transaction support enlists nothing, so only the session's own mode can protect its messages. */
    private boolean isInJta() throws JMSException {
        return policy.honors(requested) ? binding.isEnlisted() : binding.isInTransaction();
    }

    JMSContext contextForSend() throws JMSException {
        if (requested != Session.SESSION_TRANSACTED || !isLocal()) {
            return binding.current().context();
        }
        JMSContext context = local();
        hasUncommittedSends = true;
        return context;
    }

    JMSContext contextForReceive() throws JMSException {
        return isLocal() ? local() : binding.pinned().context();
    }

    private boolean isLocal() throws JMSException {
        if (!SessionModePolicy.isExplicit(requested) || isInJta()) {
            return false;
        } else if (policy.effective(requested) != requested) {
            policy.onModeIgnored(requested);
            return false;
        }
        return true;
    }

    private synchronized JMSContext local() throws JMSException {
        owner = binding.pinned();
        if (local == null) {
            local = JmsExceptionTranslator.get(() -> owner.openLocal(requested));
        }
        return local;
    }

    /** Commits or rolls back. In a JTA transaction, the client rejects that with the specified exception. */
    void complete(String method, Consumer<JMSContext> completion) throws JMSException {
        if (current() != Session.SESSION_TRANSACTED) {
            throw new IllegalStateException("session is not transacted: method=" + method);
        } else if (isInJta()) {
            JmsExceptionTranslator.run(() -> completion.accept(binding.current().context()));
        } else if (local != null) {
            hasUncommittedSends = false;
            JmsExceptionTranslator.run(() -> completion.accept(local));
        }
    }

    void acknowledge() throws JMSException {
        if (current() == Session.CLIENT_ACKNOWLEDGE && local != null) {
            JmsExceptionTranslator.run(local::acknowledge);
        }
    }

    /** Does nothing in the automatic modes, where each message is acknowledged as it is received. */
    void recover() throws JMSException {
        if (current() == Session.SESSION_TRANSACTED) {
            throw new IllegalStateException("session is transacted: method=recover");
        } else if (local != null) {
            JmsExceptionTranslator.run(local::recover);
        }
    }

    /** Rolls back what was neither committed nor acknowledged. Idempotent. */
    synchronized void close() {
        if (hasUncommittedSends) {
            hasUncommittedSends = false;
            policy.onClosedWithUncommittedSends();
        }
        if (local != null) {
            owner.closeLocal(local);
        }
    }
}
