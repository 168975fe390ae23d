package io.epona.broker.simulation;

import io.epona.broker.effects.BatchAgreedDecoder;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import io.epona.journal.SimulatedCrash;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.CloseConnectionEncoder;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.FaultDriver;
import io.epona.testing.driver.ModelSessionId;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.model.ModelViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.concurrent.EpochClock;

/** A simulated broker with its clients and injected faults. The clients hide a crash as the real client does. */
final class BrokerSimulation implements FaultDriver {
    /** Enough loop time for work that the broker defers by a few milliseconds. */
    private static final long SETTLE_MS = 25;

    /** The broker checks its wall clock every second. */
    static final long CLOCK_CHECK_MS = 1_100;

    /** How many segments the journal may keep beyond its live data, with an allowance for many destinations. */
    private static final int SPARE_SEGMENTS = 12;

    /** Size of the records of the largest fan-out. */
    private static final int SUBSCRIPTIONS_LENGTH = 5_000 * 128;

    /** Size of the redelivery flags that a forced promotion adds to those subscriptions. */
    private static final int REDELIVERY_FLAGS_LENGTH = 5_000 * 48;

    private static final long HOLDER_CHECK_MS = 20;
    private static final int ADMIN = ModelSessionId.CLIENTS;
    private static final int IDS_PER_CLIENT = 10;
    private static final int BACKUP_ONE_IN = 12;
    private static final int REFINE_ONE_IN = 250;

    /** A broker with a longer log is killed instead of restored: hashing those would take a third of the test. */
    private static final int MAX_BACKUP_LENGTH = 1024 * 1024;

    final SimulatedNode broker;

    private final BrokerSetup setup;
    private final WireCoverage coverage;
    private final SimulatedBackups backups;
    private final Optional<ModelStandby> standby;
    private final List<WireApplication> clients = new ArrayList<>();
    private final List<ObservedDelivery> deliveries = new ArrayList<>();

    /** The clients from before the last change of sites. Their broker may have disconnected them when it stopped. */
    private List<WireApplication> abandoned = List.of();

    private long lastId;
    private boolean hasCrashed;
    private boolean isCrashDeferred;
    private boolean areSettingsChanged;

    BrokerSimulation(BrokerSetup setup, WireCoverage coverage) {
        this(setup, coverage, clock -> SimulatedSettings.draw(setup, clock));
    }

    /** A single broker with default settings, on a disk whose writes take this long. */
    static BrokerSimulation withDefaults(long diskLatencyNs) {
        return new BrokerSimulation(
                new BrokerSetup(1, Set.of(), Map.of()),
                new WireCoverage(),
                clock -> SimulatedSettings.defaults(clock, diskLatencyNs));
    }

    BrokerSimulation(BrokerSetup setup, WireCoverage coverage, Function<EpochClock, SimulatedSettings> settings) {
        this(setup, coverage, settings, false);
    }

    static BrokerSimulation withStandby(BrokerSetup setup, WireCoverage coverage) {
        return new BrokerSimulation(setup, coverage, clock -> SimulatedSettings.draw(setup, clock), true);
    }

    private BrokerSimulation(
            BrokerSetup setup,
            WireCoverage coverage,
            Function<EpochClock, SimulatedSettings> settings,
            boolean hasStandby) {
        this.setup = setup;
        this.coverage = coverage;
        broker = new SimulatedNode(setup, settings);
        backups = new SimulatedBackups(broker);
        standby = hasStandby ? Optional.of(new ModelStandby(broker, setup, coverage.siteEvents)) : Optional.empty();
        for (int client = 0; client <= ADMIN; client++) {
            clients.add(newClient(client));
        }
    }

    private WireApplication newClient(int client) {
        lastId += IDS_PER_CLIENT;
        return new WireApplication(broker, coverage, setup, client, lastId, deliveries);
    }

    WireApplication client(int client) {
        return clients.get(client);
    }

    /** The administrator's application. */
    WireApplication admin() {
        return clients.get(ADMIN);
    }

    WireApplication ownerOf(int consumer) {
        return clients.stream()
                .filter(client -> client.consumers.containsKey(consumer))
                .findAny()
                .orElseThrow();
    }

    void forgetConsumers(Predicate<WireConsumer> isGone) {
        clients.forEach(client -> client.consumers.values().removeIf(isGone));
    }

    /**
     * A non-durable subscription ends with its last open consumer, which also discards the messages held by closed
     * ones.
     */
    void forgetEndedSubscriptions() {
        List<WireConsumer> open = clients.stream()
                .flatMap(client -> client.consumers.values().stream())
                .filter(consumer -> !consumer.isClosed)
                .toList();
        forgetConsumers(consumer -> consumer.isClosed
                && consumer.spec.destination().isTopic()
                && consumer.isVolatile()
                && open.stream().noneMatch(consumer::sharesSubscriptionWith));
    }

    void replace(int client) {
        clients.set(client, newClient(client));
        forgetEndedSubscriptions();
    }

    /**
     * Abandons all clients, and connects new ones to a site, except those whose client id may still be in use there.
     */
    void startClientsAt(SimulatedSite site) {
        broker.moveTo(site);
        backups.changeDirectory();
        deliveries.clear();
        abandoned = List.copyOf(clients);
        List.of(0, 1, ADMIN).forEach(this::replace);
    }

    List<ObservedDelivery> takeDeliveries() {
        // A schedule whose destination was missing tries again every second, and so does a limit that could not
        // dead-letter.
        boolean isPolling = areSettingsChanged
                || setup.has(ModelTestFeature.SCHEDULES) && setup.has(ModelTestFeature.NO_AUTO_CREATE);
        areSettingsChanged = false;
        broker.idle(isPolling ? CLOCK_CHECK_MS : SETTLE_MS);
        List<ObservedDelivery> taken = List.copyOf(deliveries);
        deliveries.clear();
        return taken;
    }

    void onSettingsChanged() {
        areSettingsChanged = true;
    }

    void settle() {
        broker.idle(SETTLE_MS);
    }

    <T> T repeating(Supplier<T> call) {
        return repeating(List.of(), call);
    }

    /**
     * Makes a call, and once more if the broker crashes meanwhile.
     *
     * @param settling the deliveries that the call acknowledges
     */
    <T> T repeating(List<ObservedDelivery> settling, Supplier<T> call) {
        try {
            return call.get();
        } catch (SimulatedCrash _) {
            hasCrashed = true;
            broker.restart(broker.anyCrash());
            resumeAllBut(setup.withGateways(Set.of()), settling);
            return call.get();
        }
    }

    /** After a restart. New clients take the place of the lost ones. */
    private void resumeAllBut(Set<Integer> lostClients, List<ObservedDelivery> settling) {
        lostClients.forEach(client -> clients.get(client).consumers.clear());
        resume(
                IntStream.rangeClosed(0, ADMIN)
                        .filter(client -> !lostClients.contains(client))
                        .mapToObj(clients::get)
                        .toList(),
                settling);
        lostClients.forEach(this::replace);
    }

    private void resume(List<WireApplication> resuming, List<ObservedDelivery> settling) {
        resuming.forEach(client -> client.reopen(broker.random(), settling));
        resuming.forEach(WireApplication::finishResume);
    }

    /** Resumes the clients that the broker has disconnected because a destination of theirs was deleted. */
    void resumeDisconnected() {
        String code = Integer.toString(ErrorCode.DESTINATION_DELETED.number());
        setup.withGateways(Set.of()).stream()
                .filter(client ->
                        String.valueOf(client(client).wire.disconnection()).startsWith(code))
                .forEach(this::replace);
        resume(
                clients.stream()
                        .filter(client ->
                                String.valueOf(client.wire.disconnection()).startsWith(code))
                        .toList(),
                List.of());
    }

    @Override
    public void beginOperation(long seed) {
        broker.reseed(seed);
        standby.ifPresent(ModelStandby::beforeOperation);
        if (Long.hashCode(seed) % REFINE_ONE_IN == 0) {
            // As after a burst of over a million messages per second, which would take too long here.
            broker.core().numbers().refine();
            coverage.hasFineNumbers = true;
        }
    }

    @Override
    public void checkHealth() {
        coverage.isCompactedInRecovery |= broker.site().recoveryCompactionCount() > 0;
        QueueMemory memory = broker.core().queueMemory();
        coverage.isCompactedWhileServing |=
                memory.compactor().compactionCount() > broker.site().recoveryCompactionCount();
        coverage.isPagedOutAfterRecovery |= broker.site().recoveryPageCount() > 0;
        coverage.isPagedIn |= memory.isPaged() && memory.pager().readCount() > 0;
        coverage.hasSortedBacklog |= broker.core().sorter().copiedLength() > 0;
        coverage.hasKeyIndex |= memory.keyIndexBudget().usedBytes() > 0;
        List<String> discrepancies = broker.core().audit();
        ModelViolation.unless(discrepancies.isEmpty(), "audit fails", discrepancies::toString);
        ModelViolation.unless(broker.core().failedRequestCount() == 0, "request has failed", () -> "see the log");
        for (WireApplication client : clients) {
            ModelViolation.unless(
                    client.wire.disconnection() == null || abandoned.contains(client),
                    "client is disconnected",
                    client.wire::disconnection);
        }
    }

    @Override
    public long nowMs() {
        return broker.nowMs();
    }

    @Override
    public void setClock(long newNowMs) {
        broker.setClock(newNowMs);
        repeating(() -> {
            broker.idle(CLOCK_CHECK_MS);
            return null;
        });
    }

    @Override
    public void restart(RestartKind how, Set<Integer> lostClients) {
        settle();
        coverage.addRecordsOf(broker.journal());
        boolean mayBackUp = !broker.isDiskFull() && broker.journal().logLength() <= MAX_BACKUP_LENGTH;
        if (how == RestartKind.RESTORE && mayBackUp) {
            standby.ifPresent(ModelStandby::allowReseed);
            backups.backUpAndRestore(admin().wire);
        } else {
            if (mayBackUp && broker.random().nextInt(BACKUP_ONE_IN) == 0) {
                // The next backup then builds on one from before a crash or failover.
                backups.backUp(admin().wire);
            }
            broker.sync();
            if (standby.isPresent() && standby.get().trySwitchover()) {
                backups.changeDirectory();
            } else {
                broker.restart(how);
            }
        }
        resumeAllBut(setup.withGateways(lostClients), List.of());
        awaitRecovery();
    }

    /**
     * Waits out the grace period and the wall-clock work that the broker deferred while waiting for former consumers.
     */
    private void awaitRecovery() {
        broker.idle(SimulatedSettings.GRACE_MS + SETTLE_MS);
        broker.setClock(broker.nowMs() + HOLDER_CHECK_MS);
        broker.idle(CLOCK_CHECK_MS);
    }

    @Override
    public boolean tryPromotion(RestartKind how) {
        if (standby.isEmpty() || how == RestartKind.RESTORE) {
            return false;
        }
        settle();
        boolean isPromoted = standby.get().tryPromotion(how);
        if (isPromoted) {
            backups.changeDirectory();
            resumeAllBut(IntStream.range(0, ADMIN).boxed().collect(Collectors.toSet()), List.of());
            awaitRecovery();
        }
        return isPromoted;
    }

    @Override
    public void armCrash() {
        broker.sync();
        // A gateway's client cannot repeat a call, so the crash follows the response.
        isCrashDeferred = setup.has(ModelTestFeature.GATEWAYS);
        if (!isCrashDeferred) {
            crashSoon();
        }
    }

    private void crashSoon() {
        broker.crashAfter(broker.random().nextInt(1 << broker.random().nextInt(2, 8)));
    }

    @Override
    public boolean disarmCrash() {
        if (isCrashDeferred) {
            isCrashDeferred = false;
            crashSoon();
        }
        if (broker.isArmed()) {
            // Right after the response, or during the broker's subsequent background work.
            repeating(() -> {
                if (broker.isArmed() && broker.random().nextBoolean()) {
                    throw new SimulatedCrash();
                }
                settle();
                return null;
            });
            broker.crashAfter(-1);
        }
        boolean wasCrash = hasCrashed;
        hasCrashed = false;
        if (wasCrash) {
            awaitRecovery();
        }
        return wasCrash;
    }

    @Override
    public void dropSocket(int client) {
        WireApplication application = clients.get(client);
        switch (broker.random().nextInt(3)) {
            case 0 -> application.wire.breakOff();
            case 1 -> {
                application.session(ModelSessionId.Mode.INDIVIDUAL_ACKNOWLEDGE).sendDamaged(broker.random());
                broker.await(() -> application.wire.disconnection() != null, "disconnection for a wrong checksum");
            }
            default -> {
                // Otherwise the broker notices only when the client reconnects.
                if (setup.isGateway(client)) {
                    application.close(false);
                }
            }
        }
        if (setup.isGateway(client)) {
            settle();
            replace(client);
        } else {
            resume(List.of(application), List.of());
        }
    }

    @Override
    public void loseClient(int client) {
        WireConnection lost = clients.get(client).wire;
        if (broker.random().nextBoolean()) {
            lost.breakOff();
            broker.idle(SETTLE_MS + (setup.isGateway(client) ? 0 : SimulatedSettings.GRACE_MS));
        } else {
            WireConnection wire = admin().wire;
            wire.ask(request -> new CloseConnectionEncoder()
                            .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                            .request(request)
                            .connection(lost.name())
                            .limit())
                    .accepted();
        }
        replace(client);
    }

    @Override
    public boolean setDiskFull(boolean isFull) {
        standby.ifPresent(ModelStandby::allowReseed);
        boolean isNoticed = broker.setDiskFull(isFull);
        broker.idle(2 * CLOCK_CHECK_MS);
        return isNoticed;
    }

    @Override
    public boolean hasOmittedDeliveryCounts() {
        return broker.core().diskReserve().hasOmittedDeliveryCounts();
    }

    @Override
    public void checkLogIsBounded(long retainedLength) {
        standby.ifPresent(ModelStandby::catchUp);
        broker.drainPipeline();
        broker.idle(30_000);
        Journal journal = broker.journal();
        long appended = journal.appendPosition();
        broker.idle(CLOCK_CHECK_MS);
        for (int i = 0; i < 2 && hasOnlyEmptyBatchFrom(appended); i++) {
            // A leader that a rare timer wakes confirms its leadership, and may do so again a second later.
            appended = journal.appendPosition();
            broker.idle(CLOCK_CHECK_MS);
        }
        checkNothingWrittenFrom(appended);
        checkLogLength(retainedLength);
    }

    private boolean hasOnlyEmptyBatchFrom(long position) {
        JournalRecordView record = new JournalRecordView();
        JournalCursor cursor =
                broker.journal().cursor(position, broker.journal().appendPosition());
        return cursor.next(record) && record.type() == BatchAgreedDecoder.TEMPLATE_ID && !cursor.next(record);
    }

    private void checkNothingWrittenFrom(long appended) {
        Journal journal = broker.journal();
        ModelViolation.unless(appended == journal.appendPosition(), "idle broker writes", () -> {
            JournalRecordView record = new JournalRecordView();
            journal.cursor(appended, journal.appendPosition()).next(record);
            return "position=" + appended + " recordType=" + record.type();
        });
    }

    private void checkLogLength(long retainedLength) {
        Journal journal = broker.journal();
        int fanOutLength = SUBSCRIPTIONS_LENGTH + (standby.isPresent() ? REDELIVERY_FLAGS_LENGTH : 0);
        long bound = broker.site().compactionFactor()
                        * (journal.liveLength()
                                + retainedLength
                                + (setup.has(ModelTestFeature.FAN_OUT) ? fanOutLength : 0))
                + (long) SPARE_SEGMENTS * journal.segmentLength()
                + (setup.has(ModelTestFeature.MAXIMUM_BODIES) ? Protocol.maxFrameLength(setup.messageLimit()) : 0);
        ModelViolation.unless(
                journal.logLength() <= bound,
                "log does not shrink",
                () -> "logLength=" + journal.logLength() + " liveLength=" + journal.liveLength() + " bound=" + bound);
        standby.ifPresent(site -> site.checkLogLength(bound));
    }
}
