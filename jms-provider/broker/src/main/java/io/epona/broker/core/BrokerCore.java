package io.epona.broker.core;

import io.epona.broker.admin.ClusterLeaderControl;
import io.epona.broker.admin.IdleDestinationSweeper;
import io.epona.broker.admin.handover.HandoverSource;
import io.epona.broker.admin.metrics.MetricsHistorySampler;
import io.epona.broker.core.inbound.ClientSocketHandler;
import io.epona.broker.core.inbound.ConnectionAcceptor;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.StorageReleaser;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.recovery.ConsistencyCheck;
import io.epona.broker.recovery.compaction.BacklogSorter;
import io.epona.broker.recovery.compaction.Checkpointer;
import io.epona.broker.recovery.compaction.JournalCompactor;
import io.epona.broker.recovery.integrity.JournalCorruptionScanner;
import io.epona.broker.replica.Agreement;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.users.ReloadOrigin;
import io.epona.broker.users.Users;
import io.epona.journal.Journal;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.timing.FlightRecorderDetector;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.SupervisedShard;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.agrona.concurrent.EpochClock;

/**
 * Drives the lifecycle of the broker's {@linkplain CoreComponents components}. After construction and setup, all
 * methods run on the event loop unless they say otherwise.
 *
 * <p>In a duty cycle, client frames arrive and change the state. {@link #endCycle} then flushes the effects to the
 * journal, delivers messages and sends responses. Work that waits for the disk continues in {@link #onDurable}.
 */
public final class BrokerCore {
    private static final long STOP_PAUSE_NS = 100_000;

    private final boolean isDurable;
    private final Journal journal;
    private final IndexedJournal indexedJournal;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final QueueMemory queueMemory;
    private final AccessControl access;
    private final ConnectionAcceptor acceptor;
    private final ConnectionRegistry connections;
    private final DeliveryScheduler deliveries;
    private final DutyCycle dutyCycle;
    private final IdleDestinationSweeper sweeper;
    private final BacklogSorter sorter;
    private final Checkpointer checkpoints;
    private final StorageReleaser storage;
    private final ConsistencyCheck check;
    private final HandoverSource handover;
    private final MetricsHistorySampler metrics;
    private final ClientResumeGracePeriod gracePeriod;
    private final ClusterLeaderControl leadership;
    private final Runnable attachReads;
    private final List<Runnable> startupTasks;
    private final LongFunction<JournalCorruptionScanner> scrubberFactory;
    private final SupervisedShard supervisedShard;
    private final Optional<SiteAgent> site;
    private final SiteStore siteStore;
    private IntSupplier commonVersion = () -> EffectsSchemaVersions.SUPPORTED;

    /**
     * Rebuilds the state from the journal.
     *
     * @throws JournalOpenException if the journal cannot be opened
     */
    public BrokerCore(CoreSettings settings, JournalOpener opener, BrokerEventLoop loop, EpochClock clock)
            throws JournalOpenException {
        this(new CoreRecovery(settings, opener, clock), loop);
    }

    /**
     * Finishes a recovery.
     *
     * @throws JournalOpenException if the journal belongs to a site that is not the primary
     */
    public BrokerCore(CoreRecovery recovered, BrokerEventLoop loop) throws JournalOpenException {
        CoreComponents components = new CoreComponents(recovered, loop);
        isDurable = recovered.settings.isDurable();
        site = recovered.site();
        siteStore = recovered.siteStore();
        journal = components.journal;
        indexedJournal = components.indexedJournal;
        effects = components.effects;
        numbers = components.numbers;
        queueMemory = components.queueMemory;
        access = components.access;
        acceptor = components.acceptor;
        connections = components.connections;
        deliveries = components.deliveries;
        dutyCycle = components.dutyCycle;
        sweeper = components.sweeper;
        sorter = dutyCycle.maintenance().sorter();
        checkpoints = components.checkpoints;
        storage = components.storage;
        check = components.check;
        handover = components.moves.source;
        metrics = components.metrics;
        gracePeriod = components.gracePeriod;
        leadership = components.leadership;
        attachReads = () -> journal.reads().attach(loop::schedule);
        startupTasks = components.startupTasks();
        scrubberFactory = components::newScrubber;
        supervisedShard = components.destinations.shards().supervised();
    }

    /** Opens the journal and replays every record to the handler. */
    @FunctionalInterface
    public interface JournalOpener {
        /** Opens the journal. The core uses it, and the caller closes it. */
        Journal open(JournalRecoveryHandler onRecovered) throws JournalOpenException;
    }

    /** Stores the log's search indexes in the given directory. Must be called before {@link #start}. */
    public void openIndexes(Path journalDirectory) {
        indexedJournal.open(journalDirectory);
    }

    /** Starts verifying the log in the background, unless the rate is 0 or the broker is in memory. Any thread. */
    public void startScrubber(long bytesPerSecond) {
        if (bytesPerSecond > 0 && isDurable) {
            scrubberFactory.apply(bytesPerSecond).begin();
        }
    }

    /** Starts sampling the metrics history, or changes its interval. */
    public void sampleMetrics(long intervalMs) {
        metrics.start(intervalMs);
    }

    /** Applies new users and permissions. */
    public void changeUsers(Users users) {
        access.setUsers(users);
        connections.onUsersChanged();
    }

    /**
     * Sets the function that reloads users and permissions at an administrator's request.
     *
     * @param reloader must not block; calls its second argument on any thread, with null on success and otherwise the
     *     error text
     */
    public void setReloader(BiConsumer<ReloadOrigin, Consumer<String>> reloader) {
        access.setReloader(reloader);
    }

    /** Sets the source of the status report's {@code reloadError}, which must not block. */
    public void setReloadErrors(Supplier<String> errors) {
        access.setReloadErrors(errors);
    }

    /** The state that the broker shares with its supervisor. Any thread. */
    public SupervisedShard supervisedShard() {
        return supervisedShard;
    }

    /** Caps the effects version at the one that all cluster nodes support. Called on a leader before {@link #start}. */
    public void limitFormatTo(IntSupplier versionOfAllNodes) {
        commonVersion = versionOfAllNodes;
    }

    /** Lets administrators inspect the cluster and request a step-down. Called on a leader before {@link #start}. */
    public void attach(Agreement agreement) {
        leadership.attach(agreement);
    }

    /**
     * Skips the message numbers that a former leader, whose clock shows this time, may have assigned. Before
     * {@link #start}.
     */
    public void resumeNumbersAfter(long timeMs) {
        numbers.advanceTo(timeMs);
    }

    /**
     * Starts serving. Messages that consumers may hold from before the restart stay reserved for the resume grace
     * period.
     */
    public void start() {
        attachReads.run();
        gracePeriod.start(numbers.last());
        activateFormat();
        effects.versions().onServing(effects);
        site.ifPresent(SiteAgent::beforeCycle);
        site.ifPresent(agent -> dutyCycle.beforeEachFlush(agent::beforeFlush));
        startupTasks.forEach(Runnable::run);
    }

    private void activateFormat() {
        effects.versions().activate(commonVersion.getAsInt(), effects);
    }

    /** Accepts a socket and returns the handler for its frames. */
    public ClientSocketHandler accept(ClientSocket socket) {
        return acceptor.accept(socket);
    }

    /**
     * Whether this shard's standby may still take its last shutdown for the end of its log, which clients must pass on.
     */
    public boolean isBeyondSeal() {
        return siteStore.cutState().seal().exists();
    }

    /** Called for a request that may depend on another shard's work beyond its seal, although no token says so. */
    public void onExposed() {
        site.ifPresent(agent -> agent.cuts().onExposed());
    }

    /** Ends a duty cycle: flushes effects to the journal, and sends messages and responses to clients. */
    public void endCycle() {
        DutyCycleEvent event = FlightRecorderDetector.isOn() ? DutyCycleEvent.begun() : null;
        activateFormat();
        site.ifPresent(SiteAgent::beforeCycle);
        dutyCycle.run();
        sweeper.onCycle();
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
        deliveries.onDurable();
    }

    public MessageNumberSequence numbers() {
        return numbers;
    }

    public JournalCompactor compactor() {
        return dutyCycle.maintenance().compactor();
    }

    public BacklogSorter sorter() {
        return sorter;
    }

    public DiskReserve diskReserve() {
        return effects.reserve();
    }

    /** The memory of all queues, with its counters. */
    public QueueMemory queueMemory() {
        return queueMemory;
    }

    /**
     * Recomputes references and counters, between two duty cycles, and returns how they differ from the live values:
     * empty if the state is consistent. Takes time in proportion to the number of messages.
     */
    public List<String> audit() {
        storage.finish();
        return check.run(references -> {
            connections.audit(references);
            handover.audit(references);
        });
    }

    /** Disconnects all clients and, on a graceful shutdown, writes a checkpoint. */
    public void stop(ErrorCode code, String reason) {
        connections.closeAll(code, reason);
        indexedJournal.close();
        boolean isOrderly = code == ErrorCode.BROKER_CLOSING;
        if (isOrderly && isDurable) {
            connections.redeliveryFlags().onStopping();
            journal.endAppends();
            checkpoints.finish(() -> LockSupport.parkNanos(STOP_PAUSE_NS));
        }
    }
}
