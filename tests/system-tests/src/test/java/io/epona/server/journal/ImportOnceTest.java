package io.epona.server.journal;

import static io.epona.server.journal.Imports.assertResult;
import static io.epona.server.journal.Imports.export;
import static io.epona.server.journal.Imports.importInto;
import static io.epona.server.journal.Imports.message;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.server.cli.CliResult;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** However often and in whichever way a file is imported with {@code --once}, each of its messages is stored once. */
@Extended
class ImportOnceTest {
    private static final long TIMEOUT_MS = 30_000;

    @TempDir
    private Path directory;

    private final int port = Ports.next();
    private EponaBroker broker;
    private EponaAdmin admin;

    @BeforeEach
    void start() throws Exception {
        broker = EponaBroker.builder()
                .dataDirectory(directory.resolve("data"))
                .port(port)
                .start();
        admin = EponaAdmin.connect(broker.uri());
    }

    @AfterEach
    void stop() {
        admin.close();
        broker.close();
    }

    @Test
    void shouldImportOnceAcrossAFailureARestartAndARepetition() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
        String file = export(600, i -> message("queue://orders", "same", "" + i));
        assertResult(1, "incomplete, repeat the command", importInto(broker.uri(), file, "--once"));
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "0"));
        stop();
        start();

        assertResult(2, "omit --from-line", importInto(broker.uri(), file, "--once", "--from-line", "258"));
        assertResult(0, "imported=344 leftOut=256", importInto(broker.uri(), file, "--once"));
        consumeOrders(600);
        assertResult(0, "imported already: count=600", importInto(broker.uri(), file, "--once", "--messages-only"));

        assertEquals(0, admin.queue("orders").messages());
        String other = export(1, _ -> message("queue://orders", null, ""));
        assertResult(0, "imported=1 ", importInto(broker.uri(), other, "--once"));
    }

    @Test
    void shouldShareTheProgressWithImportsIntoTheDirectory() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
        String begunOnline = export(600, i -> message("queue://orders", null, "" + i));
        String begunOffline = export(5, i -> message("queue://orders", null, "" + (600 + i)));
        assertResult(1, "imported=256", importInto(broker.uri(), begunOnline, "--once"));
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "0"));
        stop();

        assertResult(0, "imported=344 leftOut=256", importOffline(begunOnline, "--once"));
        assertResult(0, "imported=5 leftOut=0", importOffline(begunOffline, "--once"));
        assertResult(0, "imported=0 leftOut=600", importOffline(begunOnline, "--once"));
        assertResult(2, "DIR and", importOffline(begunOnline, "--allow-differences"));
        start();
        assertResult(0, "imported=0 leftOut=600", importInto(broker.uri(), begunOnline, "--once"));
        assertResult(0, "imported=0 leftOut=5", importInto(broker.uri(), begunOffline, "--once"));
        consumeOrders(605);
        stop();
        assertResult(0, "imported=0 leftOut=5", importOffline(begunOffline, "--once"));
        start();

        assertEquals(0, admin.queue("orders").messages());
    }

    @Test
    void shouldNotContinueAnIncompleteImportIntoTheDirectoryOnline() throws Exception {
        String file = "{\"epona\":\"messages\",\"version\":1}\n" + message("queue://orders", null, "0") + "invalid\n";
        stop();

        assertResult(1, "imported=1 ", importOffline(file, "--once"));
        assertResult(1, "imported=0 leftOut=1", importOffline(file, "--once"));
        start();
        assertResult(1, "give the directory in place of --url", importInto(broker.uri(), file, "--once"));
        consumeOrders(1);
    }

    @Test
    void shouldImportAMessageOnceThatOnlyOneSubscriptionHasLost() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createSharedDurableConsumer(context.createTopic("news"), "s0");
            context.createSharedDurableConsumer(context.createTopic("news"), "s1");
        }
        String file = export(
                1,
                _ -> "{\"destination\":\"topic://news\",\"subscriptions\":[{\"name\":\"s0\",\"shared\":true}],"
                        + "\"bodyKind\":\"text\",\"body\":\"\"}\n");
        stop();

        assertResult(0, "imported=1 leftOut=0", importOffline(file, "--once"));
        assertResult(0, "imported=0 leftOut=1", importOffline(file, "--once"));
        start();
        assertResult(0, "imported=0 leftOut=1", importInto(broker.uri(), file, "--once", "--allow-differences"));

        assertEquals(1, admin.topic("news").messages());
    }

    /** The directory is that of shard 0, which need not have the slots of the progress queue. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldImportOnceIntoTheDirectoryOfAShard(int progressShard) throws Exception {
        String online = export(2, i -> message("queue://orders", null, "" + i));
        String offline = export(3, i -> message("queue://orders", null, "" + (2 + i)));
        try (EponaBroker other = EponaBroker.builder()
                .dataDirectory(directory.resolve("other"))
                .port(0)
                .start()) {
            admin.shards().add(other.uri(), MoveOptions.DEFAULT);
            admin.shards().move("queue://epona.import.#", List.of(progressShard), false, MoveOptions.DEFAULT);
            admin.shards().move("queue://elsewhere", List.of(1), false, MoveOptions.DEFAULT);
            assertResult(0, "imported=2", importInto(broker.uri(), online, "--once"));
            stop();

            assertResult(
                    0, "has no slots", importOffline(export(1, _ -> message("queue://elsewhere", null, "")), "--once"));
            assertResult(1, "was imported online", importOffline(online, "--once"));
            assertResult(0, "imported=3 leftOut=0", importOffline(offline, "--once"));
            assertResult(0, "imported=0 leftOut=3", importOffline(offline, "--once"));
            start();
            assertResult(0, "imported=0 leftOut=3", importInto(broker.uri(), offline, "--once"));
            stop();
            assertResult(0, "imported=0 leftOut=3", importOffline(offline, "--once"));
            start();

            consumeOrders(5);
        }
    }

    private CliResult importOffline(String file, String option) {
        return CliResult.run(
                file, "journal", "import", directory.resolve("data").toString(), option);
    }

    @Test
    void shouldImportOnceIfTwoImportsRunTogether() throws Exception {
        String file = export(2_000, i -> message("queue://orders", null, "" + i));
        FutureTask<CliResult> other = new FutureTask<>(() -> importInto(broker.uri(), file, "--once"));
        new Thread(other, "other-import").start();

        assertResult(0, "ok=true", importInto(broker.uri(), file, "--once"));
        assertResult(0, "ok=true", other.get(TIMEOUT_MS, TimeUnit.MILLISECONDS));

        consumeOrders(2_000);
    }

    private void consumeOrders(int count) throws Exception {
        assertEquals(count, admin.queue("orders").messages());
        try (JMSContext context =
                new EponaConnectionFactory(broker.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            for (int i = 0; i < count; i++) {
                assertEquals("" + i, consumer.receiveBody(String.class, TIMEOUT_MS));
            }
            context.commit();
        }
    }
}
