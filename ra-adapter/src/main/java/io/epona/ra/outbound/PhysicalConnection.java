package io.epona.ra.outbound;

import io.epona.jms.PoolableXAContext;
import io.epona.jms.destination.EponaDestination;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import jakarta.jms.Destination;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * A connection to the broker with one XA session, normally owned by a managed connection.
 *
 * <p>Consumers and temporary destinations cannot move to another connection, so the application's session or connection
 * pins the one that has them. If the pool wants to reuse a connection that is still pinned, it detaches it and opens a
 * replacement; the last pin then closes it.
 *
 * <p>A connection with a client id is closed instead of being pooled, so that others can take the id. Thread-safe.
 */
final class PhysicalConnection {
    private static final AsyncLogger LOG = AsyncLogger.of(PhysicalConnection.class);

    private final PoolableXAContext context;
    private final XAResource resource;
    private final Set<Pin> pins = new HashSet<>();
    private final Map<EponaDestination, JmsExceptionTranslator.Action> temporaries = new HashMap<>();
    private final Set<JMSContext> locals = ConcurrentHashMap.newKeySet();
    private final boolean hasClientId;
    private volatile State state = State.CHECKED_OUT;

    private volatile Consumer<JMSException> onFailure;
    private volatile boolean isBroken;
    /** The branch that the session works on, or null. */
    private volatile BranchXid branch;
    /**
     * A thread that has pinned this connection and is allocating from the pool, which may therefore return this one.
     */
    private volatile Thread returningUser;

    private enum State {
        CHECKED_OUT,
        POOLED,
        /** Closed to free its client id. The managed connection stays valid, and connects again for its next user. */
        RETIRED,
        DETACHED
    }

    /** Keeps the connection open and reserved. Refers weakly to its owner, so that leaks can be detected. */
    final class Pin extends WeakReference<Object> {
        private Pin(Object owner, ReferenceQueue<Object> leaks) {
            super(owner, leaks);
        }

        PhysicalConnection connection() {
            return PhysicalConnection.this;
        }

        /** Idempotent. */
        void release() {
            clear();
            unpin(this);
        }
    }

    /** Takes over the context, and closes it on failure. */
    PhysicalConnection(PoolableXAContext context, UnaryOperator<XAResource> wrapper, Consumer<JMSException> onFailure) {
        this.context = context;
        this.onFailure = onFailure;
        try {
            context.setAutoStart(false);
            hasClientId = context.getClientID() != null;
            resource = wrapper.apply(context.getXAResource());
            context.setExceptionListener(this::onException);
        } catch (JMSRuntimeException e) {
            close(context);
            throw e;
        }
    }

    private void onException(JMSException cause) {
        // After that error, the connection and its subscriber go on.
        if (!ErrorCode.SUBSCRIPTION_INTERRUPTED.label().equals(cause.getErrorCode())) {
            isBroken = true;
            onFailure.accept(cause);
        }
    }

    boolean hasFailed() {
        return isBroken || context.hasFailed() && !isRetired();
    }

    boolean isRetired() {
        return state == State.RETIRED;
    }

    PoolableXAContext context() {
        return context;
    }

    XAResource resource() {
        return resource;
    }

    BranchXid branch() {
        return branch;
    }

    void start(Xid xid, int flags) throws XAException {
        resource.start(xid, flags);
        branch = BranchXid.of(xid);
    }

    void end(Xid xid, int flags) throws XAException {
        try {
            resource.end(xid, flags);
        } finally {
            if (BranchXid.of(xid).equals(branch)) {
                branch = null;
            }
        }
    }

    /** Opens a session with its own mode, which is closed at the latest before the next user gets the connection. */
    JMSContext openLocal(int mode) {
        JMSContext local = context.createContext(mode);
        local.setAutoStart(false);
        locals.add(local);
        return local;
    }

    void closeLocal(JMSContext local) {
        if (locals.remove(local)) {
            close(local);
        }
    }

    /** Registers a temporary destination for deletion before the next user gets the connection. */
    synchronized void addTemporary(Destination destination, JmsExceptionTranslator.Action delete) {
        temporaries.keySet().removeIf(EponaDestination::isDeleted);
        temporaries.put((EponaDestination) destination, delete);
    }

    /** @param leaks receives the pin if its owner is garbage-collected without releasing it; may be null */
    synchronized Pin pin(Object owner, ReferenceQueue<Object> leaks) {
        Pin pin = new Pin(owner, leaks);
        pins.add(pin);
        return pin;
    }

    private synchronized void unpin(Pin pin) {
        if (pins.remove(pin)) {
            enter(state);
        }
    }

    void setReturningUser(Thread thread) {
        returningUser = thread;
    }

    /** Takes the connection out of the pool; false if it is retired, or pinned by someone other than the caller. */
    synchronized boolean checkOut() {
        if (state == State.POOLED && (pins.isEmpty() || returningUser == Thread.currentThread() && branch == null)) {
            enter(State.CHECKED_OUT);
        }
        return state == State.CHECKED_OUT;
    }

    /** Returns the connection to the pool. It is reset as soon as it has no pin. */
    synchronized void checkIn() {
        if (state == State.CHECKED_OUT) {
            enter(State.POOLED);
        }
    }

    /** Removes the connection from the pool permanently. It is closed as soon as it has no pin. */
    synchronized void detach() {
        onFailure = cause -> {};
        enter(State.DETACHED);
    }

    private void enter(State next) {
        state = next;
        if (!pins.isEmpty() || next == State.CHECKED_OUT) {
            return;
        }
        locals.forEach(this::closeLocal);
        if (next != State.POOLED) {
            close(context);
        } else if (hasClientId) {
            state = State.RETIRED;
            close(context);
        } else {
            reset();
        }
    }

    /** Clears the last user's state. A connection that cannot be reset counts as failed, so the pool replaces it. */
    private void reset() {
        if (hasFailed()) {
            return;
        }
        try {
            for (Map.Entry<EponaDestination, JmsExceptionTranslator.Action> temporary : temporaries.entrySet()) {
                if (!temporary.getKey().isDeleted()) {
                    temporary.getValue().run();
                }
            }
            temporaries.clear();
            context.stop();
            context.forgetEndedBranch();
        } catch (JMSException | JMSRuntimeException e) {
            isBroken = true;
            LOG.warn("pooled connection could not be reset and will be replaced: cause={}", e.getMessage());
        }
    }

    private void close(JMSContext closed) {
        boolean hadFailed = context.hasFailed();
        try {
            closed.close();
        } catch (JMSRuntimeException e) {
            if (!hadFailed) {
                LOG.warn("pooled connection did not close cleanly: cause={}", e.getMessage());
            }
        }
    }
}
