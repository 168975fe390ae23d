package io.epona.server.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.Schedule;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.server.cli.CliResult;
import io.epona.server.monitor.PrometheusCollector;
import io.epona.testing.Extended;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.XAJMSContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The commands around a shard that is restored alone, or has missed a change. The brokers are embedded, and so have no
 * supervisors.
 */
@Extended
class RestoredShardTest {
    private static final int MESSAGE_COUNT = 20;
    private static final String ALONE = "?shardRouting=0";

    @TempDir
    private Path directory;

    private final int[] ports = {Ports.next(), Ports.next()};
    private final EponaBroker[] brokers = new EponaBroker[2];

    @BeforeEach
    void startShards() throws Exception {
        start(0, "data0");
        start(1, "data1");
        run(0, 0, "shards add " + uri(1));
    }

    @AfterEach
    void stopShards() {
        Stream.of(brokers).forEach(EponaBroker::close);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldServeOnlyOnceItHasTheMapAndTheDefinitionsOfTheOthers(int lost) throws Exception {
        use(uri(0), context -> subscribe(context, "deleted"));
        run(0, 0, "destinations create queue://old");
        run(0, 0, "send queue://old --count 1");
        backUp();
        use(uri(0), context -> context.unsubscribe("deleted"));
        run(0, 0, "destinations delete queue://old --force");
        run(0, 0, "shards move topic://prices --to 0,1");
        use(uri(0), context -> subscribe(context, "billing"));
        restore(lost);

        JMSRuntimeException rejection =
                assertThrows(JMSRuntimeException.class, () -> use(uri(lost) + ALONE, context -> publish(context, 0)));
        assertEquals(ErrorCode.WRONG_SHARD.label(), rejection.getErrorCode());
        assertPrints("restored alone", run(4, lost, "shards status"));
        assertPrints("restored alone", run(4, 1 - lost, "shards status"));
        assertTrue(metric(lost, "restored_from_time_seconds") > 0);

        assertPrints("deleted subscription=deleted", run(0, lost, "shards resume"));

        run(0, 1 - lost, "shards status");
        assertEquals(metric(0, "definitions_hash"), metric(1, "definitions_hash"));
        assertEquals(metric(0, "map_version"), metric(1, "map_version"));
        try (EponaAdmin admin = EponaAdmin.connect(uri(lost))) {
            assertNull(admin.durableSubscriptions().find("", "deleted"));
            assertEquals(List.of(), admin.destinations("old"));
        }
        use(uri(lost), context -> {
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                publish(context, i);
            }
            JMSConsumer billing = context.createSharedDurableConsumer(context.createTopic("prices"), "billing");
            for (int i = 0; i < MESSAGE_COUNT; i++) {
                assertNotNull(billing.receive(30_000));
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldGiveUpOnlyAScheduleThatAnotherShardHasTakenOver(int lost) throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            for (String name : List.of("moved", "stayed")) {
                admin.shards().move("queue://" + name, List.of(lost), false, MoveOptions.DEFAULT);
                admin.createSchedule(new Schedule(name, "0 0 1 1 *", ZoneOffset.UTC, "queue://" + name, ""));
            }
        }
        backUp();
        run(0, 0, "shards move queue://moved --to " + (1 - lost));
        run(0, 0, "shards move queue://moved --to 0,1");
        restore(lost);

        run(0, lost, "shards resume");

        assertEquals(List.of("stayed"), schedules(lost));
        assertEquals(List.of("moved"), schedules(1 - lost));
    }

    private List<Object> schedules(int shard) throws JMSException {
        List<Object> names = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri(shard) + ALONE)) {
            admin.forEachRow("schedules", "", row -> names.add(row.get("name")));
        }
        return names;
    }

    @Test
    void shouldRecordTheHistoryGapsOfTheMovesThatItHasSkipped() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            admin.setQueueProperties("moved", true, Map.of("retentionMs", "3600000"));
            admin.shards().move("queue://stayed", List.of(1), false, MoveOptions.DEFAULT);
            admin.setQueueProperties("stayed", true, Map.of("retentionMs", "3600000"));
        }
        backUp();
        run(0, 0, "shards move queue://moved --to 1");
        restore(1);

        run(0, 0, "shards resume");

        assertTrue(historyCompleteFromMs(1, "queue://moved") > 0);
        assertEquals(0, historyCompleteFromMs(1, "queue://stayed"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldBeReconciledAtANewAddress(int lost) throws Exception {
        backUp();
        run(0, 0, "shards move topic://prices --to 0,1");
        ports[lost] = Ports.next();
        restore(lost);

        run(0, 1 - lost, "shards readdress " + lost + " " + uri(lost));

        assertPrints("shard " + lost + " is reconciled", run(0, 1 - lost, "shards resume"));
        run(0, lost, "shards status");
    }

    @Test
    void shouldKeepASubscriptionWhoseDeletionItHasRejected() throws Exception {
        run(0, 0, "shards move topic://prices --to 1");
        use(uri(0), context -> subscribe(context, "billing"));
        backUp();
        try (XAJMSContext context = new EponaXAConnectionFactory(uri(0)).createXAContext();
                EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            // Only the topic's shard knows that a prepared branch has a message for the subscription.
            Xid xid = BranchXid.of(
                    1, directory.getFileName().toString().getBytes(StandardCharsets.UTF_8), new byte[] {1});
            context.getXAResource().start(xid, XAResource.TMNOFLAGS);
            publish(context, 0);
            context.getXAResource().end(xid, XAResource.TMSUCCESS);
            context.getXAResource().prepare(xid);
            assertThrows(JMSException.class, () -> admin.durableSubscriptions().delete("", "billing", false));
        }
        restore(1);

        run(0, 0, "shards resume");

        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            assertNotNull(admin.durableSubscriptions().find("", "billing"));
        }
    }

    @Test
    void shouldKeepTheMessagesOfAQueueThatWasDeletedWithoutForce() throws Exception {
        run(0, 0, "destinations create queue://orders");
        run(0, 0, "send queue://orders --count 1");
        backUp();
        run(0, 0, "receive queue://orders --count 1");
        run(0, 0, "destinations delete queue://orders");
        restore(0);

        assertPrints("left as it is", run(0, 1, "shards resume"));

        try (EponaAdmin admin = EponaAdmin.connect(uri(1))) {
            assertEquals(1, admin.queue("orders").messages());
        }
    }

    @Test
    void shouldNotServeWithAnOldMapWhileTheCurrentOneIsUnreachable() throws Exception {
        backUp();
        run(0, 0, "shards move topic://prices --to 0,1");
        restore(1);
        brokers[0].close();

        assertPrints("even if forced", run(1, 1, "shards resume --force --timeout 1"));

        start(0, "data0");
        assertPrints("shard 1 is reconciled", run(0, 1, "shards resume"));
        assertEquals(metric(0, "map_version"), metric(1, "map_version"));
    }

    @Test
    void shouldNeedForceIfTheOtherShardHasLostItsData() throws Exception {
        run(0, 0, "shards move queue://orders --to 1");
        backUp();
        restore(0);
        brokers[1].close();
        start(1, "empty");

        assertPrints("--force", run(1, 0, "shards resume"));
        assertTrue(metric(0, "restored_from_time_seconds") > 0);

        // The rest of the command still needs all shards.
        assertPrints("shard 0 is reconciled", run(1, 0, "shards resume --force --timeout 1"));
        use(uri(0) + ALONE, context -> publish(context, 0));
        run(0, 0, "shards replace 1");
    }

    @Test
    void shouldReportWhatAShardLacksButNotWhatOnlyItsOwnShardHas() throws Exception {
        use(uri(0) + ALONE, context -> subscribe(context, "local"));
        assertPrints("no working connection", run(0, 0, "shards status"));

        use(uri(0), context -> subscribe(context, "billing"));
        use(uri(0) + ALONE, context -> context.unsubscribe("billing"));
        try (EponaAdmin all = EponaAdmin.connect(uri(0));
                EponaAdmin first = EponaAdmin.connect(uri(0) + ALONE)) {
            all.setQueueProperties("orders", true, Map.of("maxDeliveries", "3"));
            first.setQueueProperties("orders", false, Map.of("maxDeliveries", "4"));
        }
        run(0, 0, "shards resume");

        CliResult status = run(4, 1, "shards status");
        assertPrints("subscription=billing clientId= topic=prices missingOn=[0]", status);
        assertFalse(status.toString().contains("subscription=local"), status::toString);

        use(uri(0), context -> subscribe(context, "billing"));
        use(
                uri(0) + ALONE,
                context -> context.createSharedDurableConsumer(context.createTopic("prices"), "billing", "n > 0")
                        .close());
        CliResult warned = run(0, 1, "shards status");
        assertPrints("subscription=billing clientId= topic=prices variants=2", warned);
        assertPrints("properties of destination=queue://orders variants=2", warned);
    }

    private void backUp() {
        run(0, 0, "backup " + directory.resolve("backup"));
    }

    private void restore(int shard) throws Exception {
        brokers[shard].close();
        CliResult restore = CliResult.run(
                "",
                "restore",
                directory.resolve("backup").toString(),
                "--shard=" + shard,
                "--alone",
                "--data=" + directory.resolve("restored"));
        assertEquals(0, restore.exitCode(), restore::toString);
        assertPrints("run epona shards resume", restore);
        start(shard, "restored");
    }

    private static void subscribe(JMSContext context, String name) {
        context.createSharedDurableConsumer(context.createTopic("prices"), name).close();
    }

    private static void publish(JMSContext context, int group) {
        context.createProducer()
                .setProperty("JMSXGroupID", "group" + group)
                .send(context.createTopic("prices"), "price");
    }

    private static void use(String uri, Consumer<JMSContext> work) {
        try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            work.accept(context);
        }
    }

    private double metric(int shard, String name) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri(shard) + ALONE)) {
            return PrometheusCollector.of(admin, 0).stream()
                    .filter(metric -> metric.getMetadata().getName().equals("epona_shard_" + name))
                    .map(metric -> ((GaugeSnapshot) metric).getDataPoints().getFirst())
                    .findFirst()
                    .orElseThrow()
                    .getValue();
        }
    }

    private long historyCompleteFromMs(int shard, String destination) throws JMSException {
        List<Object> values = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri(shard) + ALONE)) {
            admin.forEachRow("historyStart", destination, row -> values.add(row.get("completeFromMs")));
        }
        return (Long) values.getFirst();
    }

    private void start(int shard, String data) throws Exception {
        brokers[shard] = EponaBroker.builder()
                .dataDirectory(directory.resolve(data))
                .journal(journal -> journal.segmentLength(1 << 20))
                .port(ports[shard])
                .start();
    }

    private String uri(int shard) {
        return "epona://127.0.0.1:" + ports[shard];
    }

    private CliResult run(int exitCode, int shard, String line) {
        CliResult run = CliResult.run("", (line + " --url " + uri(shard)).split(" "));
        assertEquals(exitCode, run.exitCode(), line + ": " + run);
        return run;
    }

    private static void assertPrints(String text, CliResult run) {
        assertTrue(run.toString().contains(text), run::toString);
    }
}
