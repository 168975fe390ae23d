package io.epona.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.VerificationResult;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.EponaCli;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Extended;
import io.epona.testing.Seeds;
import io.epona.testing.Soak;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills and restarts a broker at random moments while clients send and receive, and checks the ledger against the
 * delivery guarantees. {@code -Depona.seed=…} repeats the timing, as far as the machine is deterministic.
 */
class KillSystemTest {
    private static final int ROUNDS = Soak.IS_ON ? 1_000 : 5;
    private static final int KILLS_PER_ROUND = 2;
    /** Small enough that the journal constantly rolls, compacts and writes checkpoints. */
    private static final List<String> SMALL_SEGMENTS = List.of("--segment-length", "262144");

    private static final int STREAMS_PER_ROUND = 100;
    private static final int MAX_LOAD_MS = 800;
    private static final int BODY_LENGTH = 256;
    private static final int BATCH = 10;
    private static final long RESUME_LIMIT_MS = 30_000;

    private static final String FIRST = "queue://kill.1";
    private static final String SECOND = "queue://kill.2";
    private static final String GROUPS = "queue://kill.groups";
    private static final String NEWS = "topic://kill.news";

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);

    @TempDir
    private Path directory;

    private DemoBrokerProcess.Launch launch;
    private DemoBrokerProcess broker;

    @AfterEach
    void endBroker() {
        if (broker != null) {
            broker.close();
        }
    }

    @Test
    void shouldKeepEveryGuaranteeWhenTheBrokerIsKilled() throws IOException, InterruptedException, JMSException {
        killBroker(1);
    }

    @Test
    @Extended
    void shouldKeepEveryGuaranteeThroughManyKills() throws IOException, InterruptedException, JMSException {
        killBroker(ROUNDS);
    }

    private void killBroker(int rounds) throws IOException, InterruptedException, JMSException {
        launch = new DemoBrokerProcess.Launch(
                EponaCli.class.getName(), directory, Ports.next(), SMALL_SEGMENTS, QuickJvm.options());
        broker = DemoBrokerProcess.start(launch).awaitReady();
        DurableListener.subscribe(newLoad(brokerUri(), 0), NEWS);
        for (int round = 0; round < rounds; round++) {
            kill(round);
        }
        assertEquals(0, broker.terminate().orElse(-1), () -> "broker did not stop in good order: " + broker.output());
    }

    @Test
    void shouldKeepEveryGuaranteeWhenTheLeaderIsKilled() throws IOException, InterruptedException, JMSException {
        try (BrokerCluster cluster =
                new BrokerCluster(EponaCli.class.getName(), directory, List.of(), QuickJvm.options())) {
            cluster.start();
            DemoWorkload load = newLoad(cluster.uri(), 0);
            DurableListener.subscribe(load, NEWS);
            WorkerGroup workers = startCrew(load);
            workers.awaitBegun();
            ConditionPoller.await(workers::hasFailed, random.nextInt(MAX_LOAD_MS));

            long killedNs = System.nanoTime();
            load.outage().brokerKilled(killedNs);
            cluster.kill();
            cluster.awaitServing(killedNs);
            load.outage().brokerRestarted(System.nanoTime());

            finish(load, workers, 0);
        }
    }

    private void kill(int round) throws IOException, InterruptedException {
        DemoWorkload load = newLoad(brokerUri(), round * STREAMS_PER_ROUND);
        WorkerGroup workers = startCrew(load);
        workers.awaitBegun();
        for (int kill = 0; kill < KILLS_PER_ROUND; kill++) {
            ConditionPoller.await(workers::hasFailed, random.nextInt(MAX_LOAD_MS));
            restartBroker(load.outage());
        }
        broker.awaitReady();
        finish(load, workers, round);
    }

    private void finish(DemoWorkload load, WorkerGroup workers, int round) throws InterruptedException {
        ConditionPoller.await(() -> load.outage().isOver() || workers.hasFailed(), RESUME_LIMIT_MS);
        workers.stopProducers();
        workers.drain();
        workers.stopConsumers();
        VerificationResult findings = load.ledger().check();
        String state = "seed=" + seed + " round=" + round + " " + findings + " failures=" + workers.failures();
        assertEquals(List.of(), workers.failures(), state);
        assertTrue(findings.isClean(), state);
        assertTrue(load.outage().isOver(), () -> "nothing confirmed or delivered after the restart: " + state);
    }

    /** The next kill may come at any moment, including during recovery or while clients resume. */
    private void restartBroker(OutageTimer outage) throws IOException {
        outage.brokerKilled(System.nanoTime());
        broker.kill();
        if (random.nextInt(4) == 0) {
            // Recovery must also work from the log alone.
            Files.deleteIfExists(directory.resolve("journal").resolve("checkpoint.epc"));
        }
        outage.brokerRestarted(System.nanoTime());
        broker = DemoBrokerProcess.start(launch);
    }

    private String brokerUri() {
        return "epona://127.0.0.1:" + launch.port();
    }

    private static DemoWorkload newLoad(String uri, int firstStreamId) {
        OutageTimer outage = new OutageTimer();
        return new DemoWorkload(
                new EponaConnectionFactory(uri),
                new DeliveryLedger(firstStreamId),
                outage,
                new SendLatencies(outage),
                BODY_LENGTH,
                0,
                BATCH);
    }

    private static WorkerGroup startCrew(DemoWorkload load) {
        WorkerGroup workers = new WorkerGroup(load.ledger());
        workers.startConsumer("auto", new AutoAcknowledgeConsumer(load, FIRST));
        workers.startConsumer("transacted", new TransactedConsumer(load, SECOND));
        workers.startConsumer("durable", new DurableListener(load, NEWS));
        workers.startConsumer("group-1", new AutoAcknowledgeConsumer(load, GROUPS));
        workers.startConsumer("group-2", new TransactedConsumer(load, GROUPS));
        List<String> all = List.of(FIRST, SECOND, GROUPS, NEWS);
        workers.startProducer("blocking", new BlockingProducer(load, load.streams("blocking", all)));
        List<String> queues = List.of(FIRST, SECOND);
        workers.startProducer("batches-1", new TransactedProducer(load, load.streams("batches-1", queues)));
        workers.startProducer("batches-2", new TransactedProducer(load, load.streams("batches-2", all)));
        return workers;
    }
}
