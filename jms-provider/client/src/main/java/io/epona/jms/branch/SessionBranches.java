package io.epona.jms.branch;

import io.epona.jms.receive.Acknowledgements;
import io.epona.jms.receive.Consumers;
import io.epona.jms.send.Sends;
import io.epona.jms.session.LinkPhase;
import io.epona.jms.session.SessionContext;
import io.epona.jms.session.SessionMonitor;
import io.epona.jms.session.SessionRequests;
import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * The work of a session on branches of distributed transactions. Between {@link #start} and {@link #end} what it sends and
 * consumes belongs to the branch. Any thread; methods that block say so, and wait out an outage. Those that end a branch
 * wait through interrupts, too: a thread that was interrupted rolls back, and nobody would do that for it again.
 */
public final class SessionBranches {
    private final SharedBranches shared;
    private final SessionContext context;
    private final Owner owner;
    private final BranchLink link;
    private final Consumers consumers;
    private final Acknowledgements acknowledgements;
    private final SessionRequests requests;
    private final StrandedWork stranded = new StrandedWork();
    private final EndedParts ended;

    private final Set<BranchXid> suspended = new HashSet<>();
    private final BranchEnds ends;
    private final BranchWorkLog work;
    private final BranchRequests exchange;

    private int lastPart;
    /** What a transaction manager ends branches by, as long as it has it. */
    private volatile WeakReference<XAResource> resource = new WeakReference<>(null);

    /** The session, as its branches need it. */
    public interface Owner {
        /** Throws if the broker does not know the session any more. Lock held. */
        void checkNotEnded() throws JMSException;

        /** Has listeners and receivers look for messages: there may be some that they were not to see until now. Lock held. */
        void offer();

        /** Forgets closed consumers of which the broker needs to hear nothing more. Lock held. */
        void forgetSettled();

        /**
         * A branch that it has worked on has ended. Blocks.
         *
         * @param isUndone whether the broker has back what it consumed
         */
        void onBranchOver(boolean isUndone) throws JMSException;
    }

    public SessionBranches(
            SessionContext context,
            Owner owner,
            BranchLink link,
            Sends sends,
            Consumers consumers,
            Acknowledgements acknowledgements,
            SessionRequests requests) {
        this.shared = link.sharedBranches();
        this.context = context;
        this.owner = owner;
        this.link = link;
        this.consumers = consumers;
        this.acknowledgements = acknowledgements;
        this.requests = requests;
        this.ended = new EndedParts(consumers.fence());
        this.work = new BranchWorkLog(context, sends, ended);
        this.ends = new BranchEnds(context, requests);
        this.exchange = new BranchRequests(context, owner, requests, ends);
    }

    public BranchWorkLog work() {
        return work;
    }

    public BranchRequests requests() {
        return exchange;
    }

    /** Names that by which transaction managers speak to the session. */
    public void setResource(XAResource newResource) {
        resource = new WeakReference<>(newResource);
    }

    /** Whether a transaction manager, or an application, can still speak to the session. */
    boolean isReachable() {
        return resource.get() != null;
    }

    /**
     * Throws if the application works on, as it believes, in a branch that the transaction manager has ended. Lock held.
     *
     * @throws jakarta.jms.TransactionRolledBackException if so
     */
    public void checkNotStranded() throws JMSException {
        assert context.monitor().isHeld();
        stranded.check();
    }

    /** Whether {@link #checkNotStranded} throws. Lock held. */
    public boolean isStranded() {
        assert context.monitor().isHeld();
        return stranded.isStranded();
    }

    /** Stops {@link #checkNotStranded} from throwing. */
    public void forgetEndedBranch() {
        context.monitor().lock();
        try {
            if (stranded.free()) {
                owner.offer();
            }
        } finally {
            context.monitor().unlock();
        }
    }

    /** A message listener of the session has returned. Lock held. */
    public void onListenerReturned() {
        assert context.monitor().isHeld();
        stranded.onListenerReturned();
    }

    /**
     * Begins to work on a branch. Blocks until the broker agrees.
     *
     * @param inListener whether a message listener of the session calls
     * @param timeoutMs after which the broker rolls a new branch back unless it is prepared, 0 for the broker's default
     */
    public void start(BranchXid xid, BranchStart kind, long timeoutMs, boolean inListener)
            throws JMSException, XAException {
        context.monitor().lock();
        try {
            checkStart(xid, kind);
            context.monitor().await(context.phase()::isLinked, context.answer("start branch xid=" + xid));
            // What was consumed before belongs to no branch.
            acknowledgements.write();
            SessionRequests.Request request = requests.addFrameless(() -> {});
            work.setCurrent(new BranchPart(xid, ++lastPart, kind, timeoutMs, request));
            context.writer().writeAwaited(BranchFrames.start(context.number(), work.current()));
            boolean isGranted = false;
            try {
                requests.await(request, "start branch xid=" + xid);
                exchange.takeAnswer(request).check();
                context.monitor().checkAlive();
                isGranted = true;
            } finally {
                if (!isGranted) {
                    work.setCurrent(null);
                }
            }
            suspended.remove(xid);
            shared.add(xid, this);
            if (stranded.onStarted(inListener)) {
                owner.offer();
            }
        } finally {
            context.monitor().unlock();
        }
    }

    private void checkStart(BranchXid xid, BranchStart kind) throws XAException {
        if (work.current() != null) {
            throw BranchAnswer.failure(
                    XAException.XAER_PROTO, "session works on a branch already: xid=" + work.current().xid());
        } else if (kind == BranchStart.JOIN && shared.of(xid).isEmpty()) {
            // If the broker were started again, neither process would know that the other's part is missing.
            throw BranchAnswer.failure(
                    XAException.XAER_NOTA, "no session of this process has worked on the branch: xid=" + xid);
        } else if (kind == BranchStart.RESUME && !suspended.contains(xid)) {
            int code = ended.of(xid).isEmpty() ? XAException.XAER_NOTA : XAException.XAER_PROTO;
            throw BranchAnswer.failure(code, "branch is not suspended: xid=" + xid);
        }
    }

    /**
     * Ceases to work on a branch, or does so for good. Blocks until the broker has all that belongs to it, unless ends are early:
     * then whoever completes the branch does.
     */
    public void end(BranchXid xid, BranchEnd kind) throws JMSException, XAException {
        context.monitor().lock();
        try {
            boolean isEarly = false;
            BranchPart part = work.isActive() && work.current().xid().equals(xid) ? work.current() : null;
            if (part == null) {
                part = ended.last(xid);
                if (kind == BranchEnd.SUSPEND) {
                    throw BranchAnswer.failure(
                            XAException.XAER_PROTO, "session does not work on this branch: xid=" + xid);
                }
                suspended.remove(xid);
                if (kind == BranchEnd.SUCCESS) {
                    // The broker has what was done. WildFly ends a part that joined twice: with its connection, and
                    // when it commits.
                    return;
                }
                part.endWith(kind, part.ranges(), ends.begin(false));
            } else {
                consumers.acknowledgeShown();
                isEarly = ends.isEarly(kind);
                part.endWith(kind, consumers.sendAcknowledgements(), ends.begin(isEarly));
                ended.add(part);
                work.setCurrent(null);
                if (kind != BranchEnd.SUSPEND) {
                    stranded.onEnded(xid);
                    context.monitor().signalArrival();
                }
            }
            if (context.phase().isLinked()) {
                part.setEndLink(context.writer().writeAwaited(BranchFrames.end(context.number(), part)));
            } else if (context.phase().is(LinkPhase.Phase.REPLAYING)) {
                work.addEndToReplay(part);
            }
            if (!isEarly) {
                awaitEnd(part);
            }
        } finally {
            context.monitor().unlock();
        }
    }

    private void awaitEnd(BranchPart part) throws JMSException, XAException {
        requests.awaitUninterruptibly(part.endRequest(), "end branch xid=" + part.xid());
        BranchAnswer answer = exchange.takeAnswer(part.endRequest());
        if (answer.code() != XAResource.XA_OK || part.end() == BranchEnd.FAIL) {
            drop(part.xid());
        } else if (part.end() == BranchEnd.SUSPEND) {
            suspended.add(part.xid());
        }
        answer.check();
    }

    /**
     * Prepares or ends a branch. Blocks until that is durable.
     *
     * @return {@link XAResource#XA_OK} or {@link XAResource#XA_RDONLY}
     */
    public int complete(BranchVerb verb, BranchXid xid) throws JMSException, XAException {
        return new BranchCompletion(this, shared, xid).run(verb);
    }

    /**
     * Blocks until the session is on a link, and the broker has its parts of a branch, or gets them before what the speaker writes
     * next; how many there are. None if the session fails meanwhile.
     *
     * @param speaker null if the broker must have them
     */
    int awaitParts(BranchXid xid, SessionContext speaker) throws JMSException {
        context.monitor().lock();
        try {
            List<BranchPart> parts = ended.of(xid);
            if (!parts.isEmpty()) {
                SessionMonitor monitor = context.monitor();
                monitor.awaitUninterruptibly(
                        () -> context.phase().isLinked() && ends.areThere(parts, speaker) || monitor.hasFailed(),
                        context.answer("resume branch xid=" + xid));
            }
            return context.monitor().hasFailed() ? 0 : parts.size();
        } finally {
            context.monitor().unlock();
        }
    }

    BranchEnds ends() {
        return ends;
    }

    /**
     * What it did on a branch is to be undone.
     *
     * @return whether it is saying that again at this moment, so that the broker may know of it only later
     */
    boolean dropForRollback(BranchXid xid) throws XAException {
        context.monitor().lock();
        try {
            if (work.current() != null && work.current().xid().equals(xid)) {
                throw BranchAnswer.failure(XAException.XAER_PROTO, "a session works on the branch: xid=" + xid);
            }
            drop(xid);
            return context.phase().is(LinkPhase.Phase.REPLAYING);
        } finally {
            context.monitor().unlock();
        }
    }

    /** What is not prepared is lost with the session. Lock held. */
    public void abandon() {
        assert context.monitor().isHeld();
        List<BranchXid> parts = new ArrayList<>();
        ended.forEach(part -> parts.add(part.xid()));
        if (work.current() != null) {
            parts.add(work.current().xid());
        }
        shared.remove(this, parts);
    }

    /** A branch that the session has worked on has ended, as {@link Owner#onBranchOver}. */
    void onOver(boolean isUndone) throws JMSException {
        owner.onBranchOver(isUndone);
    }

    SessionContext context() {
        return context;
    }

    /** Whether the connection has failed for good. */
    public boolean hasFailed() {
        context.monitor().lock();
        try {
            return context.monitor().hasFailed();
        } finally {
            context.monitor().unlock();
        }
    }

    /** The branch is prepared or over. */
    void settle(BranchXid xid, boolean isCommitted) {
        context.monitor().lock();
        try {
            drop(xid);
            if (isCommitted) {
                consumers.fence().onCommitted(xid);
            }
            if (isCommitted && stranded.onCommitted(xid)) {
                owner.offer();
            }
        } finally {
            context.monitor().unlock();
        }
    }

    /** Its parts are the broker's affair from now on. Lock held. */
    private void drop(BranchXid xid) {
        assert context.monitor().isHeld();
        suspended.remove(xid);
        work.drop(xid);
        owner.forgetSettled();
    }

    /** The branches that the broker knows: those that wait for a decision or were decided by an operator, or all. Blocks. */
    public List<ListedBranch> list(boolean isAll) throws JMSException {
        return exchange.list(isAll);
    }

    /** After which time the broker rolls back a branch without one of its own, in ms; 0 if it does not say. Blocks. */
    public long askDefaultTimeoutMs() throws JMSException, XAException {
        return link.askBranchTimeoutMs();
    }
}
