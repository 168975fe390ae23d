package io.epona.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.VerificationResult;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.EponaCli;
import io.epona.system.jvm.QuickJvm;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Full;
import io.epona.testing.Seeds;
import io.epona.testing.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Disconnects single clients for less and for more than the grace period, while others consume from the same queue, and
 * occasionally kills the broker. {@code -Depona.seed=…} repeats the timing, as far as the machine is deterministic.
 */
@Full
class ClientDisconnectSystemTest {
    private static final int CUTS = Soak.IS_ON ? 200 : 10;
    private static final int GRACE_MS = 200;
    private static final int MAX_CUT_MS = 3 * GRACE_MS;
    private static final int CONSUMERS = 3;
    private static final int BODY_LENGTH = 256;
    private static final int BATCH = 10;

    private static final String QUEUE = "queue://cut.1";

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);
    private final DeliveryLedger ledger = new DeliveryLedger();
    private final OutageTimer outage = new OutageTimer();
    private final List<FrameProxy> proxies = new ArrayList<>();

    @TempDir
    private Path directory;

    private DemoBrokerProcess.Launch launch;
    private DemoBrokerProcess broker;

    @AfterEach
    void endBroker() throws IOException {
        for (FrameProxy proxy : proxies) {
            proxy.close();
        }
        if (broker != null) {
            broker.close();
        }
    }

    @Test
    void shouldConsumeExactlyOnceWhicheverClientIsDisconnected() throws Exception {
        Path config = Files.writeString(directory.resolve("epona.properties"), "resumeGraceMs=" + GRACE_MS + "\n");
        launch = new DemoBrokerProcess.Launch(
                EponaCli.class.getName(),
                directory.resolve("data"),
                Ports.next(),
                List.of("--config", config.toString()),
                QuickJvm.options());
        broker = DemoBrokerProcess.start(launch).awaitReady();
        WorkerGroup workers = new WorkerGroup(ledger);
        for (int i = 0; i < CONSUMERS; i++) {
            workers.startConsumer("consumer-" + i, new TransactedConsumer(newLoad(), QUEUE));
        }
        DemoWorkload sending = newLoad();
        workers.startProducer("batches", new TransactedProducer(sending, sending.streams("batches", List.of(QUEUE))));
        DemoWorkload blocking = newLoad();
        workers.startProducer("blocking", new BlockingProducer(blocking, blocking.streams("blocking", List.of(QUEUE))));
        workers.awaitBegun();

        for (int i = 0; i < CUTS && !workers.hasFailed(); i++) {
            cutOff(workers, proxies.get(random.nextInt(proxies.size())), random.nextInt(5) == 0);
        }

        workers.stopProducers();
        workers.drain();
        workers.stopConsumers();
        VerificationResult findings = ledger.check();
        String state = "seed=" + seed + " " + findings + " failures=" + workers.failures();
        assertEquals(List.of(), workers.failures(), state);
        // Order is not checked: messages prefetched by a lost client may be redelivered after their successors.
        assertEquals(0, findings.lost() + findings.duplicated() + findings.phantom() + findings.torn(), state);
        assertTrue(findings.consumed() > 0, state);
    }

    /** Each client has its own network path to the broker. */
    private DemoWorkload newLoad() throws IOException {
        FrameProxy proxy = new FrameProxy(launch.port());
        proxies.add(proxy);
        return new DemoWorkload(
                new EponaConnectionFactory(proxy.uri()),
                ledger,
                outage,
                new SendLatencies(outage),
                BODY_LENGTH,
                0,
                BATCH);
    }

    private void cutOff(WorkerGroup workers, FrameProxy proxy, boolean isBrokerKilled) throws Exception {
        proxy.leadTo(Ports.next());
        proxy.cut();
        if (isBrokerKilled) {
            broker.kill();
            broker = DemoBrokerProcess.start(launch).awaitReady();
        }
        ConditionPoller.await(workers::hasFailed, random.nextInt(MAX_CUT_MS));
        proxy.leadTo(launch.port());
        ConditionPoller.await(workers::hasFailed, random.nextInt(GRACE_MS));
    }
}
