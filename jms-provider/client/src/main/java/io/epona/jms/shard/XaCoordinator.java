package io.epona.jms.shard;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.ClientSession;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.link.TransactionParticipant;
import io.epona.jms.session.ErrorCodeAndText;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.jms.xa.BranchPlacements;
import io.epona.jms.xa.EndedXaBranchGuard;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.jms.xa.XaBranchInfo;
import io.epona.jms.xa.XaResponse;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Starts and ends the XA branches of a JMS session, whose {@link XaAssociation} it owns; the shards only take part. A
 * branch starts on a shard when it is first needed there: before a send, or at the end of an association that has
 * received from it. Without shards it starts at once. Any thread; methods block like those of
 * {@link SessionXaBranches}.
 */
public final class XaCoordinator {
    private final SessionShards shards;
    private final SessionLock lock;
    private final BranchPlacements placements;
    private final ShardedBranchCompleter completer;
    private final EndedXaBranchGuard guard = new EndedXaBranchGuard();
    private final XaAssociation association = new XaAssociation();

    private long timeoutMs;
    private boolean hasWithheldDelivery;
    private WeakReference<XAResource> resource = new WeakReference<>(null);

    XaCoordinator(SessionShards shards, SharedClientResources resources) {
        this.shards = shards;
        this.lock = shards.lock();
        this.placements = resources.placements();
        this.completer = new ShardedBranchCompleter(shards, resources);
    }

    /** Registers the XAResource through which transaction managers reach the session. */
    public void setResource(XAResource newResource) {
        resource = new WeakReference<>(newResource);
        shards.first().branches().setResource(newResource);
    }

    /** Whether the session is between a start and an end. */
    public boolean isAssociated() {
        return association.current() != null;
    }

    /** See {@link EndedXaBranchGuard#check}. Lock held. */
    public void checkBranchNotEnded() throws JMSException {
        guard.check();
    }

    /** Whether {@link #checkBranchNotEnded} throws. Lock held. */
    public boolean isBranchEndedElsewhere() {
        return guard.isBlocked();
    }

    /** Whether a message may be delivered now; if not, the consumers are woken when it may. Lock held. */
    public boolean mayDeliver() {
        hasWithheldDelivery |= association.isEnding();
        return !association.isEnding();
    }

    /** A message listener of the session has returned. Lock held. */
    public void onListenerReturned() {
        guard.onListenerReturned();
    }

    /** Stops {@link #checkBranchNotEnded} from throwing. */
    public void forgetEndedBranch() {
        wakeIf(guard::unblock);
    }

    private void wakeIf(BooleanSupplier isUnblocked) {
        lock.lock();
        try {
            if (isUnblocked.getAsBoolean()) {
                shards.opened().forEach(session -> session.receiving().wakeConsumers());
            }
        } finally {
            lock.unlock();
        }
    }

    /** Whether the connection has failed permanently. */
    public boolean hasFailed() {
        return shards.first().branches().hasFailed();
    }

    /**
     * Associates the session with a branch.
     *
     * @param branchTimeoutMs after which a shard rolls back a new branch unless it is prepared, 0 for the broker's
     *     default
     * @param inListener whether the caller is a message listener of the session
     */
    public void start(BranchXid xid, BranchStart kind, long branchTimeoutMs, boolean inListener)
            throws JMSException, XAException {
        boolean isSharded = shards.map() != null;
        lock.lock();
        try {
            association.beginStart(xid, kind);
        } finally {
            lock.unlock();
        }
        BranchPlacements.Placement placement = null;
        try {
            placement = isSharded ? placeOnShards(xid, kind) : startAtOnce(xid, kind, branchTimeoutMs);
        } finally {
            finishStart(placement, branchTimeoutMs, inListener);
        }
        if (isSharded && kind != BranchStart.BEGIN) {
            // A shard holds back the groups that the branch has consumed from until a session is in it again.
            enlistOn(placement.shards());
        }
    }

    private BranchPlacements.Placement startAtOnce(BranchXid xid, BranchStart kind, long branchTimeoutMs)
            throws JMSException, XAException {
        shards.first().branches().start(xid, kind, branchTimeoutMs, true);
        BranchPlacements.Placement found = kind == BranchStart.BEGIN ? null : placements.find(xid);
        BranchPlacements.Placement placement = found == null ? placements.create(xid) : found;
        placement.add(0);
        placement.onUsed(0);
        return placement;
    }

    /**
     * Starts or joins a branch in the client alone. No shard is asked yet, so this throws the XA errors that a broker
     * would.
     */
    private BranchPlacements.Placement placeOnShards(BranchXid xid, BranchStart kind) throws JMSException, XAException {
        lock.lock();
        try {
            shards.link().checkAlive();
        } finally {
            lock.unlock();
        }
        BranchPlacements.Placement placement = placements.find(xid);
        if (kind == BranchStart.BEGIN && placement != null) {
            throw XaResponse.duplicateBranch(xid);
        } else if (kind != BranchStart.BEGIN && placement == null) {
            throw XaResponse.unknownJoin(xid);
        } else if (placement != null && !placement.isOpen()) {
            throw XaResponse.failure(XAException.XAER_PROTO, "branch is prepared or being rolled back: xid=" + xid);
        }
        return placement == null ? placements.create(xid) : placement;
    }

    /** @param placement null if the start has failed */
    private void finishStart(BranchPlacements.Placement placement, long branchTimeoutMs, boolean inListener) {
        wakeIf(() -> {
            if (placement == null) {
                association.onStartFailed();
                return false;
            }
            association.onStarted(placement);
            timeoutMs = branchTimeoutMs;
            return guard.onStarted(inListener);
        });
    }

    /** Starts the current branch, if there is one, on the shard of a send. Lock held. */
    void beforeSend(ClientSession session) throws JMSException {
        guard.check();
        if (isAssociated() && !association.isEnding()) {
            enlist(session);
        }
    }

    /** Notes that a send stays on the shard that {@link #beforeSend} was given. Lock held. */
    void onRouted(ClientSession session) {
        if (isAssociated()) {
            association.current().onSent(session.shard());
        }
    }

    /**
     * Keeps the current branch's rollback from counting as a failed delivery, because an unreachable shard or a move
     * has caused it. Lock held.
     */
    void markUncounted() {
        if (isAssociated()) {
            association.current().markUncounted();
        }
    }

    /** A shard was removed with messages that the session has received. Lock held. */
    void onLostWork(ErrorCodeAndText cause) {
        if (isAssociated()) {
            association.current().markRollbackOnly(cause.text());
        }
    }

    /** Moves the session's received messages into the branch, since the close would otherwise requeue them. */
    void beforeClose() {
        if (isAssociated()) {
            enlistIf(session -> session.transactions().hasWork());
        }
    }

    private void enlistOn(int set) {
        try {
            for (int shard : ShardSets.list(set)) {
                shards.on(shard);
            }
        } catch (JMSException closed) {
            // The session can add no work to the branch any more.
            return;
        }
        enlistIf(session -> ShardSets.contains(set, session.shard()));
    }

    /**
     * Starts the current branch on the selected shards. A failure is reported only when the branch ends. Interrupts are
     * deferred, as at the end of a branch.
     */
    private void enlistIf(Predicate<ClientSession> isNeeded) {
        boolean wasInterrupted = Thread.interrupted();
        lock.lock();
        try {
            for (ClientSession session : shards.opened()) {
                try {
                    if (isAssociated() && isNeeded.test(session)) {
                        enlist(session);
                    }
                } catch (JMSException e) {
                    wasInterrupted |= Thread.interrupted();
                }
            }
        } finally {
            lock.unlock();
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Starts or joins the current branch on one shard. Any failure makes the branch rollback-only, except the removal
     * of a shard that it has not used. Lock held.
     */
    private void enlist(ClientSession session) throws JMSException {
        BranchPlacements.Placement placement = association.current();
        boolean wasEnding = association.isEnding();
        if (session.transactions().hasWork()) {
            placement.onReceived(session.shard());
        }
        if (session.branches().work().isActive()) {
            return;
        }
        try {
            if (placement.rollbackReason() == null) {
                session.branches().requests().awaitEarlierCommits();
                session.branches().setResource(resource.get());
                session.branches()
                        .start(
                                placement.xid(),
                                ShardSets.contains(placement.shards(), session.shard())
                                        ? BranchStart.JOIN
                                        : BranchStart.BEGIN,
                                timeoutMs,
                                false);
                placement.add(session.shard());
                if (association.current() == placement && association.isEnding() == wasEnding) {
                    return;
                }
                // Another thread has ended the association meanwhile, without this shard.
                placement.markRollbackOnly("branch was ended during a send");
                session.branches().end(placement.xid(), BranchEnd.FAIL);
            }
        } catch (JMSException | XAException e) {
            if (shards.isRemoved(session) && !placement.isUsed(session.shard())) {
                return;
            }
            if (shards.isUnreachable(session.shard())) {
                placement.markUncounted();
            }
            placement.markRollbackOnly(
                    "branch could not start on a shard: shard=" + session.shard() + " cause=" + e.getMessage());
        }
        throw JmsExceptionFactory.of(
                ErrorCode.TRANSACTION_ROLLED_BACK,
                "transaction is rollback-only: reason=" + placement.rollbackReason());
    }

    /** Suspends or ends the association with a branch. */
    public void end(BranchXid xid, BranchEnd kind) throws JMSException, XAException {
        BranchPlacements.Placement placement = beginEnd(xid, kind);
        if (placement == null) {
            endAgain(xid, kind);
            return;
        }
        // After a timeout or an interrupt, the session's part may still be alive.
        XaAssociation.Exit exit = XaAssociation.Exit.ENDED;
        try {
            if (shards.map() != null && kind == BranchEnd.FAIL) {
                placement.markRollbackOnly("ended with TMFAIL");
            } else if (shards.map() != null) {
                enlistIf(session -> session.transactions().hasWork());
            }
            completer.markIfUncounted(placement);
            endOn(shards.opened().iterator(), xid, placement.rollbackReason() == null ? kind : BranchEnd.FAIL);
            if (kind != BranchEnd.FAIL && placement.rollbackReason() != null) {
                XaResponse.rolledBack(XAException.XA_RBCOMMFAIL, placement.rollbackReason())
                        .check();
            }
            exit = XaAssociation.Exit.of(kind);
        } catch (XAException e) {
            exit = XaAssociation.Exit.FAILED;
            throw e;
        } finally {
            completer.markIfUncounted(placement);
            finishEnd(placement, exit);
        }
    }

    /**
     * Begins to end the association with a branch, and returns the branch. Returns null if the session is not
     * associated with it.
     */
    private BranchPlacements.Placement beginEnd(BranchXid xid, BranchEnd kind) {
        lock.lock();
        try {
            if (!association.beginEnd(xid)) {
                return null;
            } else if (kind != BranchEnd.SUSPEND) {
                guard.onEnded(xid);
                if (guard.isBlocked()) {
                    association.current().whenCommitted(() -> wakeIf(() -> guard.onCommitted(xid)));
                }
                lock.signalArrival();
            }
            return association.current();
        } finally {
            lock.unlock();
        }
    }

    /** Ends the association on all shards, even if one throws. */
    private void endOn(Iterator<ClientSession> sessions, BranchXid xid, BranchEnd kind)
            throws JMSException, XAException {
        ClientSession session = sessions.next();
        try {
            session.branches().end(xid, kind);
        } catch (JMSException e) {
            // The prepare finds out whether the branch has lost work with that shard.
            if (!shards.isRemoved(session)) {
                throw e;
            }
        } finally {
            if (sessions.hasNext()) {
                endOn(sessions, xid, kind);
            }
        }
    }

    private void finishEnd(BranchPlacements.Placement placement, XaAssociation.Exit exit) {
        wakeIf(() -> {
            if (placement.rollbackReason() != null) {
                // No shard's branch has these messages, and they must not become part of the next transaction.
                shards.opened().stream()
                        .filter(session -> session.transactions().hasWork())
                        .forEach(session -> {
                            if (placement.isUncounted()) {
                                session.transactions().markUncounted();
                            }
                            session.transactions().beginRecovery();
                        });
            }
            association.onEnded(exit);
            lock.signalResponse();
            boolean hadWithheld = hasWithheldDelivery;
            hasWithheldDelivery = false;
            return hadWithheld;
        });
    }

    /**
     * Ends a branch that the session has already left. The broker has the work, so only a failure needs action. WildFly
     * ends a joined part twice: when its connection closes, and at commit.
     */
    private void endAgain(BranchXid xid, BranchEnd kind) throws JMSException, XAException {
        lock.lock();
        try {
            BranchPlacements.Placement placement = association.endAgain(xid, kind);
            if (kind != BranchEnd.FAIL) {
                return;
            } else if (shards.map() == null) {
                shards.first().branches().fail(xid);
            } else {
                placement.markRollbackOnly("ended with TMFAIL");
            }
            association.onFailed(placement);
        } finally {
            lock.unlock();
        }
    }

    /** See {@link SessionXaBranches#complete}. */
    public int complete(BranchVerb verb, BranchXid xid) throws JMSException, XAException {
        if (verb == BranchVerb.ROLLBACK) {
            awaitNotAssociated(xid);
        }
        boolean mayBeUndone = true;
        try {
            int result = completer.complete(verb, xid);
            mayBeUndone = verb == BranchVerb.ROLLBACK;
            return result;
        } finally {
            if (mayBeUndone) {
                returnPrefetchedToTargets();
            }
        }
    }

    /** A move's target may have let this session pass the messages of a branch, which now come first again. */
    private void returnPrefetchedToTargets() {
        lock.lock();
        try {
            for (ClientSession session : shards.targetsOfMove()) {
                TransactionParticipant part = session.transactions();
                boolean isIdle = !isAssociated() && !shards.isClosing() && part.canCommit() && !part.hasWork();
                if (isIdle && session.consumers().hasConsumers()) {
                    part.beginRecovery();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits for an end of the branch that is in progress, and throws if the session is still associated with it. A
     * transaction manager's timeout thread may roll back while the application's thread is ending the branch.
     */
    private void awaitNotAssociated(BranchXid xid) throws JMSException, XAException {
        lock.lock();
        try {
            SessionLink link = shards.link();
            link.awaitUninterruptibly(
                    () -> !association.isIn(xid) || !association.isEnding() || link.hasFailed(),
                    SessionLink.Wait.unlimited("end branch xid=" + xid));
            if (association.isIn(xid) && !link.hasFailed()) {
                throw XaResponse.failure(
                        XAException.XAER_PROTO, "a session is still associated with the XA branch: xid=" + xid);
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Lists the branches of all shards like {@link SessionXaBranches#list}; one that is on several appears once for
     * each.
     */
    public List<XaBranchInfo> list(boolean isAll) throws JMSException {
        List<XaBranchInfo> branches = new ArrayList<>();
        for (ClientSession session : shards.all()) {
            branches.addAll(session.branches().list(isAll));
        }
        return branches;
    }

    /** See {@link SessionXaBranches#queryDefaultTimeoutMs}. */
    public long queryDefaultTimeoutMs() throws JMSException, XAException {
        if (!shards.isConnected(0)) {
            for (ClientSession session : shards.all()) {
                if (shards.isConnected(session.shard())) {
                    return session.branches().queryDefaultTimeoutMs();
                }
            }
        }
        return shards.first().branches().queryDefaultTimeoutMs();
    }
}
