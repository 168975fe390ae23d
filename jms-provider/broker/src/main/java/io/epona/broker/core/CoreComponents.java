package io.epona.broker.core;

import io.epona.broker.admin.ClusterLeaderControl;
import io.epona.broker.admin.DestinationDeleter;
import io.epona.broker.admin.DestinationDependents;
import io.epona.broker.admin.IdleDestinationSweeper;
import io.epona.broker.admin.metrics.MetricsHistorySampler;
import io.epona.broker.core.inbound.AckTimeoutRequestDecoder;
import io.epona.broker.core.inbound.ClientRequestDecoder;
import io.epona.broker.core.inbound.ConnectionAcceptor;
import io.epona.broker.core.inbound.GatewayRequestDecoder;
import io.epona.broker.core.inbound.LargeSendReceiver;
import io.epona.broker.core.inbound.XaRequestDecoder;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.backlog.BacklogIndexRegistry;
import io.epona.broker.destination.backlog.LastValueGrowth;
import io.epona.broker.destination.delivery.BacklogIndexUpdater;
import io.epona.broker.destination.delivery.DeadLetterMover;
import io.epona.broker.destination.delivery.DeliveryReader;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.MessageDeadlineTimer;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.QueueOverflowEvictor;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.delivery.StorageReleaser;
import io.epona.broker.destination.flow.ConsumerBackpressure;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.schedule.CronScheduler;
import io.epona.broker.history.catchup.HistoryMessageInserter;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.history.retention.DestinationRetention;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.recovery.ConsistencyCheck;
import io.epona.broker.recovery.compaction.BacklogSorter;
import io.epona.broker.recovery.compaction.Checkpointer;
import io.epona.broker.recovery.compaction.JournalCompactor;
import io.epona.broker.recovery.compaction.JournalRetention;
import io.epona.broker.recovery.integrity.DamagedMessageQuarantine;
import io.epona.broker.recovery.integrity.JournalCorruptionScanner;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.security.access.LoginFailureBackoff;
import io.epona.broker.session.AckTimeoutHandler;
import io.epona.broker.session.AckTimeoutSweeper;
import io.epona.broker.session.BrokerConsumerFactory;
import io.epona.broker.session.BrokerSessionFactory;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.ConsumerRequestHandler;
import io.epona.broker.session.ConsumerSources;
import io.epona.broker.session.DeliveryRecall;
import io.epona.broker.session.DestinationCheckHandler;
import io.epona.broker.session.QueueBrowseHandler;
import io.epona.broker.session.ResponseSender;
import io.epona.broker.session.ShardConnections;
import io.epona.broker.session.TemporaryDestinationHandler;
import io.epona.broker.session.XaRequestExecutor;
import io.epona.broker.session.outbound.BrokerFrameEncoder;
import io.epona.broker.session.outbound.ResponsesAwaitingDurability;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.transaction.SendKeyReader;
import io.epona.broker.transaction.TransactionSendBuffer;
import io.epona.broker.transaction.UndecidedIds;
import io.epona.broker.transaction.large.LargeTransactionCommitter;
import io.epona.broker.transaction.xa.BackupGuard;
import io.epona.broker.transaction.xa.CrossShardKeyHolds;
import io.epona.broker.transaction.xa.CrossShardResolver;
import io.epona.broker.transaction.xa.TransactionStatusCheckSender;
import io.epona.broker.transaction.xa.XaBranchAccessReader;
import io.epona.broker.transaction.xa.XaBranchAssociations;
import io.epona.broker.transaction.xa.XaBranchCompleter;
import io.epona.broker.transaction.xa.XaBranchDeadLetterSender;
import io.epona.broker.transaction.xa.XaReplayWindows;
import io.epona.broker.transaction.xa.XaVerbDispatcher;
import io.epona.broker.users.DeadLetterSources;
import io.epona.journal.Journal;
import io.epona.journal.JournalOpenException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;

/**
 * Finishes recovery, and wires the broker's components together. {@link BrokerCore} takes those that it drives, at
 * construction.
 */
final class CoreComponents {
    final Journal journal;
    final IndexedJournal indexedJournal;
    final JournalEffectWriter effects;
    final MessageNumberSequence numbers;
    final QueueMemory queueMemory;
    final AccessControl access;
    final DeliveryComponents delivery;
    final DeliveryScheduler deliveries;
    final ConnectionAcceptor acceptor;
    final ConnectionRegistry connections;
    final Checkpointer checkpoints;
    final DestinationRegistry destinations;
    final StorageReleaser storage;
    final ConsistencyCheck check;
    final IdleDestinationSweeper sweeper;
    final MetricsHistorySampler metrics;
    final DutyCycle dutyCycle;
    final ClientResumeGracePeriod gracePeriod;
    final ClusterLeaderControl leadership = new ClusterLeaderControl();
    final BrokerState state;
    final SentMessageRouter router;
    final CoreSettings settings;
    final BrokerEventLoop loop;
    final EpochClock clock;
    final SubscriptionCatchUpCoordinator catchUp;
    final HandoverComponents moves;
    final CronScheduler scheduler;
    final FlowControl flow;
    final XaBranchAssociations branches;
    final Optional<SiteAgent> site;

    private final TemporaryDestinationHandler temporaryRequests;
    private final CrossShardResolver resolver;
    private final DamagedMessageQuarantine quarantine;
    private final ResponsesAwaitingDurability awaitingDurability;
    private final CrossShardKeyHolds keyHolds;
    private final LargeTransactionCommitter largeCommitter;
    private final BrokerFrameEncoder frames = new BrokerFrameEncoder();

    CoreComponents(CoreRecovery recovered, BrokerEventLoop loop) throws JournalOpenException {
        this.settings = recovered.settings;
        this.loop = loop;
        this.clock = recovered.clock;
        this.state = recovered.state;
        this.destinations = state.destinations();
        this.journal = recovered.journal;
        this.site = recovered.site();
        recovered.finish();
        DestinationPolicyResolver policies = destinations.policies();
        this.effects = state.effects();
        this.numbers = state.numbers();
        this.router = state.router();
        this.queueMemory = destinations.queueMemory();
        this.indexedJournal = new IndexedJournal(journal, policies::indexedProperties, loop);
        ProducerThrottle throttle = producerThrottle(settings);
        this.storage = new StorageReleaser(state.references(), state.memory(), journal.reads(), loop);
        this.delivery = new DeliveryComponents(state, indexedJournal, storage, throttle, loop, clock);
        this.deliveries = delivery.scheduler;
        this.access = new AccessControl(
                settings.users(),
                new LoginFailureBackoff(clock),
                new DeadLetterSources(settings.destinations(), policies::sourcesByProperties, destinations::hasTopic));
        this.awaitingDurability = new ResponsesAwaitingDurability(delivery.stages);
        this.flow = new FlowControl(loop, throttle, settings.limits().producerWindow());
        recovered.onWork(this::onWork);
        this.largeCommitter =
                new LargeTransactionCommitter(state.large(), router, delivery.reader, effects, state.references());
        this.catchUp = catchUp(throttle);
        this.temporaryRequests = new TemporaryDestinationHandler(destinations, deliveries);
        this.branches = branchAssociations();
        this.keyHolds = keyHolds();
        this.connections = connectionRegistry(throttle);

        this.resolver = resolver();
        this.gracePeriod = gracePeriod();
        this.scheduler = scheduler();
        this.moves = moves();
        this.sweeper = sweeper(throttle.heap());
        this.metrics = new MetricsHistorySampler(
                destinations, router, delivery.removal, delivery.statistics, journal, loop, clock);
        this.acceptor = acceptor(requests());
        List<JournaledState> recorded = journaledParts();
        this.checkpoints = new Checkpointer(journal, state, recorded, recovered.handler, loop);
        this.quarantine = quarantine(throttle);
        this.check = new ConsistencyCheck(state, journal, recovered.handler.unknownQueues());
        this.dutyCycle = dutyCycle(recovered.deadlines, delivery.deadLetters, recorded);
    }

    /** The tasks that start the background work, in order, when the broker begins to serve. */
    List<Runnable> startupTasks() {
        return List.of(
                quarantine::begin,
                catchUp::resume,
                scheduler::begin,
                () -> transactionChecks().begin(),
                resolver::watch,
                moves.deadline::begin,
                sweeper::begin,
                this::beginAckTimeouts,
                destinations.temporaries()::awaitOwners,
                () -> loop.schedule(settings.resumeGraceMs(), temporaryRequests::deleteAbandoned));
    }

    private ClientResumeGracePeriod gracePeriod() {
        return new ClientResumeGracePeriod(settings, loop, destinations, effects, state.site(), connections);
    }

    private DamagedMessageQuarantine quarantine(ProducerThrottle throttle) {
        return new DamagedMessageQuarantine(
                state,
                indexedJournal,
                delivery.reader,
                delivery.removal,
                delivery.statistics,
                loop,
                clock,
                checkpoints::request);
    }

    private void beginAckTimeouts() {
        AckTimeoutSweeper timeouts = new AckTimeoutSweeper(
                destinations.policies(),
                connections,
                branches,
                ackTimeoutHandler(),
                delivery.statistics,
                delivery.rates,
                frames,
                loop);
        destinations.addListener(timeouts);
        timeouts.schedule();
    }

    private AckTimeoutHandler ackTimeoutHandler() {
        return new AckTimeoutHandler(
                connections,
                deliveries,
                delivery.statistics,
                delivery.holds,
                new ResponseSender(frames, awaitingDurability, effects));
    }

    JournalCorruptionScanner newScrubber(long bytesPerSecond) {
        return new JournalCorruptionScanner(journal, state.corruption(), loop, clock, bytesPerSecond);
    }

    private DutyCycle dutyCycle(
            DeadlineHeap<QueueEntryChunk> deadlines, DeadLetterMover deadLetters, List<JournaledState> recorded) {
        BacklogIndexRegistry backlogs = destinations.sendDestinations().backlogs();
        QueueOverflowEvictor overflow = new QueueOverflowEvictor(
                backlogs,
                deadLetters,
                delivery.removal,
                delivery.statistics,
                delivery.holds,
                effects,
                journal,
                loop,
                clock);
        BacklogIndexUpdater backlogIndexer = new BacklogIndexUpdater(
                backlogs,
                delivery.reader,
                delivery.removal,
                delivery.statistics,
                numbers,
                effects,
                flow.throttle().heap(),
                clock);
        MessageDeadlineTimer dueMessages =
                new MessageDeadlineTimer(deadlines, delivery.expiry, delivery.redelivery, deadLetters, loop, clock);
        DutyCycle cycle = new DutyCycle(
                loop,
                effects,
                numbers,
                state.ages(),
                state.duplicateDetector(),
                awaitingDurability,
                deliveries,
                flow,
                journal,
                backlogIndexer,
                dueMessages,
                overflow,
                queueMemoryControl(),
                maintenance(recorded));
        backlogs.begin(destinations.durableQueues(), destinations::queuesOf, backlogIndexer);
        return cycle;
    }

    private ProducerThrottle producerThrottle(CoreSettings coreSettings) {
        return new ProducerThrottle(
                loop, journal, state.effects().reserve(), state.memory(), coreSettings, clock, numbers::refine);
    }

    private QueueMemoryControl queueMemoryControl() {
        HeapBudget heap = flow.throttle().heap();
        HeapUsageCounter counter = new HeapUsageCounter(
                destinations,
                state.bodies(),
                state.duplicateDetector(),
                state.large(),
                state.branches(),
                state.schedules(),
                connections);
        QueueMemoryControl control = new QueueMemoryControl(queueMemory, heap, counter, loop);
        heap.setCensus(control);
        return control;
    }

    private SubscriptionCatchUpCoordinator catchUp(ProducerThrottle throttle) {
        return new SubscriptionCatchUpCoordinator(
                loop,
                destinations,
                numbers,
                new HistoryMessageInserter(effects, state.references(), state.bodies(), numbers),
                state.history(),
                effects,
                state.duplicateDetector(),
                deliveries,
                delivery.reader,
                delivery.removal,
                delivery.statistics,
                throttle,
                indexedJournal,
                clock,
                settings.isDurable());
    }

    private List<JournaledState> journaledParts() {
        List<JournaledState> parts = new ArrayList<>(state.journaledParts());
        parts.add(connections);
        return parts;
    }

    private JournalMaintenance maintenance(List<JournaledState> recorded) {
        DestinationRetention retention = new DestinationRetention(
                destinations, router, numbers, state.ages(), state.history(), effects, indexedJournal, loop, clock);
        JournalRetention journalRetention = new JournalRetention(
                journal, indexedJournal.pins()::oldest, state.site(), state.large(), state.history(), retention, clock);
        JournalCompactor compactor = new JournalCompactor(
                journal, state, storage, recorded, journalRetention, settings.heapBudget(), loop, clock);
        BacklogSorter sorter = new BacklogSorter(journal, state, compactor, settings.heapBudget(), loop, clock);
        return new JournalMaintenance(
                settings,
                loop,
                indexedJournal,
                retention,
                compactor,
                sorter,
                checkpoints,
                gracePeriod,
                effects.reserve());
    }

    /** Builds the handlers for all client and administrator requests. */
    private ClientRequestDecoder requests() {
        ResponseSender responses = new ResponseSender(frames, awaitingDurability, effects);
        DestinationCheckHandler checks = new DestinationCheckHandler(destinations, connections, responses);
        destinations.addListener(checks);

        return new ClientRequestDecoder(
                consumerRequests(responses),
                new QueueBrowseHandler(
                        destinations, numbers, delivery.reader, delivery.filters, delivery.browser, loop, responses),
                temporaryRequests,
                responses,
                new GatewayRequestDecoder(checks),
                new AckTimeoutRequestDecoder(ackTimeoutHandler()),
                new XaRequestDecoder(new XaRequestExecutor(branches, xaDispatcher(), resolver, flow, responses)),
                new AdminComponents(this).requests(responses));
    }

    private ConsumerRequestHandler consumerRequests(ResponseSender responses) {
        ConsumerBackpressure backpressure = flow.backpressure();
        return new ConsumerRequestHandler(
                connections,
                destinations,
                new ConsumerSources(
                        destinations,
                        deliveries,
                        delivery.redelivery,
                        delivery.filters,
                        catchUp,
                        backpressure,
                        responses),
                new BrokerConsumerFactory(
                        deliveries,
                        new DeliveryReader(delivery.reader, delivery.holds),
                        delivery.statistics.trace(),
                        delivery.stages,
                        delivery.rates,
                        delivery.redelivery,
                        delivery.expiry,
                        backpressure,
                        frames,
                        clock),
                catchUp,
                branches,
                responses);
    }

    DestinationDeleter deleter() {
        return new DestinationDeleter(
                destinations,
                effects,
                numbers,
                state.branches(),
                state.history(),
                deliveries,
                delivery.statistics,
                connections);
    }

    private IdleDestinationSweeper sweeper(HeapBudget heap) {
        Supplier<DestinationDependents> dependents = () -> new DestinationDependents(
                destinations, state.branches(), state.schedules(), state.history(), connections);
        return new IdleDestinationSweeper(
                destinations, effects, router, deleter(), dependents, connections, access, heap, loop);
    }

    private HandoverComponents moves() {
        return new HandoverComponents(
                state,
                deliveries,
                delivery.reader,
                delivery.removal,
                delivery.statistics,
                delivery.holds,
                catchUp,
                scheduler,
                flow.throttle(),
                branches,
                shardConnections(),
                new DeliveryRecall(connections, delivery.holds, frames),
                task -> awaitingDurability.addTask(effects.lastPosition(), task),
                loop,
                clock,
                settings.wholeFrameLimit());
    }

    private TransactionStatusCheckSender transactionChecks() {
        return new TransactionStatusCheckSender(
                loop, clock, state.branches(), destinations, router, state.duplicateDetector(), effects);
    }

    private CronScheduler scheduler() {
        return new CronScheduler(
                loop, flow, clock, state.schedules(), state.duplicateDetector(), destinations, router, effects);
    }

    private XaBranchAssociations branchAssociations() {
        XaReplayWindows windows = new XaReplayWindows(state.duplicateDetector(), effects);
        return new XaBranchAssociations(
                settings,
                effects,
                flow.throttle().heap(),
                state.branches(),
                windows,
                loop,
                delivery.redelivery,
                new BackupGuard(state.shards(), effects));
    }

    private CrossShardKeyHolds keyHolds() {
        SendKeyReader keys = new SendKeyReader(destinations, router.parser());
        return new CrossShardKeyHolds(state.branches().all(), state.shards(), keys, undecidedIds(), numbers);
    }

    private UndecidedIds undecidedIds() {
        return new UndecidedIds(destinations, router, delivery.reader);
    }

    private XaVerbDispatcher xaDispatcher() {
        XaBranchDeadLetterSender deadLetters =
                new XaBranchDeadLetterSender(destinations, router, delivery.reader, state.corruption());
        XaBranchCompleter completer = new XaBranchCompleter(
                branches,
                effects,
                router,
                largeCommitter,
                deadLetters,
                new XaBranchAccessReader(destinations),
                delivery.removal,
                delivery.redelivery,
                keyHolds::release);
        return new XaVerbDispatcher(branches, completer, effects, state.shards(), keyHolds);
    }

    ShardConnections shardConnections() {
        return new ShardConnections(connections, state.shards(), frames);
    }

    private CrossShardResolver resolver() {
        ShardConnections shardConnections = shardConnections();
        return new CrossShardResolver(
                state.branches(),
                xaDispatcher(),
                state.shards(),
                effects,
                loop,
                message -> awaitingDurability.addTask(effects.lastPosition(), () -> shardConnections.relay(message)));
    }

    private ConnectionRegistry connectionRegistry(ProducerThrottle throttle) {
        Supplier<TransactionSendBuffer> transactions = () -> new TransactionSendBuffer(
                settings,
                state.memory(),
                router,
                state.large(),
                largeCommitter,
                throttle,
                new LastValueGrowth(state.destinations().sendDestinations().backlogs()));
        BrokerSessionFactory sessions = new BrokerSessionFactory(
                effects,
                router,
                state.memory(),
                state.duplicateDetector(),
                settings.limits().messageSize(),
                flow,
                delivery.removal,
                delivery.statistics,
                branches,
                keyHolds,
                transactions,
                awaitingDurability,
                frames);
        return new ConnectionRegistry(
                settings,
                access,
                loop,
                clock,
                frames,
                throttle.heap(),
                effects,
                destinations,
                temporaryRequests,
                sessions,
                state.flags(),
                state.duplicateDetector(),
                state.site());
    }

    private ConnectionAcceptor acceptor(ClientRequestDecoder requests) {
        return new ConnectionAcceptor(
                settings,
                access,
                loop,
                clock,
                frames,
                journal,
                effects,
                destinations.sendDestinations(),
                delivery.statistics,
                flow.throttle().heap(),
                connections,
                requests,
                new LargeSendReceiver(settings, state.bodies(), flow.throttle()));
    }

    private void onWork(MessageQueue queue) {
        deliveries.schedule(queue);
        loop.requestCycle();
    }
}
