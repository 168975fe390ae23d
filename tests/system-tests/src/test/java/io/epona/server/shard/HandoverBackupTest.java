package io.epona.server.shard;

import static io.epona.jms.admin.NumberedBacklog.RULE;
import static io.epona.jms.admin.NumberedBacklog.counts;
import static io.epona.jms.admin.NumberedBacklog.range;
import static io.epona.jms.admin.NumberedBacklog.receive;
import static io.epona.jms.admin.NumberedBacklog.send;
import static io.epona.server.shard.SupervisedShards.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.TransferOutcome;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores backups that were taken while shard 0 was handing a backlog to shard 1. The brokers have no supervisors. */
@Full
class HandoverBackupTest {
    private static final MoveOptions BOUNDED = new MoveOptions(Duration.ofSeconds(60), false, _ -> {});
    private static final int LENGTH = 8 * 1024;
    private static final int COUNT = 200;

    @TempDir
    private Path directory;

    private final int[] ports = {Ports.next(), Ports.next()};
    private final EponaBroker[] brokers = new EponaBroker[2];

    /** How far the second transfer has got. */
    enum Stage {
        LOCKED,
        PARTLY_PUT,
        STORED
    }

    @BeforeEach
    void assignMove() throws Exception {
        start(0, "data0");
        start(1, "data1");
        send(uri(0), 0, COUNT, LENGTH);
        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            admin.shards().add(uri(1), BOUNDED);
            HandoverSteps.assign(admin, RULE, 1);
        }
    }

    @AfterEach
    void stopShards() {
        Stream.of(brokers).forEach(EponaBroker::close);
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

    private static void run(String... words) {
        CliResult run = CliResult.run("", words);
        assertEquals(0, run.exitCode(), run::toString);
    }

    private void backUp(String name) {
        run("backup", directory.resolve(name).toString(), "--url", uri(0));
    }

    /** Returns how many messages each shard has in the backup. */
    private List<Long> backUpAt(Stage stage) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            TransferFragment next =
                    HandoverSteps.takeMoving(admin, 0, HandoverSteps.carry(admin, 0, 1, BacklogReceipt.NONE));
            if (stage == Stage.PARTLY_PUT) {
                assertEquals(
                        TransferOutcome.PENDING,
                        HandoverSteps.put(admin, 1, next).outcome());
            } else if (stage == Stage.STORED) {
                assertEquals(
                        TransferOutcome.STORED,
                        HandoverSteps.carry(admin, 0, 1, BacklogReceipt.NONE).outcome());
            }
            backUp("backup");
            return counts(admin);
        }
    }

    private void restore(String backup, String mode, int... shards) throws Exception {
        IntStream.of(shards).forEach(shard -> brokers[shard].close());
        for (int shard : shards) {
            String data = backup + "-restored" + shard;
            run(
                    "restore",
                    directory.resolve(backup).toString(),
                    "--shard=" + shard,
                    mode,
                    "--data=" + directory.resolve(data));
            start(shard, data);
        }
    }

    /** Returns how many messages each shard has then. */
    private List<Long> resume() throws JMSException {
        run("shards", "resume", "--url", uri(0));
        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            return counts(admin);
        }
    }

    private void assertHandedOverOnce() throws JMSException {
        assertEquals(List.of(0L, (long) COUNT), resume());
        assertEquals(range(0, COUNT), receive(uri(0), COUNT));
    }

    @ParameterizedTest
    @EnumSource
    void shouldFinishTheHandoverAfterARestoreOfAllShards(Stage stage) throws Exception {
        backUpAt(stage);
        resume();

        restore("backup", "--with-all-shards", 0, 1);

        assertHandedOverOnce();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotExtendATimeToLiveByTheAgeOfABackup(boolean isAlone) throws Exception {
        long expirationMs;
        try (JMSContext context = new EponaConnectionFactory(uri(0)).createContext()) {
            Queue orders = context.createQueue("orders");
            // A queue that has had a consumer keeps its held messages, however long the backup takes.
            context.createConsumer(orders, "number < 0").receiveNoWait();
            Message message = context.createMessage();
            context.createProducer().setTimeToLive(1_000).send(orders, message);
            expirationMs = message.getJMSExpiration();
        }
        backUp("backup");
        await("the message has expired", () -> SystemEpochClock.INSTANCE.time() > expirationMs);

        if (isAlone) {
            restore("backup", "--alone", 1);
        } else {
            restore("backup", "--with-all-shards", 0, 1);
        }
        resume();

        try (JMSContext context = new EponaConnectionFactory(uri(0)).createContext()) {
            assertNull(context.createConsumer(context.createQueue("orders"), "number IS NULL")
                    .receive(1_000));
        }
        assertEquals(range(0, COUNT), receive(uri(0), COUNT));
    }

    @Test
    void shouldEvictNoHeldMessageBeforeConsumersHaveReturnedToARestoredShard() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri(0));
                JMSContext context = new EponaConnectionFactory(uri(0)).createContext()) {
            admin.setQueueProperties("orders", false, Map.of("maxMessages", "" + COUNT, "atLimit", "dropOldest"));
            context.createConsumer(context.createQueue("orders"), "number < 0").receiveNoWait();
        }
        send(uri(0), COUNT, 2 * COUNT, 1);
        send(uri(0), 2 * COUNT, 3 * COUNT, 1);
        backUp("backup");

        restore("backup", "--with-all-shards", 0, 1);
        // The limit is enforced after a send at the latest.
        send(uri(0), 3 * COUNT, 3 * COUNT + 1, 1);

        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            assertEquals(List.of((long) COUNT, 2L * COUNT + 1), counts(admin));
        }
    }

    @Test
    void shouldCutAHandoverConsistentlyWhileItRuns() throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        FutureTask<Void> moves = new FutureTask<>(() -> {
            try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
                for (int target = 0; !isOver.get(); target = 1 - target) {
                    admin.shards().move(RULE, List.of(target), false, BOUNDED);
                }
            }
            return null;
        });
        new Thread(moves).start();
        List<String> backups = List.of("first", "second", "third", "fourth");
        try {
            backups.forEach(this::backUp);
        } finally {
            isOver.set(true);
            moves.get(BOUNDED.timeout().toSeconds(), TimeUnit.SECONDS);
        }

        for (String backup : backups) {
            restore(backup, "--with-all-shards", 0, 1);
            run("shards", "move", RULE, "--to", "1", "--url", uri(0));
            assertHandedOverOnce();
        }
    }

    @ParameterizedTest
    @CsvSource({"LOCKED, 0", "PARTLY_PUT, 1", "STORED, 0", "STORED, 1"})
    void shouldLoseAndDuplicateNothingIfAShardIsRestoredAloneBeforeTheNextTransfer(Stage stage, int lost)
            throws Exception {
        backUpAt(stage);
        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            // Only the target learns the outcome.
            HandoverSteps.carry(admin, 0, 1, BacklogReceipt.NONE);
        }

        restore("backup", "--alone", lost);

        assertHandedOverOnce();
    }

    @Test
    void shouldLoseNothingIfTheSourceIsRestoredAloneAfterTheMove() throws Exception {
        long restoredCount = backUpAt(Stage.LOCKED).getFirst();
        resume();

        restore("backup", "--alone", 0);

        assertEquals(List.of(restoredCount, (long) COUNT), resume());
        List<Integer> expected = new ArrayList<>(range(0, COUNT));
        expected.addAll(range(0, (int) restoredCount));
        assertEquals(
                expected.stream().sorted().toList(),
                receive(uri(0), expected.size()).stream().sorted().toList());
    }

    @Test
    void shouldKeepWhatTheTargetHadIfItIsRestoredAloneAfterTheMove() throws Exception {
        int kept = backUpAt(Stage.STORED).get(1).intValue();
        resume();

        restore("backup", "--alone", 1);

        assertEquals(List.of(0L, (long) kept), resume());
        assertEquals(range(COUNT - kept, COUNT), receive(uri(0), kept));
    }

    @Test
    void shouldNotRepeatTheTaskInTheBackupOfShard0() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri(0))) {
            MoveOptions dying = new MoveOptions(BOUNDED.timeout(), false, _ -> {
                throw new CancellationException();
            });
            assertThrows(CancellationException.class, () -> admin.shards().cancel(dying));
            backUp("backup");
            admin.shards().move(RULE, List.of(1), false, BOUNDED);
        }

        restore("backup", "--alone", 0);

        assertEquals(List.of((long) COUNT, (long) COUNT), resume());
    }
}
