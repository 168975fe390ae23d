package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Durability;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.NetworkPath;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import io.epona.testing.Soak;
import io.epona.testing.production.Login;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The real client, and STOMP and AMQP clients, against the real broker and gateways, under faults, on a virtual clock.
 *
 * <p>{@code -Depona.seed=n} runs one seed and writes its trace, {@code -Depona.minutes=n} runs fresh ones for so long,
 * {@code -Depona.firstSeed=n} chooses where those begin, and {@code -Depona.feature=NAME} enables a feature in every
 * trial.
 */
class ClientBrokerSimulationTest {
    private static final Logger LOGGER = LoggerFactory.getLogger("simulation");
    private static final int SEED_COUNT = 100;
    private static final int MAX_SEED_COUNT = 400;
    private static final int SOAK_MINUTES = 60;

    /** The outcomes that applications must observe in some trial of the fixed seeds. */
    private static final List<String> OUTCOMES = List.of(
            "send confirmed",
            "send RESOURCES_EXHAUSTED",
            "send SEND_TIMED_OUT",
            "send NOT_AUTHORIZED",
            "send FORGED_SENDER",
            "send OUTCOME_UNKNOWN",
            "async send confirmed",
            "async send RESOURCES_EXHAUSTED",
            "async send OUTCOME_UNKNOWN",
            "commit confirmed",
            "commit confirmed on a retry",
            "commit TRANSACTION_ROLLED_BACK",
            "commit OUTCOME_UNKNOWN",
            "acknowledge confirmed",
            "acknowledge OUTCOME_UNKNOWN",
            "acknowledge ACK_TIMED_OUT",
            "consumer hangs",
            "prefetched messages recalled",
            "individual acknowledge confirmed",
            "automatic acknowledgements confirmed",
            "asynchronous acknowledgement confirmed",
            "rollback",
            "recover",
            "redelivery",
            "listener throws",
            "failover",
            "switchover under load",
            "switchback under load",
            "switchover rejected",
            "sites partitioned",
            "site link disturbed",
            "standby KILL_BROKER",
            "standby POWER_LOSS",
            "backlog fills the disk",
            "exception listener CONNECT_FAILED",
            "forgotten rejection",
            "forgotten producer",
            "xa one-phase commit XA_OK",
            "xa one-phase commit XA_RB",
            "xa prepare XA_RB",
            "xa commit XA_OK",
            "xa one-phase commit XAER_RMFAIL",
            "xa rollback XA_OK",
            "xa resume XA_OK",
            "xa join XA_OK",
            "xa recovery",
            "shards with supervisors",
            "shards without supervisors",
            "shard added",
            "slots moved",
            "bystanders moved",
            "bystanders moved under faults",
            "shard replaced",
            "shard readdressed",
            "shard drained",
            "move interrupted",
            "move ended without a command",
            "move cancelled",
            "backup hold ended",
            "bystander of a frozen shard",
            "bystander of an absent shard",
            "uncounted rollback",
            "manager's commit in order",
            "recovered commit in order",
            "branch excluded by a backup",
            "branch excluded by a backup epoch",
            "branch prepared across a backup",
            "resolved in doubt",
            "poison message dead-lettered",
            "consumer over its quota",
            "temporary queue over its quota",
            "queue over its quota",
            "stomp SEND confirmed by a later receipt",
            "stomp error TAKEN_BY_OTHERS");

    /** The same for the clients of each gateway. */
    private static final List<String> GATEWAY_OUTCOMES = List.of(
            "SEND confirmed",
            "SEND rejected",
            "SEND arrived before the close",
            "SEND has not arrived",
            "SEND behind a failed frame",
            "ACKNOWLEDGEMENT confirmed",
            "ACKNOWLEDGEMENT confirmed by the close",
            "ACKNOWLEDGEMENT arrived before the close",
            "ACKNOWLEDGEMENT behind a failed frame",
            "COMMIT confirmed",
            "COMMIT rejected",
            "COMMIT arrived before the close",
            "rollback",
            "subscribe AUTO",
            "subscribe CUMULATIVE",
            "subscribe INDIVIDUAL",
            "redelivery",
            "stall",
            "acknowledgement of an earlier connection",
            "acknowledgement of an earlier subscription",
            "exit ORDERLY",
            "exit HASTY with unread input",
            "exit ABRUPT",
            "exit ABRUPT with unread input",
            "exit HALF_CLOSE",
            "error BROKER_CLOSING",
            "error CONSUMER_TIMED_OUT",
            "error NOT_AUTHORIZED",
            "error NOT_SUPPORTED",
            "error PEER_SILENT",
            "error PROTOCOL_VIOLATION",
            "error RESOURCES_EXHAUSTED");

    private final Set<String> occurred = new ConcurrentSkipListSet<>();
    private volatile boolean hasFailed;

    @TestFactory
    Stream<DynamicTest> shouldKeepItsGuaranteesUnderEveryFault() {
        long minutes = Long.getLong("epona.minutes", Soak.IS_ON ? SOAK_MINUTES : 0);
        if (minutes > 0) {
            return SeedTests.of(Seeds.freshFor(minutes), this::check);
        }
        LongStream seeds = Seeds.series(3, SEED_COUNT, this::isNeeded);
        return SeedTests.withCoverage(
                SeedTests.of(seeds, this::check),
                () -> assertEquals(List.of(), neverOccurred(), "the fixed seeds do not reach these"));
    }

    /** Any change of client or broker changes the trials, so a rare outcome may need a few more. */
    private boolean isNeeded(long seed) {
        if (seed % SEED_COUNT == 1) {
            LOGGER.warn("outcomes have not occurred yet: seed={} outcomes={}", seed, neverOccurred());
        }
        return seed <= MAX_SEED_COUNT && !hasFailed && !neverOccurred().isEmpty();
    }

    private List<String> neverOccurred() {
        List<String> ofGateways = Stream.of(GatewayProtocol.values())
                .flatMap(protocol -> GATEWAY_OUTCOMES.stream().map(outcome -> protocol.label() + " " + outcome))
                .toList();
        return Stream.of(List.of(Feature.values()), List.of(Fault.values()), Observer.CAUSES, OUTCOMES, ofGateways)
                .flatMap(kinds -> kinds.stream().map(Object::toString))
                .filter(kind -> !occurred.contains(kind))
                .toList();
    }

    @Test
    @Full
    void shouldRepeatATrialExactlyFromItsSeed() {
        try (SimulationLog log = new SimulationLog(Level.WARN, _ -> {})) {
            for (long seed = 1; seed <= 4; seed++) {
                List<String> first = new ArrayList<>();
                List<String> second = new ArrayList<>();

                run(seed, log, first::add);
                run(seed, log, second::add);

                assertIterableEquals(first, second, "seed=" + seed);
            }
        }
    }

    @Test
    @Extended
    void shouldSkipNoHeartbeatAfterAPauseOfTheEventLoop() {
        int heartbeatMs = 1_000;
        // The client waits for three intervals, and the last frame may be one and a half old when a pause begins.
        long pauseNs = VirtualScheduler.ms(1_400);
        Random random = new Random(Seeds.any());
        VirtualScheduler scheduler = new VirtualScheduler(random);
        SimulatedNetwork network = new SimulatedNetwork(scheduler);
        Scenario scenario =
                new Scenario(Set.of(Feature.NO_LOGINS), Set.of(), Durability.FSYNC, heartbeatMs, 500, 120_000);
        SimulatedBroker broker = new SimulatedBroker(
                scheduler,
                network,
                Scenario.port(0),
                scenario.drawCoreSettings(random),
                scenario.drawJournalConfig(random),
                0,
                false);
        ClientMachine machine = new ClientMachine(
                scheduler,
                network,
                new NetworkPath(scheduler, 100_000, 64 * Scenario.KIB, NetworkPath.FAST_BYTES_PER_S));
        try (SimulationLog log = new SimulationLog(Level.WARN, _ -> {})) {
            log.setHealthy(true);
            broker.start();
            Coroutine client = Coroutine.start(
                    machine.process(),
                    "client",
                    () -> scenario.accounts()
                            .factory(scenario.uri(0, ""), Login.APPLICATION)
                            .with(machine.runtime())
                            .createConnection()
                            .createSession());
            assertTrue(scheduler.runUntil(client::isOver, VirtualScheduler.ms(60_000)), "client connects");

            for (int i = 0; i < 500; i++) {
                broker.pause(pauseNs);
                scheduler.run(pauseNs + VirtualScheduler.ms(50 + random.nextInt(2 * heartbeatMs)));
            }

            assertEquals(List.of(), log.takeErrors());
        } finally {
            scheduler.close();
        }
    }

    private void check(long seed) throws IOException {
        if (Seeds.isReplay()) {
            replay(seed);
            return;
        }
        try (SimulationLog log = new SimulationLog(Level.WARN, this::noteResolution)) {
            run(seed, log, _ -> {});
        }
    }

    private void replay(long seed) throws IOException {
        List<String> trace = Collections.synchronizedList(new ArrayList<>());
        try (SimulationLog log = new SimulationLog(Level.INFO, line -> trace.add("    " + line))) {
            run(seed, log, line -> {
                AsyncLogger.flush();
                trace.add(line);
            });
        } finally {
            Path file = Files.write(Path.of("target", "simulation-" + seed + ".txt"), trace);
            LOGGER.warn("trace is written: file={}", file.toAbsolutePath());
        }
    }

    /** Most transactions in doubt are resolved before the end of their trial, where only the log shows it. */
    private void noteResolution(String line) {
        if (line.contains("cross-shard transaction was not committed in time")) {
            occurred.add("resolved in doubt");
        }
    }

    private void run(long seed, SimulationLog log, Consumer<String> trace) {
        log.setHealthy(Scenario.isHealthy(seed));
        try (Simulation simulation = new Simulation(seed, trace, occurred)) {
            simulation.run();
            assertEquals(List.of(), log.takeErrors(), "logged");
        } catch (RuntimeException | AssertionError e) {
            hasFailed = true;
            throw new AssertionError(summary(seed, e), e);
        } finally {
            log.takeErrors();
        }
    }

    private static String summary(long seed, Throwable failure) {
        String feature = System.getProperty("epona.feature");
        return "rerun with -Depona.seed=" + seed + (feature == null ? "" : " -Depona.feature=" + feature) + ": "
                + failure.toString().lines().findFirst().orElseThrow();
    }
}
