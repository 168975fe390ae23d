package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.CoreSettings;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.Durability;
import io.epona.system.simulation.history.Failure;
import io.epona.system.simulation.history.Reader;
import io.epona.system.simulation.site.SiteOperator;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.XAConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * One trial: the applications of a scenario work under its faults, then everything is drained and the history checked.
 */
final class Simulation implements AutoCloseable {
    /** In virtual time; far more than all faults and timeouts of a trial take together. */
    private static final long PHASE_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(30);

    /** A switchover that a partition of the sites holds up is cancelled after this time. */
    private static final long SWITCHOVER_MS = 10_000;

    private static final long DRAIN_TIMEOUT_MS = 500;
    private static final int MAX_REPORTED = 10;
    private static final int MAX_FILLING_MESSAGES = 1_000;
    private static final int JOB_BACKLOG = 15;

    private final Random random;
    private final Scenario scenario;
    private final VirtualScheduler scheduler;
    private final SimulatedNetwork network;
    private final List<SimulatedBroker> brokers = new ArrayList<>();
    private final List<SimulatedBroker> standbys = new ArrayList<>();
    private final SiteOperator sites;
    private final ShardOperator shardOperator;
    private final ParkedWork parked;
    private final QuotaHolder quotaHolder;
    private final Workload workload;
    private final XaCoordinator coordinator;
    private final GatewayApplications gateways;
    private final List<ClientMachine> machines = new ArrayList<>();
    private final List<Application> applications = new ArrayList<>();
    private final List<Worker> producers = new ArrayList<>();
    /** Has a fast link that no fault touches. */
    private final ClientMachine operator;

    private interface Task {
        void run(ApplicationConnection connection) throws JMSException, XAException;
    }

    /** @param occurred collects the features, and the kinds of faults and outcomes */
    Simulation(long seed, Consumer<String> trace, Set<String> occurred) {
        random = new Random(new SplittableRandom(seed).nextLong());
        scenario = Scenario.draw(seed, random);
        scheduler = new VirtualScheduler(random);
        network = new SimulatedNetwork(scheduler);
        workload = new Workload(scenario, scheduler, new Observer(scheduler, scenario, trace, occurred));
        network.onRecall(() -> {
            workload.history.onRecall();
            workload.observer.count("prefetched messages recalled", "");
        });
        coordinator = new XaCoordinator(workload);
        gateways = new GatewayApplications(workload, network);
        ShardSupervisors supervisors = new ShardSupervisors(workload, network);
        sites = new SiteOperator(
                scheduler,
                workload.observer::count,
                this::beforeSwitchover,
                scenario.has(Feature.TINY_DISK) || scenario.faults().contains(Fault.FULL_DISK));
        CoreSettings settings = scenario.drawCoreSettings(random);
        for (int shard = 0; shard < scenario.brokerCount(); shard++) {
            brokers.add(newBroker(settings, supervisors, shard, 0));
            if (scenario.has(Feature.STANDBY)) {
                standbys.add(newBroker(settings, supervisors, shard, Scenario.SECOND_SITE));
                sites.add(brokers.get(shard), standbys.get(shard));
            }
        }
        operator = machine(100_000, NetworkPath.FAST_BYTES_PER_S);
        shardOperator = new ShardOperator(workload, operator, supervisors.isEnabled());
        parked = new ParkedWork(workload, operator);
        quotaHolder = new QuotaHolder(workload);
        trace.accept(scenario + " " + settings.limits());
        scenario.features().forEach(feature -> occurred.add(feature.name()));
    }

    /** Only a single broker can be seeded, so a cluster is a standby only after a switchover. */
    private SimulatedBroker newBroker(CoreSettings settings, ShardSupervisors supervisors, int shard, int siteOffset) {
        SimulatedBroker broker = new SimulatedBroker(
                scheduler,
                network,
                Scenario.port(shard) + siteOffset,
                settings,
                scenario.drawJournalConfig(random),
                Scenario.oneOf(random, List.of(0, 400_000, 400_000)),
                scenario.has(Feature.CLUSTER) && siteOffset == 0);
        broker.setDiskSize(scenario.drawDiskSize(random));
        gateways.install(broker, shard, siteOffset);
        supervisors.install(broker);
        return broker;
    }

    /** A switchover may cost no more than a graceful restart. */
    private void beforeSwitchover(SimulatedBroker broker) {
        workload.outages.add(scheduler.nowMs(), SWITCHOVER_MS);
        // What arrives while the core stops is at risk too.
        scheduler.after(0, () -> workload.history.onBrokerFailure(Failure.RESTART));
        // Another fault may hit any of its steps.
        workload.beforeCall();
    }

    private ClientMachine machine(long latencyNs, long bytesPerS) {
        int windowLength = Scenario.oneOf(random, List.of(64 * Scenario.KIB, 256 * Scenario.KIB));
        return new ClientMachine(scheduler, network, new NetworkPath(scheduler, latencyNs, windowLength, bytesPerS));
    }

    /** @throws AssertionError if a guarantee is violated */
    void run() {
        workload.abandoned.watch(network);
        try {
            brokers.forEach(SimulatedBroker::start);
            sites.awaitPrimaries();
            shardOperator.setUp();
            shardOperator.replaceOne(brokers);
            if (quotaHolder.isEnabled()) {
                operate("create queue", QuotaHolder.LOGIN, connection -> QuotaHolder.createQueue(connection.jms()));
            }
            // These need room, which the setup may use up.
            operate("park work", connection -> parked.create(connection.jms()));
            shardOperator.connectBystanders();
            operate("setup", this::setUp);
            sites.startStandbys();
            startApplications();
            FaultInjector faults = new FaultInjector(
                    workload,
                    network,
                    Stream.concat(brokers.stream(), standbys.stream()).toList(),
                    machines);
            faults.start();
            if (!scenario.isHealthy()) {
                sites.startFaults();
            }
            shardOperator.start();
            await(producers, () -> producers.stream().allMatch(Worker::isDone));
            await(gateways::busyProducer);
            faults.stop();
            sites.stopFaults();
            awaitLostConnections();
            operate("recovery", connection -> coordinator.recover(xaResource(connection), connection));
            shardOperator.finish(() -> operate("make room", this::makeRoom));
            if (scenario.has(Feature.JOBS) && scenario.has(Feature.TINY_DISK)) {
                // Backlogs without a consumer may fill the disk, and then no poison message can be dead-lettered.
                operate("make room", this::makeRoom);
            }
            await(List.of(), () -> !workload.hasHang());
            workload.startDraining();
            await(List.of(), () -> applications.stream().allMatch(Application::isDone));
            await(gateways::busyWorker);
            await(quotaHolder::busyThread);
            check();
        } finally {
            workload.observer.trace("end events=" + scheduler.eventCount());
            workload.observer.stopTracing();
        }
    }

    /** Frees threads and buffers. That runs code of killed processes, whose log lines mean nothing. */
    @Override
    public void close() {
        workload.abandoned.close();
        scheduler.close();
    }

    private void setUp(ApplicationConnection connection) throws JMSException {
        RecordingSession session = new RecordingSession(workload, connection, Mode.AUTO, coordinator);
        for (Source source : Source.values()) {
            source.subscribe(session.jms()).close();
        }
        if (scenario.has(Feature.CATCH_UP)) {
            CatchUp.sendBacklog(session);
        } else if (scenario.has(Feature.SMALL_HEAP)) {
            int length = Scenario.MIB - (40 + random.nextInt(80)) * Scenario.KIB;
            session.send(new SendStyle(Target.SINK, length, false, null, false));
        }
        for (int left = scenario.has(Feature.JOBS) ? JOB_BACKLOG : 0; left > 0; left--) {
            session.send(new SendStyle(Target.JOBS, random.nextInt(300), true, null, false));
        }
        if (scenario.has(Feature.TINY_DISK)) {
            fillDisk(session);
        }
        session.end();
    }

    /** The queue has a consumer, which must drain the full disk before producers get on. */
    private void fillDisk(RecordingSession session) {
        SendStyle style = new SendStyle(Target.SOLO, 20 * Scenario.KIB, true, null, false);
        for (int count = 0; session.send(style); count++) {
            assertTrue(count < MAX_FILLING_MESSAGES, "disk does not fill");
        }
    }

    private void startApplications() {
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            boolean isSlow = machines.isEmpty() && scenario.has(Feature.SLOW_MACHINE);
            machines.add(machine(
                    Scenario.oneOf(random, List.of(20_000, 300_000, 5_000_000)),
                    isSlow ? Scenario.SLOW_BYTES_PER_S : NetworkPath.FAST_BYTES_PER_S));
        }
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            producers.add(new ProducerWorker(workload));
        }
        List<Worker> workers = new ArrayList<>(producers);
        gateways.start(machines);
        if (quotaHolder.isEnabled()) {
            quotaHolder.start(Scenario.oneOf(random, machines));
        }
        for (Source source : scenario.consumedSources()) {
            ClientMachine machine =
                    scenario.has(Feature.SLOW_MACHINE) ? machines.getFirst() : Scenario.oneOf(random, machines);
            if (!gateways.mayTakeOver(source, machine)) {
                workers.add(new ConsumerWorker(workload, source));
            }
        }
        Collections.shuffle(workers, random);
        while (!workers.isEmpty()) {
            List<Worker> group = workers.subList(0, Math.min(workers.size(), 1 + random.nextInt(3)));
            boolean isSlow = scenario.has(Feature.SLOW_MACHINE) && !producers.containsAll(group);
            start(
                    isSlow ? machines.getFirst() : Scenario.oneOf(random, machines),
                    scenario.drawOptions(random),
                    List.copyOf(group));
            group.clear();
        }
        if (scenario.isHealthy()) {
            Worker bystander = ProducerWorker.bystander(workload);
            producers.add(bystander);
            start(machine(100_000, NetworkPath.FAST_BYTES_PER_S), ProducerWorker.BYSTANDER_OPTIONS, List.of(bystander));
        }
        if (scenario.has(Feature.CATCH_UP)) {
            CatchUp catchUp = new CatchUp(workload);
            start(
                    machine(100_000, CatchUp.LINK_BYTES_PER_S),
                    CatchUp.SUBSCRIBER_OPTIONS,
                    List.of(catchUp.subscriber()));
            start(
                    machine(100_000, NetworkPath.FAST_BYTES_PER_S),
                    CatchUp.PUBLISHER_OPTIONS,
                    List.of(catchUp.publisher()));
        }
    }

    private void start(ClientMachine machine, String options, List<Worker> workers) {
        String name = (machines.contains(machine) ? "machine" + machines.indexOf(machine) : "alone") + ".app"
                + applications.size();
        Application application = new Application(
                name,
                scenario.uri(random.nextInt(Math.min(2, brokers.size())), options),
                workers,
                workload,
                coordinator);
        applications.add(application);
        machine.run(application);
    }

    private void await(List<Worker> awaited, BooleanSupplier isDone) {
        if (!scheduler.runUntil(isDone, PHASE_TIMEOUT_NS)) {
            throw applications.stream()
                    .filter(application -> !application.isDone())
                    .max(Comparator.comparing(application ->
                            application.workers().stream().anyMatch(each -> awaited.contains(each) && !each.isDone())))
                    .orElseThrow()
                    .busyThread(awaited)
                    .stuck("application does not end after the faults have");
        }
    }

    private void await(Supplier<Optional<Coroutine>> busyThread) {
        if (!scheduler.runUntil(() -> busyThread.get().isEmpty(), PHASE_TIMEOUT_NS)) {
            throw busyThread.get().orElseThrow().stuck("client of a gateway does not end");
        }
    }

    /** Runs until both sides must have noticed each dead socket, and the broker has released what its clients held. */
    private void awaitLostConnections() {
        if (!scenario.isHealthy()) {
            scheduler.run(VirtualScheduler.ms(5L * scenario.heartbeatMs() + scenario.graceMs() + 6_000));
        }
        gateways.awaitLostConnections();
    }

    private void check() {
        assertEquals(Set.of(), workload.uncompleted.keySet(), "completion listeners were not called");
        awaitLostConnections();
        // Until they are drained, the backlogs may leave a small heap no room for what the quotas allow.
        if (!scenario.has(Feature.SMALL_HEAP)) {
            checkQuotas();
        }
        if (scenario.has(Feature.STANDBY)) {
            drainAtOtherSite();
        }
        if (!scenario.isHealthy() && scenario.durability() == Durability.FSYNC && random.nextBoolean()) {
            brokers.forEach(broker -> broker.stop(SimulatedBroker.Stop.POWER_LOSS));
            workload.history.onBrokerFailure(Failure.POWER_LOSS);
            scheduler.run(VirtualScheduler.ms(5));
            brokers.forEach(SimulatedBroker::start);
            awaitLostConnections();
        }
        List<String> undelivered = new ArrayList<>();
        operate("drain", connection -> {
            XaCoordinator.checkNoneInDoubt(xaResource(connection));
            drain(connection, undelivered);
        });
        if (scenario.has(Feature.SMALL_HEAP)) {
            checkQuotas();
        }
        operate("check parked work", connection -> parked.check(connection.jms()));
        shardOperator.checkEmpty();
        if (ShardOutage.fits(scenario)) {
            new ShardOutage(workload, operator, brokers).run(shardOperator);
            new ManagedBranchFaults(workload, machine(100_000, NetworkPath.FAST_BYTES_PER_S), operator, brokers)
                    .run(shardOperator);
        }
        brokers.forEach(broker -> broker.stop(SimulatedBroker.Stop.GRACEFUL));
        scheduler.run(0);
        gateways.resolvePending();
        List<String> violations = new ArrayList<>(workload.history.violations());
        violations.addAll(undelivered);
        if (!violations.isEmpty()) {
            throw new AssertionError(violations.stream().limit(MAX_REPORTED).collect(Collectors.joining("\n")));
        }
    }

    private void checkQuotas() {
        if (quotaHolder.isEnabled()) {
            operate("check quotas", QuotaHolder.LOGIN, connection -> QuotaHolder.check(connection.jms()));
        }
    }

    /** The remaining checks then read what was replicated. A tiny disk may be too small for the other site's log. */
    private void drainAtOtherSite() {
        if (!scenario.has(Feature.TINY_DISK)) {
            sites.switchOver();
            sites.awaitReplication();
            awaitLostConnections();
        }
        Collections.copy(brokers, sites.primaries());
    }

    private static XAResource xaResource(ApplicationConnection connection) throws JMSException {
        return ((XAConnection) connection.jms()).createXASession().getXAResource();
    }

    private void makeRoom(ApplicationConnection connection) throws JMSException {
        RecordingSession session = new RecordingSession(workload, connection, Mode.CLIENT, coordinator);
        for (Source source : List.of(Source.SINK, Source.NEWS_ARCHIVE)) {
            Reader reader = session.newReader(source, true);
            MessageConsumer consumer = source.subscribe(session.jms());
            for (Message next = consumer.receive(DRAIN_TIMEOUT_MS);
                    next != null;
                    next = consumer.receive(DRAIN_TIMEOUT_MS)) {
                session.onReceived(reader, next);
                assertTrue(session.commit(), "a message of a backlog cannot be acknowledged");
            }
            consumer.close();
        }
    }

    /** Consumes what is left. The consumers of the applications should have left nothing. */
    private void drain(ApplicationConnection connection, List<String> undelivered) throws JMSException {
        RecordingSession session = new RecordingSession(workload, connection, Mode.CLIENT, coordinator);
        for (Source source : Source.values()) {
            Reader reader = session.newReader(source, source != Source.DEAD_JOBS);
            MessageConsumer consumer = source.subscribe(session.jms());
            for (Message next = consumer.receive(DRAIN_TIMEOUT_MS);
                    next != null;
                    next = consumer.receive(DRAIN_TIMEOUT_MS)) {
                session.onReceived(reader, next);
                if (source == Source.JOBS || scenario.consumedSources().contains(source)) {
                    undelivered.add("not delivered to a waiting consumer: message=m" + MessageBodies.verifiedId(next)
                            + " source=" + source.label());
                }
            }
            assertTrue(session.commit(), "drained messages cannot be acknowledged");
            consumer.close();
        }
    }

    /** Runs a task as an application on the operator's machine, while the applications go on. */
    private void operate(String name, Task task) {
        operate(name, Login.APPLICATION, task);
    }

    private void operate(String name, Login login, Task task) {
        EponaXAConnectionFactory factory =
                scenario.accounts().xaFactory(scenario.uri(0, ""), login).with(operator.runtime());
        Coroutine thread = Coroutine.start(operator.process(), name, () -> {
            try (Connection connection = factory.createXAConnection()) {
                connection.start();
                task.run(new ApplicationConnection(connection, Login.APPLICATION, true));
            }
        });
        if (!scheduler.runUntil(thread::isOver, PHASE_TIMEOUT_NS)) {
            throw thread.stuck("call does not end without a fault");
        }
    }
}
