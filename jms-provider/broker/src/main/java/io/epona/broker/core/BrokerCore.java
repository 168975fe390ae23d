package io.epona.broker.core;

import io.epona.broker.access.Access;
import io.epona.broker.access.FailureBrake;
import io.epona.broker.admin.Administration;
import io.epona.broker.admin.Beginnings;
import io.epona.broker.admin.ClusterRequests;
import io.epona.broker.admin.Leadership;
import io.epona.broker.admin.Replays;
import io.epona.broker.admin.Reports;
import io.epona.broker.admin.ScheduleRequests;
import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.Confirmations;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.Peer;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.BacklogIndexer;
import io.epona.broker.delivery.DeadLetters;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.delivery.DeliveryHistory;
import io.epona.broker.delivery.DueMessages;
import io.epona.broker.delivery.Expiry;
import io.epona.broker.delivery.MessageReader;
import io.epona.broker.delivery.Overflow;
import io.epona.broker.delivery.Removal;
import io.epona.broker.delivery.Returns;
import io.epona.broker.delivery.Traffic;
import io.epona.broker.destination.Backlogs;
import io.epona.broker.destination.Policies;
import io.epona.broker.inbound.BranchRequestDecoder;
import io.epona.broker.inbound.ClientRequests;
import io.epona.broker.inbound.Gate;
import io.epona.broker.inbound.PeerHandler;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.integrity.Quarantine;
import io.epona.broker.integrity.Scrubber;
import io.epona.broker.past.Latecomers;
import io.epona.broker.queue.Deadlines;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.recovery.BrokerAudit;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.recovery.Checkpoints;
import io.epona.broker.recovery.Reclaim;
import io.epona.broker.recovery.Recovery;
import io.epona.broker.recovery.RetainedLog;
import io.epona.broker.replica.Agreement;
import io.epona.broker.schedule.Timetable;
import io.epona.broker.session.Answers;
import io.epona.broker.session.BranchRequests;
import io.epona.broker.session.Browsing;
import io.epona.broker.session.Connections;
import io.epona.broker.session.ConsumerRequests;
import io.epona.broker.session.OutgoingFrames;
import io.epona.broker.session.Pace;
import io.epona.broker.session.Service;
import io.epona.broker.session.TemporaryRequests;
import io.epona.broker.store.EffectsFormat;
import io.epona.broker.store.Recorded;
import io.epona.broker.transaction.BranchCompletion;
import io.epona.broker.transaction.Branches;
import io.epona.broker.transaction.Inquiries;
import io.epona.broker.transaction.TransactionSpace;
import io.epona.broker.users.Users;
import io.epona.journal.Journal;
import io.epona.journal.JournalOpenException;
import io.epona.journal.RecoveryHandler;
import io.epona.journal.timing.FlightRecording;
import io.epona.protocol.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Assembles the broker's components and drives their lifecycle. After construction and setup, all methods run on the
 * event loop unless they say otherwise.
 *
 * <p>In a duty cycle, client frames arrive and change the state. {@link #endCycle} then flushes the effects to the
 * journal, delivers messages and sends responses. Work that waits for the disk continues in {@link #onDurable}.
 */
public final class BrokerCore {
    private static final long STOP_PAUSE_NS = 100_000;

    private final BrokerLoop loop;
    private final EpochClock clock;
    private final Journal journal;
    private final IndexedLog log;
    private final BrokerState state;
    private final Service service;
    private final Latecomers latecomers;
    private final TemporaryRequests temporaryRequests;
    private final Gate gate;
    private final Connections connections;
    private final Checkpoints checkpoints;
    private final BrokerAudit audit;
    private final Quarantine quarantine;
    private final Timetable timetable;
    private final DutyCycle dutyCycle;
    private final FormerHolders formerHolders;
    private final Leadership leadership = new Leadership();
    private IntSupplier commonVersion = () -> EffectsFormat.SUPPORTED;

    /**
     * Rebuilds the state from the journal.
     *
     * @throws JournalOpenException if the journal cannot be opened
     */
    public BrokerCore(CoreSettings settings, JournalOpener opener, BrokerLoop loop, EpochClock clock)
            throws JournalOpenException {
        this.loop = loop;
        this.clock = clock;
        Deadlines deadlines = new Deadlines();
        Policies policies = new Policies(settings.destinations());
        this.state = BrokerState.begin(settings, policies, deadlines, this::onWork, clock);
        Recovery recovery = new Recovery(state);
        this.journal = opener.open(recovery);
        recovery.finish(clock.time());
        state.open(journal);
        // These queues cannot be consumed, but compaction must stall rather than drop their messages.
        recovery.nameless().forEach(state.stores().references()::retainAll);
        this.log = new IndexedLog(journal, policies::indexedProperties, loop);
        MessageReader reader = new MessageReader(journal, state.stores());
        Throttle throttle = new Throttle(journal, state.stores().memory(), settings, clock);
        Removal removal = new Removal(state.stores());
        Traffic traffic = new Traffic(new DeliveryHistory(journal, clock, policies));
        DeadLetters deadLetters =
                new DeadLetters(policies, state.destinations(), state.publisher(), removal, throttle, traffic, reader);
        Expiry expiry = new Expiry(deadLetters, removal, state.effects());
        Returns returns = new Returns(deadLetters, expiry, removal, state.effects(), clock);
        Deliveries deliveries =
                new Deliveries(log, clock, policies, new Deliveries.Ends(removal, expiry, returns, traffic), reader);
        Backlogs backlogs = state.destinations().targets().backlogs();
        Overflow overflow = new Overflow(backlogs, deadLetters, deliveries, state.effects(), journal, loop, clock);
        BacklogIndexer backlogIndexer = new BacklogIndexer(backlogs, deliveries, state.publisher(), state.effects(), clock);
        DueMessages dueMessages = new DueMessages(deadlines, expiry, loop, clock);
        this.service = serve(
                settings,
                new Access(settings.users(), new FailureBrake(clock)),
                loop,
                state,
                deliveries,
                space(settings, state, reader, throttle));
        this.latecomers = new Latecomers(loop, state, deliveries, throttle, log, clock, settings.isDurable());
        this.temporaryRequests = new TemporaryRequests(state.destinations(), deliveries);
        this.connections = new Connections(service);
        this.formerHolders = new FormerHolders(service, connections);
        throttle.heap().countBy(new HeapCensus(state, connections));
        this.timetable = timetable(throttle);
        this.gate = new Gate(service, connections, requests(policies));
        List<Recorded> recorded = new ArrayList<>(state.recorded());
        recorded.add(connections);
        RetainedLog retained = new RetainedLog(journal, policies, clock);
        retained.keepFor(log.pins()::oldest, state);
        Reclaim reclaim = new Reclaim(journal, state, recorded, retained, loop::nanoTime);
        this.checkpoints = new Checkpoints(journal, state, recorded, recovery);
        this.quarantine = new Quarantine(state, log, deliveries, throttle, loop, clock, checkpoints::request);
        this.audit = new BrokerAudit(state, journal, recovery.nameless());
        JournalMaintenance maintenance =
                new JournalMaintenance(settings, loop, log, reclaim, checkpoints, formerHolders);
        this.dutyCycle = new DutyCycle(service, journal, backlogIndexer, dueMessages, overflow, maintenance, clock);
        backlogs.begin(state.destinations().durableQueues(), state.destinations()::queuesOf, backlogIndexer);
    }

    /** Builds the handlers for all client and administrator requests. */
    private ClientRequests requests(Policies policies) {
        Deliveries deliveries = service.deliveries();
        Throttle throttle = service.throttle();
        Branches branches = service.branches();
        boolean isDurable = service.settings().isDurable();
        Answers answers = new Answers(service.frames(), service.confirmations(), state.effects());
        BranchCompletion completion = new BranchCompletion(
                branches, service.space(), state.destinations(), deliveries.removal(), deliveries.returns());
        Reports.Subjects subjects =
                new Reports.Subjects(state, deliveries, throttle, connections, policies, timetable, log);
        return new ClientRequests(
                new ConsumerRequests(state, deliveries, latecomers, branches, service.pace(), answers),
                new Browsing(state, deliveries, loop, answers),
                temporaryRequests,
                answers,
                List.of(
                        new Administration(state, deliveries, throttle, loop, service.access(), connections, answers),
                        new Replays(new Replays.Means(state, throttle, loop, answers), log, isDurable, clock),
                        new Beginnings(state, latecomers, log, isDurable, loop, answers),
                        new ScheduleRequests(state, timetable, answers),
                        new ClusterRequests(leadership, loop, answers),
                        new BranchRequestDecoder(new BranchRequests(branches, completion, loop, answers)),
                        new Reports(subjects, leadership, service.settings(), service.access(), answers, clock)));
    }

    private Inquiries inquiries() {
        return new Inquiries(
                loop,
                service.throttle(),
                clock,
                state.branches(),
                new Inquiries.State(
                        state.destinations(),
                        state.publisher(),
                        state.producers(),
                        state.effects()));
    }

    private Timetable timetable(Throttle throttle) {
        return new Timetable(
                loop,
                throttle,
                clock,
                new Timetable.State(
                        state.schedules(),
                        state.producers(),
                        state.destinations(),
                        state.publisher(),
                        state.effects()));
    }

    private static TransactionSpace space(
            CoreSettings settings, BrokerState state, MessageReader reader, Throttle throttle) {
        return new TransactionSpace(
                state.stores(),
                state.publisher(),
                state.large(),
                reader,
                throttle,
                settings.isDurable(),
                settings.limits().transactionMemory(settings.isDurable()));
    }

    private static Service serve(
            CoreSettings settings,
            Access access,
            BrokerLoop loop,
            BrokerState state,
            Deliveries deliveries,
            TransactionSpace space) {
        return new Service(
                settings,
                access,
                loop,
                state,
                new Confirmations(deliveries.stages()),
                new OutgoingFrames(),
                deliveries,
                space.throttle(),
                new Pace(loop),
                space,
                new Branches(settings, space, state.branches(), loop, deliveries.returns()));
    }

    /** Opens the journal and replays every record to the handler. */
    @FunctionalInterface
    public interface JournalOpener {
        /** Opens the journal. The core uses it, and the caller closes it. */
        Journal open(RecoveryHandler onRecovered) throws JournalOpenException;
    }

    /** Stores the log's search indexes in the given directory. Must be called before {@link #start}. */
    public void indexIn(Path journalDirectory) {
        log.open(journalDirectory);
    }

    /** Starts verifying the log in the background, unless the rate is 0 or the broker is in memory. Any thread. */
    public void scrubAt(long bytesPerSecond) {
        if (bytesPerSecond > 0 && service.settings().isDurable()) {
            new Scrubber(journal, state.stores().damage(), loop, clock, bytesPerSecond).begin();
        }
    }

    /** Applies new users and permissions. */
    public void changeUsers(Users users) {
        service.access().change(users);
        connections.onUsersChanged();
    }

    /**
     * Sets the function that reloads users and permissions at an administrator's request.
     *
     * @param reloader must not block; calls its argument on any thread, with null on success and otherwise the error
     *     text
     */
    public void reloadBy(Consumer<Consumer<String>> reloader) {
        service.access().reloadBy(reloader);
    }

    /** Caps the effects version at the one that all cluster nodes support. Called on a leader before {@link #start}. */
    public void limitFormatTo(IntSupplier versionOfAllNodes) {
        commonVersion = versionOfAllNodes;
    }

    /** Lets administrators inspect the cluster and request a step-down. Called on a leader before {@link #start}. */
    public void attach(Agreement agreement) {
        leadership.attach(agreement);
    }

    private void onWork(MessageQueue queue) {
        // During recovery there are no consumers yet.
        if (service != null) {
            service.deliveries().schedule(queue);
            loop.requestCycle();
        }
    }

    /**
     * Starts serving. Messages that consumers may hold from before the restart stay reserved for the resume grace
     * period.
     */
    public void start() {
        formerHolders.await();
        activateFormat();
        quarantine.begin();
        latecomers.resume();
        timetable.begin();
        inquiries().begin();
        state.destinations().temporaries().awaitOwners();
        loop.schedule(service.settings().resumeGraceMs(), temporaryRequests::endAbandoned);
    }

    private void activateFormat() {
        state.effects()
                .format()
                .activate(commonVersion.getAsInt(), state.effects());
    }

    /** Accepts a socket and returns the handler for its frames. */
    public PeerHandler accept(Peer peer) {
        return gate.accept(peer);
    }

    /** Ends a duty cycle: flushes effects to the journal, and sends messages and responses to clients. */
    public void endCycle() {
        DutyCycleEvent event = FlightRecording.isOn() ? DutyCycleEvent.begun() : null;
        activateFormat();
        dutyCycle.run();
        if (event != null) {
            event.commit();
        }
    }

    /** Returns how many requests have failed with an internal error without stopping the broker. Each is a bug. */
    public long failedRequestCount() {
        return connections.failedRequestCount();
    }

    /** Whether the journal's write backlog is so large that sockets should not be read. */
    public boolean isSaturated() {
        return journal.isSaturated();
    }

    /** Called when the journal's durable position has advanced. {@link #endCycle} follows. */
    public void onDurable() {
        service.deliveries().onDurable();
    }

    /**
     * Recomputes references and counters, between two duty cycles, and returns how they differ from the live values: empty if
     * the state is consistent. Takes time in proportion to the number of messages.
     */
    public List<String> audit() {
        return audit.run(connections::audit);
    }

    /** Disconnects all clients and, on a graceful shutdown, writes a checkpoint. */
    public void stop(ErrorCode code, String reason) {
        connections.closeAll(code, reason);
        log.close();
        boolean isOrderly = code == ErrorCode.BROKER_CLOSING;
        if (isOrderly && service.settings().isDurable()) {
            checkpoints.finish(() -> LockSupport.parkNanos(STOP_PAUSE_NS));
        }
    }
}
