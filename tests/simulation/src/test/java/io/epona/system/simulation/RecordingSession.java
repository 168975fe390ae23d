package io.epona.system.simulation;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.SenderProperties;
import io.epona.system.simulation.history.History;
import io.epona.system.simulation.history.Outcome;
import io.epona.system.simulation.history.Reader;
import io.epona.system.simulation.history.Work;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A JMS session that records in the history what it does, and reads each exception as the manual says. */
final class RecordingSession {
    private static final int MAX_COMMIT_ATTEMPTS = 3;
    private static final String DEAD_LETTER_TIME = "JMS_Epona_DeadLetterTime";

    private final Workload workload;
    private final History history;
    private final Observer observer;
    private final ApplicationConnection connection;
    private final Mode mode;
    private final int number;
    private final int abandonedBefore;
    private final Session session;
    private final RecordingProducer producer;
    /** Null unless the mode is XA. */
    private final XaCoordinator.Resource resource;
    /** The session that sends: this one, or another that joins the branch. */
    private final Session sending;

    /** The messages that have been received since the last settlement. */
    private final List<Received> unsettled = new ArrayList<>();
    /** The acknowledgements that have returned without waiting for the broker. */
    private final Set<Work> unconfirmed = new LinkedHashSet<>();

    private final Set<Source> sources = EnumSet.noneOf(Source.class);

    /** Null between two settlements. */
    private Work work;

    private boolean mayBeRejected;
    private boolean hasReliableAcknowledgements = true;
    private boolean isInDoubt;
    /** When the application received the oldest of its unsettled messages or, in an automatic mode, the latest. */
    private long receivedNs;

    private record Received(Message message, Work work) {}

    RecordingSession(Workload workload, ApplicationConnection connection, Mode mode, XaCoordinator coordinator)
            throws JMSException {
        this.workload = workload;
        this.history = workload.history;
        this.observer = workload.observer;
        this.connection = connection;
        this.mode = mode;
        this.number = history.newSession();
        this.abandonedBefore = workload.abandoned.count();
        observer.trace("open session " + mode);
        if (mode == Mode.XA) {
            XASession xa = ((XAConnection) connection.jms()).createXASession();
            session = xa.getSession();
            resource = coordinator.enlist(xa.getXAResource(), connection);
            sending = workload.random.nextBoolean() ? session : openJoiningSession();
        } else {
            session = connection.jms().createSession(mode.sessionMode());
            resource = null;
            sending = session;
        }
        producer = new RecordingProducer(workload, sending, connection.login(), number);
    }

    private Session openJoiningSession() throws JMSException {
        XASession joining = ((XAConnection) connection.joining()).createXASession();
        resource.setJoining(joining.getXAResource());
        return joining.getSession();
    }

    Session jms() {
        return session;
    }

    /** False once the connection has ended, or the application has given up learning an outcome. */
    boolean isUsable() {
        return connection.isUsable() && !isInDoubt;
    }

    void useOwnGroups() {
        producer.useOwnGroups();
    }

    boolean hasUnsettled() {
        return !unsettled.isEmpty();
    }

    /** A call has failed in a way that leaves the state of the current work open. */
    void giveUp() {
        isInDoubt = true;
    }

    /** @param isSole whether no other worker consumes the source */
    Reader newReader(Source source, boolean isSole) {
        boolean isHealthy = workload.scenario.isHealthy();
        boolean isExclusive = isSole && connection.isFirst();
        // After a long outage two consumers may process a message, and automatic acknowledgement does not report it.
        hasReliableAcknowledgements &= isExclusive || isHealthy;
        sources.add(source);
        return history.newReader(source.origin(), number, isExclusive, !isHealthy);
    }

    private boolean acknowledgesAsync() {
        return workload.scenario.has(Feature.ASYNC_ACKNOWLEDGE) && (mode == Mode.CLIENT || mode == Mode.INDIVIDUAL);
    }

    private boolean hasSucceeded(Work settled) {
        return settled.outcome() == Outcome.CONFIRMED || unconfirmed.contains(settled);
    }

    /** Begins the next work unless there is one; returns false if that has failed. */
    boolean begin() {
        if (work == null) {
            work = history.begin(number, !mode.isAutomatic() && !acknowledgesAsync());
            mayBeRejected = false;
            if (mode.isAutomatic()) {
                history.setOutcome(work, Outcome.UNKNOWN);
            } else if (resource != null && !resource.start(work)) {
                work = null;
            }
        }
        return work != null;
    }

    /** Returns false if the call has thrown; a transaction must then be rolled back. */
    boolean send(SendStyle style) {
        return send(style, false);
    }

    /** Like {@link #send(SendStyle)}, but the message may claim another sender. */
    boolean sendOrForge(SendStyle style) {
        return send(style, workload.senders.drawForgery());
    }

    private boolean send(SendStyle style, boolean isForged) {
        if (!mode.isTransacted()) {
            return producer.send(style, isForged);
        }
        boolean isBegun = begin();
        mayBeRejected |= style.target().mayReject() || isForged;
        boolean isSplit = isBegun && resource != null && workload.random.nextInt(6) == 0;
        return isBegun
                && (!isSplit || resource.suspendAndResume(work))
                && (resource == null || resource.join(work))
                && producer.send(style, isForged, work);
    }

    void onReceived(Reader reader, Message message) throws JMSException {
        begin();
        Work own = mode == Mode.INDIVIDUAL ? history.begin(number, true) : work;
        int id = MessageBodies.verifiedId(message);
        workload.senders.onReceived(id, message.getObjectProperty(SenderProperties.USER_ID));
        observer.count(message.getJMSRedelivered() ? "redelivery" : "delivery", "m" + id + " " + own);
        // A dead letter begins a new count.
        boolean isDeadLetter = message.propertyExists(DEAD_LETTER_TIME);
        history.receive(own, reader, id, message.getJMSRedelivered() || isDeadLetter);
        if (isDeadLetter) {
            workload.jobs.onDeadLettered(id, message.getLongProperty(DEAD_LETTER_TIME));
        }
        receivedNs = unsettled.isEmpty() ? workload.scheduler.nowNs() : receivedNs;
        if (!mode.isAutomatic()) {
            unsettled.add(new Received(message, own));
        }
    }

    /**
     * A listener is about to return. Its automatic acknowledgement is void after the timeout, which only the log says.
     */
    void onListenerReturning() {
        hasReliableAcknowledgements &= !mayHaveTimedOut();
    }

    private boolean mayHaveTimedOut() {
        return workload.scenario.has(Feature.ACK_TIMEOUT)
                && workload.scheduler.nowNs() - receivedNs >= VirtualScheduler.ms(Scenario.ACK_TIMEOUT_MS);
    }

    private boolean mayHaveBeenRecalled() {
        return workload.scenario.has(Feature.SHARD_MOVES)
                && mode != Mode.INDIVIDUAL
                && workload.scheduler.nowNs() - receivedNs >= VirtualScheduler.ms(Scenario.RECALL_MS);
    }

    /** Records a message whose listener is about to throw, so that automatic acknowledgement must redeliver it. */
    void onFailing(Reader reader, Message message) throws JMSException {
        Work failed = history.begin(number, true);
        int id = MessageBodies.verifiedId(message);
        observer.count("listener throws", "m" + id + " " + failed);
        history.receive(failed, reader, id, message.getJMSRedelivered());
        workload.beforeCall();
    }

    /** Commits or acknowledges the current work; returns whether that has succeeded. */
    boolean commit() throws JMSException {
        if (work == null || mode.isAutomatic()) {
            return true;
        }
        Work settled = work;
        List<Received> received = new ArrayList<>(unsettled);
        work = null;
        unsettled.clear();
        workload.beforeCommit();
        mayBeRejected |= !received.isEmpty() && (mayHaveTimedOut() || mayHaveBeenRecalled());
        if (mode == Mode.INDIVIDUAL) {
            return acknowledgeEach(received);
        } else if (mode == Mode.XA) {
            resource.commit(settled, mayBeRejected);
        } else if (mode == Mode.TRANSACTED) {
            history.onCommit(settled);
            settle("commit", settled, session::commit, MAX_COMMIT_ATTEMPTS);
        } else if (!received.isEmpty()) {
            settle("acknowledge", settled, received.getFirst().message()::acknowledge, 1);
        }
        return hasSucceeded(settled) || settled.isEmpty();
    }

    private boolean acknowledgeEach(List<Received> received) throws JMSException {
        Collections.shuffle(received, workload.random);
        for (Received each : received) {
            settle("individual acknowledge", each.work(), each.message()::acknowledge, 1);
            if (!hasSucceeded(each.work())) {
                session.recover();
                return false;
            }
        }
        return true;
    }

    private interface Call {
        void run() throws JMSException;
    }

    /**
     * A commit with an unknown outcome is repeated to learn it; then only a rollback says that it has had no effect.
     */
    private void settle(String name, Work settled, Call call, int maxAttempts) {
        history.setOutcome(settled, Outcome.UNKNOWN);
        for (int attempt = 1; attempt <= maxAttempts && settled.outcome() == Outcome.UNKNOWN; attempt++) {
            observer.trace(name + " " + settled);
            try {
                call.run();
                if (acknowledgesAsync()) {
                    unconfirmed.add(settled);
                    return;
                }
                observer.count(name + (attempt == 1 ? " confirmed" : " confirmed on a retry"), settled.toString());
                history.setOutcome(settled, Outcome.CONFIRMED);
            } catch (JMSException e) {
                Outcome outcome = observer.onException(name, settled, e, mayBeRejected);
                if (e.getMessage().contains(ErrorCode.ACK_TIMED_OUT.label())
                        && !(Observer.isRecall(e) ? mayHaveBeenRecalled() : mayHaveTimedOut())) {
                    observer.fail("acknowledgement timed out early: work=" + settled, e);
                }
                boolean isRolledBack = Observer.codeOf(e) == ErrorCode.TRANSACTION_ROLLED_BACK;
                history.setOutcome(settled, attempt == 1 || isRolledBack ? outcome : Outcome.UNKNOWN);
            }
        }
        isInDoubt |= settled.outcome() == Outcome.UNKNOWN;
    }

    /** Rolls back or recovers the current work. */
    void rollBack() throws JMSException {
        if (work == null || mode.isAutomatic()) {
            return;
        }
        Work undone = work;
        work = null;
        unsettled.clear();
        observer.count(mode.isTransacted() ? "rollback" : "recover", undone.toString());
        workload.beforeCall();
        if (mode == Mode.XA) {
            resource.rollBack(undone);
        } else if (mode == Mode.TRANSACTED) {
            session.rollback();
        } else {
            session.recover();
        }
    }

    /** Closes the session with whatever it has not settled, or leaves that to the close of an abandoned connection. */
    void end() throws JMSException {
        if (mode == Mode.XA) {
            rollBack();
        }
        if (connection.isUsable()) {
            observer.trace("close session");
            workload.beforeCall();
            sending.close();
            session.close();
            // The close of a failed connection throws nothing, and its exception listener may not have run yet.
            Coroutine.delay(VirtualScheduler.ms(5));
            if (hasReliableAcknowledgements && !mayHaveLostMessagesToAMove() && !connection.hasFailed()) {
                confirmUnawaitedAcknowledgements();
            }
        }
    }

    /** After the grace period, a handover takes a message as another consumer would. */
    private boolean mayHaveLostMessagesToAMove() {
        return !workload.scenario.isHealthy()
                && sources.stream().anyMatch(workload.placement::mayHaveMoved)
                && workload.abandoned.includesCallerSince(abandonedBefore);
    }

    private void confirmUnawaitedAcknowledgements() {
        if (mode.isAutomatic() && work != null) {
            observer.count("automatic acknowledgements confirmed", work.toString());
            history.setOutcome(work, Outcome.CONFIRMED);
        }
        for (Work acknowledged : unconfirmed) {
            observer.count("asynchronous acknowledgement confirmed", acknowledged.toString());
            history.setOutcome(acknowledged, Outcome.CONFIRMED);
        }
    }
}
