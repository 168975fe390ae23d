package io.epona.jms.xa;

import io.epona.jms.receive.AcknowledgementBatcher;
import io.epona.jms.receive.SessionConsumerSet;
import io.epona.jms.send.LocalTransactionState;
import io.epona.jms.send.SendFlowControlWindow;
import io.epona.jms.session.FrameWriter;
import io.epona.jms.session.LinkAction;
import io.epona.jms.session.LinkCall;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.jms.session.SessionLink;
import io.epona.jms.session.SessionLock;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import io.epona.protocol.WrappingCounter;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * One shard's parts of a session's XA branches. The session's coordinator decides when a part starts and ends; between
 * {@link #start} and {@link #end}, the sends and receives on this shard belong to the branch. Any thread; blocking
 * methods are marked, and wait through an outage. Methods that end or complete a branch also ignore interrupts: an
 * interrupted thread typically rolls back, and nobody would retry that rollback.
 */
public final class SessionXaBranches {
    /** Parts use the whole unsigned range, except for SBE's null value. */
    private static final int MAX_PART = 0xFFFF_FFFE;

    private final XaParticipantRegistry participants;
    private final int sessionNumber;
    private final FrameWriter writer;
    private final SessionLink link;
    private final SessionLock lock;
    private final Owner owner;
    private final XaSessionTransport transport;
    private final SessionConsumerSet consumers;
    private final AcknowledgementBatcher acknowledgements;
    private final RequestsAwaitingResponse requests;
    private final LocalTransactionState transaction;
    private final EndedXaBranchParts ended;

    private final XaEndRequestTracker ends;
    private final UnpreparedXaWork work;
    private final XaRequestSender requestSender;

    private final boolean areStartsEarly;

    private final WrappingCounter partNumbers = new WrappingCounter(MAX_PART);
    /**
     * The branch whose early start the broker has rejected; null once a start has succeeded. Until then starts are
     * awaited, so that a lasting cause does not roll back one delivery after another.
     */
    private volatile BranchXid rejected;
    /** Weak, to detect when no transaction manager can complete the session's branches any more. */
    private volatile WeakReference<XAResource> resource = new WeakReference<>(null);

    /** The callbacks into the owning session. */
    public interface Owner {
        /** Identifies the session to brokers. */
        long producerId();

        /** Throws if the session has been closed at the broker. Lock held. */
        void checkNotEnded() throws JMSException;

        /** Whether a rollback has yet to be answered, which a resume would repeat after any later work. Lock held. */
        boolean isRecovering();

        /** Removes closed consumers whose deliveries are all settled. Lock held. */
        void forgetSettled();

        /**
         * Called when a branch that the session took part in has completed. Blocks.
         *
         * @param isUndone whether it was rolled back, so that the broker has requeued what it consumed
         */
        void onBranchCompleted(boolean isUndone) throws JMSException;
    }

    public SessionXaBranches(
            int sessionNumber,
            EponaUri uri,
            FrameWriter writer,
            SessionLink link,
            Owner owner,
            XaSessionTransport transport,
            SendFlowControlWindow sends,
            SessionConsumerSet consumers,
            AcknowledgementBatcher acknowledgements,
            RequestsAwaitingResponse requests,
            LocalTransactionState transaction) {
        this.transaction = transaction;
        this.participants = transport.sharedBranches();
        this.sessionNumber = sessionNumber;
        this.writer = writer;
        this.link = link;
        this.lock = link.lock();
        this.owner = owner;
        this.transport = transport;
        this.consumers = consumers;
        this.acknowledgements = acknowledgements;
        this.requests = requests;
        this.ended = new EndedXaBranchParts(consumers.orderGuard());
        this.work = new UnpreparedXaWork(sessionNumber, uri, writer, link, sends, ended);
        this.ends = new XaEndRequestTracker(uri, writer, link, requests);
        this.requestSender = new XaRequestSender(sessionNumber, lock, owner, requests, ends, participants);
        this.areStartsEarly = uri.option(UriOption.EARLY_BRANCH_STARTS) == 1;
    }

    public UnpreparedXaWork work() {
        return work;
    }

    public XaRequestSender requests() {
        return requestSender;
    }

    /** Registers the XAResource through which transaction managers reach the session. */
    public void setResource(XAResource newResource) {
        resource = new WeakReference<>(newResource);
    }

    /** Whether a transaction manager or an application still references the session's XAResource. */
    boolean isReachable() {
        return resource.get() != null;
    }

    /**
     * Starts a part. Blocks until the broker responds, unless the start is early: then the call
     * that completes the branch reports a rejection.
     *
     * @param timeoutMs after which the broker rolls back a new branch unless it is prepared, 0 for the broker's default
     * @param mayBeEarly false if the caller depends on the broker's response
     */
    public void start(BranchXid xid, BranchStart kind, long timeoutMs, boolean mayBeEarly)
            throws JMSException, XAException {
        lock.lock();
        try {
            checkStart(xid, kind);
            link.await(
                    () -> link.allows(LinkCall.EXCHANGE) && !owner.isRecovering(),
                    link.responseWait("start branch xid=" + xid));
            // Messages consumed before the start belong to no branch.
            acknowledgements.write();
            int number = partNumbers.next();
            boolean isEarly = mayBeEarly && registerEarly(xid, kind, number);
            FirstXaBranchPart firstPart =
                    isEarly || kind != BranchStart.BEGIN ? participants.firstPart(xid) : FirstXaBranchPart.NONE;
            RequestsAwaitingResponse.Request request = isEarly ? null : requests.addFrameless(() -> {});
            SessionXaBranchPart part = new SessionXaBranchPart(xid, number, kind, timeoutMs, firstPart, request);
            work.setCurrent(part);
            if (transaction.hasFailedInOutage()) {
                // The branch takes over what was received before its start, and one such message has gone to another
                // consumer.
                part.markRollbackOnly();
                transaction.reset();
            }
            if (!isEarly) {
                awaitStart(part);
            } else if (!ended.has(xid)) {
                writer.writeDeferred(XaRequestEncoder.start(sessionNumber, part));
            } else {
                // The broker holds back the groups that earlier parts consumed from until it has this frame.
                writer.writeAwaited(XaRequestEncoder.start(sessionNumber, part));
            }
        } finally {
            lock.unlock();
        }
    }

    /** Registers the session's next part if its start need not be awaited. */
    private boolean registerEarly(BranchXid xid, BranchStart kind, int number) {
        if (!areStartsEarly || rejected != null || !link.isAlive()) {
            return false;
        }
        return kind == BranchStart.BEGIN
                ? participants.beginEarly(xid, this, new FirstXaBranchPart(owner.producerId(), number))
                : participants.joinEarly(xid, this);
    }

    private void awaitStart(SessionXaBranchPart part) throws JMSException, XAException {
        writer.writeAwaited(XaRequestEncoder.start(sessionNumber, part));
        boolean isGranted = false;
        try {
            requests.await(part.startRequest(), "start branch xid=" + part.xid());
            requestSender.takeResponse(part.startRequest()).check();
            part.setBackupGeneration(requestSender.backupGeneration());
            link.checkAlive();
            isGranted = true;
        } finally {
            if (!part.isStarted()) {
                failPending(part);
            }
            if (!isGranted) {
                work.setCurrent(null);
            }
        }
        rejected = null;
        participants.add(part.xid(), this);
    }

    /** Ends a part whose start was interrupted or has timed out, since the broker may yet associate the session. */
    private void failPending(SessionXaBranchPart part) {
        // Nobody waits for either response, so one completed request serves as both.
        requests.complete(part.startRequest().number(), null);
        part.endWith(BranchEnd.FAIL, List.of(), part.startRequest());
        if (link.isAlive()) {
            writeEnd(part);
        }
    }

    private void checkStart(BranchXid xid, BranchStart kind) throws XAException {
        if (work.current() != null) {
            throw XaResponse.failure(
                    XAException.XAER_PROTO,
                    "another thread is starting a branch: xid=" + work.current().xid());
        } else if (kind == BranchStart.BEGIN && participants.firstPart(xid).isPresent()) {
            // The broker may not know that branch yet.
            throw XaResponse.duplicateBranch(xid);
        } else if (kind == BranchStart.JOIN && !participants.isKnown(xid)) {
            throw XaResponse.unknownJoin(xid);
        }
    }

    /**
     * Ends the current part, if it is one of this branch. Blocks until the broker has all its work, unless the end is
     * early: then the call that completes the branch waits for that.
     */
    public void end(BranchXid xid, BranchEnd kind) throws JMSException, XAException {
        lock.lock();
        try {
            if (!isActiveIn(xid)) {
                return;
            }
            SessionXaBranchPart part = work.current();
            boolean isEarly = ends.isEarly(kind);
            endCurrent(kind, isEarly);
            if (isEarly
                    && link.allows(LinkCall.ORDERED_FRAME)
                    && part.firstPart().isPresent()) {
                writer.writeDeferred(XaRequestEncoder.end(sessionNumber, part));
            } else {
                writeEnd(part);
            }
            if (!isEarly) {
                awaitEnd(part);
            }
        } finally {
            lock.unlock();
        }
    }

    private boolean isActiveIn(BranchXid xid) {
        return work.isActive() && work.current().xid().equals(xid);
    }

    /** Fails the last part of a branch, also if that has ended. Blocks until the broker responds. Lock held. */
    public void fail(BranchXid xid) throws JMSException, XAException {
        if (isActiveIn(xid)) {
            end(xid, BranchEnd.FAIL);
            return;
        }
        SessionXaBranchPart part = ended.last(xid);
        part.endWith(BranchEnd.FAIL, part.ranges(), ends.begin(false));
        writeEnd(part);
        awaitEnd(part);
    }

    private void endCurrent(BranchEnd kind, boolean isEarly) {
        if (consumers.timedOut().cause() != null) {
            work.current().markRollbackOnly();
            consumers.timedOut().clear();
        }
        consumers.acknowledgeDelivered();
        work.current().setUncounted(participants.isUncounted(work.current().xid()));
        work.current().endWith(kind, consumers.sendAcknowledgements(), ends.begin(isEarly));
        ended.add(work.current());
        work.setCurrent(null);
    }

    /**
     * Turns the local transaction into the only part of a new branch, without waiting: the broker's end takes over the
     * sends that it already has, and the prepare reports any error. Lock held, and the session is linked.
     */
    public void adoptLocalTransaction(BranchXid xid) {
        assert lock.isHeld() && link.allows(LinkCall.EXCHANGE);
        int number = partNumbers.next();
        SessionXaBranchPart part = new SessionXaBranchPart(
                xid, number, BranchStart.BEGIN, 0, FirstXaBranchPart.NONE, requests.addFrameless(() -> {}));
        work.setCurrent(part);
        work.adopt(transaction.sends());
        transaction.reset();
        writer.write(XaRequestEncoder.start(sessionNumber, part));
        requests.complete(part.startRequest().number(), null);
        participants.add(xid, this);
        endCurrent(BranchEnd.SUCCESS, true);
        writeEnd(part);
    }

    private void writeEnd(SessionXaBranchPart part) {
        if (link.allows(LinkCall.ORDERED_FRAME)) {
            part.setEndLink(writer.writeAwaited(XaRequestEncoder.end(sessionNumber, part)));
        } else if (link.action(LinkCall.ORDERED_FRAME) == LinkAction.APPEND) {
            work.addEndToReplay(part);
        }
    }

    private void awaitEnd(SessionXaBranchPart part) throws JMSException, XAException {
        ends.await(part);
        XaResponse response = requestSender.takeResponse(part.endRequest());
        if (response.code() != XAResource.XA_OK || part.end() == BranchEnd.FAIL) {
            participants.addLostParts(part.xid(), ended.of(part.xid()).size());
            drop(part.xid());
        }
        response.check();
    }

    /**
     * Prepares, commits, rolls back or forgets a branch. Blocks until that is durable.
     *
     * @return {@link XAResource#XA_OK} or {@link XAResource#XA_RDONLY}
     */
    public int complete(BranchVerb verb, BranchXid xid) throws JMSException, XAException {
        if (verb == BranchVerb.ROLLBACK && xid.equals(rejected) && !participants.isKnown(xid)) {
            // Some transaction managers roll back after a failed prepare, and the Xid may be another branch's.
            return XAResource.XA_OK;
        }
        return complete(verb, xid, completer(xid, 0));
    }

    int complete(BranchVerb verb, BranchXid xid, ClientXaBranchCompleter completer) throws JMSException, XAException {
        try {
            return completer.run(verb);
        } catch (XAException e) {
            if (e.errorCode == XAException.XA_RBPROTO) {
                rejected = xid;
            }
            throw e;
        }
    }

    /**
     * Blocks until the session is connected and the broker has its parts of the branch, or will receive them before the
     * next frame of another session.
     *
     * @param requester that other session's writer; null if the broker must already have the parts
     * @return the number of parts, 0 if the session has failed
     */
    int awaitParts(BranchXid xid, FrameWriter requester) throws JMSException {
        lock.lock();
        try {
            List<SessionXaBranchPart> parts = ended.of(xid);
            if (!parts.isEmpty()) {
                if (requester != writer) {
                    writer.flushDeferred();
                }
                link.awaitUninterruptibly(
                        () -> link.allows(LinkCall.EXCHANGE) && ends.haveReachedBroker(parts, requester)
                                || link.hasFailed(),
                        link.responseWait("resume branch xid=" + xid));
            }
            return link.hasFailed() ? 0 : parts.size();
        } finally {
            lock.unlock();
        }
    }

    /** Called before a request that may prepare or commit the branch is sent. */
    void onCompletionRequested(BranchXid xid) {
        lock.lock();
        try {
            ended.of(xid).forEach(part -> part.onCompletionRequested(lock));
        } finally {
            lock.unlock();
        }
    }

    XaEndRequestTracker ends() {
        return ends;
    }

    /**
     * Discards the session's work on a branch that is about to be rolled back. {@link #afterRollback} must follow.
     *
     * @return whether the session is replaying, so that the work may still reach the broker later
     */
    boolean dropForRollback(BranchXid xid) throws XAException {
        lock.lock();
        try {
            checkNotAssociated(xid);
            undo(xid);
            return link.action(LinkCall.ORDERED_FRAME) == LinkAction.APPEND;
        } finally {
            lock.unlock();
        }
    }

    private void undo(BranchXid xid) {
        // A resume may come before the branch has completed.
        transport.consumerHistory().onRequeued();
        work.undo(xid, participants.isUncounted(xid));
    }

    /**
     * Discards the session's work on a branch, and sends its rollback without waiting; while disconnected, after the
     * reconnect.
     */
    void rollBackInBackground(BranchXid xid, int shards) {
        lock.lock();
        try {
            undo(xid);
            requestSender.decide(BranchVerb.ROLLBACK, xid, shards, () -> afterRollback(xid));
        } finally {
            lock.unlock();
        }
    }

    /** Called when a rollback has been answered or given up. */
    void afterRollback(BranchXid xid) {
        lock.lock();
        try {
            work.undone().finish(xid);
            forgetUndoneIfLinked();
        } finally {
            lock.unlock();
        }
    }

    /** See {@link UndoneXaBranchParts}. Lock held. */
    public void forgetUndoneIfLinked() {
        if (link.allows(LinkCall.EXCHANGE) && work.undone().forgetFinished()) {
            owner.forgetSettled();
        }
    }

    void checkNotAssociated(BranchXid xid) throws XAException {
        lock.lock();
        try {
            if (work.current() != null && work.current().xid().equals(xid)) {
                throw XaResponse.failure(
                        XAException.XAER_PROTO, "a session is still associated with the XA branch: xid=" + xid);
            }
        } finally {
            lock.unlock();
        }
    }

    /** Keeps the work of the old site from being repeated, or from being completed in part. Lock held. */
    public void onForcedPromotion() {
        assert lock.isHeld();
        participants.onForcedPromotion(this);
        ended.forEach(SessionXaBranchPart::onForcedPromotion);
        if (work.isActive()) {
            work.current().onForcedPromotion();
        }
        requestSender.onForcedPromotion();
    }

    /** Deregisters a failed session, whose unprepared work can no longer be replayed. Lock held. */
    public void abandon() {
        assert lock.isHeld();
        List<BranchXid> parts = new ArrayList<>();
        ended.forEach(part -> parts.add(part.xid()));
        if (work.current() != null) {
            parts.add(work.current().xid());
        }
        participants.remove(this, parts);
    }

    /** See {@link Owner#onBranchCompleted}. */
    void onCompleted(boolean isUndone) throws JMSException {
        if (isUndone) {
            transport.consumerHistory().onRequeued();
        }
        owner.onBranchCompleted(isUndone);
    }

    /** @param shards the set of shards of a cross-shard transaction, otherwise 0 */
    ClientXaBranchCompleter completer(BranchXid xid, int shards) {
        return new ClientXaBranchCompleter(this, participants, xid, shards);
    }

    /**
     * Waits for the responses to commits that were sent in the background, for as long as the broker is connected and
     * responsive.
     */
    public void awaitCommitsWhileLinked() {
        lock.lock();
        try {
            if (requestSender.hasEarlierCommits()) {
                link.awaitResponse(LinkCall.POLL, requestSender::areCommitsAnswered, transport.closeDeadline());
            }
        } finally {
            lock.unlock();
        }
    }

    /**
     * Stops the acknowledgement timeout of a branch whose first phase may have to wait for another shard. Does not
     * block.
     */
    public void announcePrepare(BranchXid xid) {
        lock.lock();
        try {
            writer.write(XaRequestEncoder.preparing(xid));
        } finally {
            lock.unlock();
        }
    }

    /** Answers the broker's request for the ages of the branches. Does not block. */
    public void reportAges() {
        lock.lock();
        try {
            work.sampleAgesMs().forEach((xid, ageMs) -> writer.write(XaRequestEncoder.age(sessionNumber, xid, ageMs)));
        } finally {
            lock.unlock();
        }
    }

    int sessionNumber() {
        return sessionNumber;
    }

    FrameWriter writer() {
        return writer;
    }

    /** Whether the connection has failed permanently. */
    public boolean hasFailed() {
        lock.lock();
        try {
            return link.hasFailed();
        } finally {
            lock.unlock();
        }
    }

    /** Called when the branch is prepared or completed. */
    void settle(BranchXid xid, boolean isCommitted) {
        lock.lock();
        try {
            drop(xid);
            if (isCommitted) {
                consumers.orderGuard().onCommitted(xid);
            }

        } finally {
            lock.unlock();
        }
    }

    /** Forgets the branch's parts, which need no replay any more. Lock held. */
    private void drop(BranchXid xid) {
        assert lock.isHeld();
        work.drop(xid);
        owner.forgetSettled();
    }

    /** Lists the in-doubt and heuristically completed branches, or all branches. Blocks. */
    public List<XaBranchInfo> list(boolean isAll) throws JMSException {
        // A rollback that follows a recovery scan means the listed branch.
        rejected = null;
        return requestSender.list(isAll);
    }

    /** Returns the broker's default transaction timeout in ms, 0 if it does not disclose it. Blocks. */
    public long queryDefaultTimeoutMs() throws JMSException, XAException {
        return transport.queryBranchTimeoutMs();
    }
}
