package io.epona.broker.core;

import io.epona.broker.access.AccessControl;
import io.epona.broker.access.LoginFailureBackoff;
import io.epona.broker.admin.AdminRequestHandler;
import io.epona.broker.admin.ClusterLeaderControl;
import io.epona.broker.admin.LeaderStepDownHandler;
import io.epona.broker.admin.ReplayRequestHandler;
import io.epona.broker.admin.ReportRequestHandler;
import io.epona.broker.admin.ScheduleRequestHandler;
import io.epona.broker.admin.SubscriptionSeekHandler;
import io.epona.broker.backup.BackupRequestHandler;
import io.epona.broker.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.collections.DeadlineHeap;
import io.epona.broker.delivery.BacklogIndexUpdater;
import io.epona.broker.delivery.DeadLetterMover;
import io.epona.broker.delivery.DeliveryScheduler;
import io.epona.broker.delivery.DeliveryScheduler.DequeueHandlers;
import io.epona.broker.delivery.DeliveryStatistics;
import io.epona.broker.delivery.DeliveryTrace;
import io.epona.broker.delivery.ExpiredMessageHandler;
import io.epona.broker.delivery.MessageDeadlineTimer;
import io.epona.broker.delivery.MessageRemover;
import io.epona.broker.delivery.QueueOverflowEvictor;
import io.epona.broker.delivery.QueuedMessageReader;
import io.epona.broker.delivery.RedeliveryHandler;
import io.epona.broker.destination.BacklogIndexRegistry;
import io.epona.broker.destination.DestinationPolicyResolver;
import io.epona.broker.flow.FlowControl;
import io.epona.broker.flow.ProducerThrottle;
import io.epona.broker.inbound.ClientRequestDecoder;
import io.epona.broker.inbound.ClientSocketHandler;
import io.epona.broker.inbound.ConnectionAcceptor;
import io.epona.broker.inbound.XaRequestDecoder;
import io.epona.broker.index.IndexedJournal;
import io.epona.broker.integrity.DamagedMessageQuarantine;
import io.epona.broker.integrity.JournalCorruptionScanner;
import io.epona.broker.metrics.MetricsHistoryReport;
import io.epona.broker.metrics.MetricsHistorySampler;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueEntryChunk;
import io.epona.broker.recovery.BrokerConsistencyCheck;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.recovery.BrokerStateCheckpointer;
import io.epona.broker.recovery.JournalCompactor;
import io.epona.broker.recovery.JournalRetention;
import io.epona.broker.replica.Agreement;
import io.epona.broker.retention.DestinationRetention;
import io.epona.broker.runtime.BrokerCoreSettings;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.ClientSocket;
import io.epona.broker.runtime.ResponsesAwaitingDurability;
import io.epona.broker.schedule.CronScheduler;
import io.epona.broker.session.BrokerFrameEncoder;
import io.epona.broker.session.BrokerSessionDependencies;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.ConsumerRequestHandler;
import io.epona.broker.session.QueueBrowseHandler;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.session.TemporaryDestinationHandler;
import io.epona.broker.session.XaRequestExecutor;
import io.epona.broker.store.EffectsSchemaVersions;
import io.epona.broker.store.JournaledState;
import io.epona.broker.transaction.TransactionDependencies;
import io.epona.broker.transaction.TransactionStatusCheckSender;
import io.epona.broker.transaction.XaBranchAssociations;
import io.epona.broker.transaction.XaBranchCompleter;
import io.epona.broker.transaction.XaReplayWindows;
import io.epona.broker.users.Users;
import io.epona.journal.Journal;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.timing.FlightRecorderDetector;
import io.epona.protocol.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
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

    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final Journal journal;
    private final IndexedJournal log;
    private final BrokerState state;
    private final BrokerSessionDependencies service;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final TemporaryDestinationHandler temporaryRequests;
    private final ConnectionAcceptor acceptor;
    private final ConnectionRegistry connections;
    private final BrokerStateCheckpointer checkpoints;
    private final BrokerConsistencyCheck audit;
    private final DamagedMessageQuarantine quarantine;
    private final CronScheduler scheduler;
    private final MetricsHistorySampler metrics;
    private final DutyCycle dutyCycle;
    private final ClientResumeGracePeriod gracePeriod;
    private final ClusterLeaderControl leadership = new ClusterLeaderControl();
    private IntSupplier commonVersion = () -> EffectsSchemaVersions.SUPPORTED;

    /**
     * Rebuilds the state from the journal.
     *
     * @throws JournalOpenException if the journal cannot be opened
     */
    public BrokerCore(BrokerCoreSettings settings, JournalOpener opener, BrokerEventLoop loop, EpochClock clock)
            throws JournalOpenException {
        this.loop = loop;
        this.clock = clock;
        DeadlineHeap<QueueEntryChunk> deadlines = new DeadlineHeap<>();
        DestinationPolicyResolver policies = new DestinationPolicyResolver(settings.destinations());
        this.state = BrokerState.empty(settings, policies, deadlines, this::onWork, clock);
        BrokerRecovery recovery = new BrokerRecovery(state);
        this.journal = opener.open(recovery);
        recovery.finish(clock.time());
        state.publisher().numbers().skipIfClockWentBack();
        state.open(journal);
        // These queues cannot be consumed, but compaction must stall rather than drop their messages.
        recovery.unknownQueues().forEach(state.stores().references()::retainAll);
        this.log = new IndexedJournal(journal, policies::indexedProperties, loop);
        QueuedMessageReader reader = new QueuedMessageReader(journal, state.stores());
        ProducerThrottle throttle =
                new ProducerThrottle(loop, journal, state.stores().memory(), settings, clock);
        MessageRemover removal = new MessageRemover(state.stores());
        DeliveryStatistics traffic = new DeliveryStatistics(new DeliveryTrace(journal, clock, policies));
        DeadLetterMover deadLetters = new DeadLetterMover(
                journal, state.destinations(), state.publisher(), removal, throttle, traffic, reader);
        ExpiredMessageHandler expiry = new ExpiredMessageHandler(deadLetters, removal, state.effects());
        RedeliveryHandler returns = new RedeliveryHandler(deadLetters, expiry, removal, state.effects(), clock);
        DequeueHandlers handlers = new DequeueHandlers(removal, expiry, returns, traffic);
        DeliveryScheduler deliveries = new DeliveryScheduler(
                log, clock, policies, handlers, reader, state.stores().origins());
        BacklogIndexRegistry backlogs = state.destinations().targets().backlogs();
        QueueOverflowEvictor overflow =
                new QueueOverflowEvictor(backlogs, deadLetters, deliveries, state.effects(), journal, loop, clock);
        BacklogIndexUpdater backlogIndexer =
                new BacklogIndexUpdater(backlogs, deliveries, state.publisher(), state.effects(), clock);
        MessageDeadlineTimer dueMessages =
                new MessageDeadlineTimer(deadlines, expiry, returns, deadLetters, loop, clock);
        this.service = sessionDependencies(
                settings,
                new AccessControl(settings.users(), new LoginFailureBackoff(clock)),
                loop,
                state,
                deliveries,
                space(settings, state, reader, throttle));
        this.catchUp =
                new SubscriptionCatchUpCoordinator(loop, state, deliveries, throttle, log, clock, settings.isDurable());
        this.temporaryRequests = new TemporaryDestinationHandler(state.destinations(), deliveries);
        this.connections = new ConnectionRegistry(service);
        this.gracePeriod = new ClientResumeGracePeriod(service, connections);
        throttle.heap().setCensus(new HeapUsageCounter(state, connections));
        this.scheduler = scheduler();
        this.metrics = new MetricsHistorySampler(state, deliveries, journal, loop, clock);
        this.acceptor = new ConnectionAcceptor(service, connections, requests(policies));
        List<JournaledState> recorded = new ArrayList<>(state.journaledParts());
        recorded.add(connections);

        this.checkpoints = new BrokerStateCheckpointer(journal, state, recorded, recovery);
        this.quarantine =
                new DamagedMessageQuarantine(state, log, deliveries, throttle, loop, clock, checkpoints::request);
        this.audit = new BrokerConsistencyCheck(state, journal, recovery.unknownQueues());
        JournalMaintenance maintenance = maintenance(policies, recorded);
        this.dutyCycle = new DutyCycle(service, journal, backlogIndexer, dueMessages, overflow, maintenance);
        backlogs.begin(state.destinations().durableQueues(), state.destinations()::queuesOf, backlogIndexer);
    }

    private JournalMaintenance maintenance(DestinationPolicyResolver policies, List<JournaledState> recorded) {
        DestinationRetention retention = new DestinationRetention(state, log, policies, loop, clock);
        JournalRetention retained = new JournalRetention(journal, policies, clock);
        retained.keepFor(log.pins()::oldest, state, retention);
        JournalCompactor compactor = new JournalCompactor(journal, state, recorded, retained, loop::nanoTime);
        return new JournalMaintenance(service.settings(), loop, log, retention, compactor, checkpoints, gracePeriod);
    }

    /** Builds the handlers for all client and administrator requests. */
    private ClientRequestDecoder requests(DestinationPolicyResolver policies) {
        DeliveryScheduler deliveries = service.deliveries();
        ProducerThrottle throttle = service.throttle();
        XaBranchAssociations branches = service.branches();
        boolean isDurable = service.settings().isDurable();
        ResponseSender responses = new ResponseSender(service.frames(), service.confirmations(), state.effects());
        XaBranchCompleter completion = new XaBranchCompleter(
                branches, service.space(), state.destinations(), deliveries.removal(), deliveries.redelivery());
        ReportRequestHandler.ReportSources subjects = new ReportRequestHandler.ReportSources(
                state, deliveries, service.flow(), connections, policies, scheduler, log);
        AdminRequestHandler admin =
                new AdminRequestHandler(state, deliveries, throttle, loop, service.access(), connections, responses);
        return new ClientRequestDecoder(
                new ConsumerRequestHandler(
                        state, deliveries, catchUp, branches, service.flow().backpressure(), responses),
                new QueueBrowseHandler(state, deliveries, loop, responses),
                temporaryRequests,
                responses,
                List.of(
                        admin,
                        admin.forSubscriptions(catchUp),
                        new ReplayRequestHandler(
                                new ReplayRequestHandler.ReplayDependencies(state, throttle, loop, responses),
                                log,
                                isDurable,
                                clock),
                        new SubscriptionSeekHandler(state, catchUp, log, isDurable, loop, responses),
                        new ScheduleRequestHandler(state, scheduler, responses),
                        new BackupRequestHandler(log, isDurable, loop, responses, clock),
                        new LeaderStepDownHandler(leadership, loop, responses),
                        new XaRequestDecoder(new XaRequestExecutor(branches, completion, loop, responses)),
                        new ReportRequestHandler(
                                        subjects,
                                        catchUp,
                                        leadership,
                                        service.settings(),
                                        service.access(),
                                        responses,
                                        clock)
                                .with("metricsHistory", new MetricsHistoryReport(metrics))));
    }

    private TransactionStatusCheckSender transactionChecks() {
        return new TransactionStatusCheckSender(
                loop,
                service.throttle(),
                clock,
                state.branches(),
                new TransactionStatusCheckSender.CheckSenderContext(
                        state.destinations(), state.publisher(), state.producers(), state.effects()));
    }

    private CronScheduler scheduler() {
        return new CronScheduler(
                loop,
                service.flow(),
                clock,
                new CronScheduler.CronSchedulerContext(
                        state.schedules(),
                        state.producers(),
                        state.destinations(),
                        state.publisher(),
                        state.effects()));
    }

    private static TransactionDependencies space(
            BrokerCoreSettings settings, BrokerState state, QueuedMessageReader reader, ProducerThrottle throttle) {
        return new TransactionDependencies(
                state.stores(),
                state.publisher(),
                state.large(),
                reader,
                throttle,
                settings.isDurable(),
                settings.limits().transactionMemory(settings.isDurable()));
    }

    private static BrokerSessionDependencies sessionDependencies(
            BrokerCoreSettings settings,
            AccessControl access,
            BrokerEventLoop loop,
            BrokerState state,
            DeliveryScheduler deliveries,
            TransactionDependencies space) {
        return new BrokerSessionDependencies(
                settings,
                access,
                loop,
                state,
                new ResponsesAwaitingDurability(deliveries.stages()),
                new BrokerFrameEncoder(),
                deliveries,
                new FlowControl(loop, space.throttle(), settings.limits().producerWindow()),
                space,
                new XaBranchAssociations(
                        settings,
                        space,
                        state.branches(),
                        new XaReplayWindows(state.producers(), state.effects()),
                        loop,
                        deliveries.redelivery()));
    }

    /** Opens the journal and replays every record to the handler. */
    @FunctionalInterface
    public interface JournalOpener {
        /** Opens the journal. The core uses it, and the caller closes it. */
        Journal open(JournalRecoveryHandler onRecovered) throws JournalOpenException;
    }

    /** Stores the log's search indexes in the given directory. Must be called before {@link #start}. */
    public void openIndexes(Path journalDirectory) {
        log.open(journalDirectory);
    }

    /** Starts verifying the log in the background, unless the rate is 0 or the broker is in memory. Any thread. */
    public void startScrubber(long bytesPerSecond) {
        if (bytesPerSecond > 0 && service.settings().isDurable()) {
            new JournalCorruptionScanner(journal, state.stores().damage(), loop, clock, bytesPerSecond).begin();
        }
    }

    /** Starts sampling the metrics history, or changes its interval. */
    public void sampleMetrics(long intervalMs) {
        metrics.start(intervalMs);
    }

    /** Applies new users and permissions. */
    public void changeUsers(Users users) {
        service.access().setUsers(users);
        connections.onUsersChanged();
    }

    /**
     * Sets the function that reloads users and permissions at an administrator's request.
     *
     * @param reloader must not block; calls its argument on any thread, with null on success and otherwise the error
     *     text
     */
    public void setReloader(Consumer<Consumer<String>> reloader) {
        service.access().setReloader(reloader);
    }

    /** Sets the source of the status report's {@code reloadError}, which must not block. */
    public void setReloadErrors(Supplier<String> errors) {
        service.access().setReloadErrors(errors);
    }

    /** Caps the effects version at the one that all cluster nodes support. Called on a leader before {@link #start}. */
    public void limitFormatTo(IntSupplier versionOfAllNodes) {
        commonVersion = versionOfAllNodes;
    }

    /** Lets administrators inspect the cluster and request a step-down. Called on a leader before {@link #start}. */
    public void attach(Agreement agreement) {
        leadership.attach(agreement);
    }

    /** Skips the message numbers that a former leader, whose clock shows this time, may have assigned. Before {@link #start}. */
    public void resumeNumbersAfter(long timeMs) {
        state.publisher().numbers().advanceTo(timeMs);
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
        gracePeriod.start();
        activateFormat();
        quarantine.begin();
        catchUp.resume();
        scheduler.begin();
        transactionChecks().begin();
        state.destinations().temporaries().awaitOwners();
        loop.schedule(service.settings().resumeGraceMs(), temporaryRequests::deleteAbandoned);
    }

    private void activateFormat() {
        state.effects().format().activate(commonVersion.getAsInt(), state.effects());
    }

    /** Accepts a socket and returns the handler for its frames. */
    public ClientSocketHandler accept(ClientSocket peer) {
        return acceptor.accept(peer);
    }

    /** Ends a duty cycle: flushes effects to the journal, and sends messages and responses to clients. */
    public void endCycle() {
        DutyCycleEvent event = FlightRecorderDetector.isOn() ? DutyCycleEvent.begun() : null;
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

    /** How often a sparse chunk of a queue was compacted. */
    public long chunkCompactionCount() {
        return state.destinations().sparseChunks().compactionCount();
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
