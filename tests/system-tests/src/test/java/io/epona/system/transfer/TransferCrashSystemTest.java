package io.epona.system.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.server.cli.CliProcess;
import io.epona.testing.Extended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import io.epona.testing.Soak;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves of a message and a row together, while the broker, the process that moves, or both are killed at random times:
 * afterwards each move is on both sides or on neither.
 *
 * <p>{@code -Depona.seed=N} repeats one trial.
 */
@Extended
class TransferCrashSystemTest {
    private static final int MOVE_COUNT = 1_000;
    private static final int MAX_KILL_DELAY_MS = 1_500;
    private static final int KILL_COUNT = 2;
    private static final long LIMIT_MS = 1_000;

    @TempDir
    private Path directory;

    private final int port = Ports.next();
    private CliProcess broker;

    @TestFactory
    Stream<DynamicTest> shouldCommitEachMoveOnBothSidesOrNeither() {
        return SeedTests.of(
                Seeds.series(1, Soak.IS_ON ? 1_000_000 : 1),
                seed -> run(new Random(seed), Files.createDirectory(directory.resolve("run-" + seed)), "seed=" + seed));
    }

    private void run(Random random, Path workDirectory, String seed) throws Exception {
        startBroker(workDirectory);
        String uri = "epona://127.0.0.1:" + port;
        try {
            fill(uri);
            for (int kill = 0; kill < KILL_COUNT; kill++) {
                killSomething(random, workDirectory, uri);
            }
            check(uri, workDirectory, seed);
        } finally {
            broker.close();
        }
    }

    private void startBroker(Path workDirectory) throws IOException, InterruptedException {
        broker = CliProcess.start(
                "run", "--data", workDirectory.resolve("data").toString(), "--port", Integer.toString(port));
        broker.awaitReady();
    }

    private static void fill(String uri) throws Exception {
        try (Connection connection = new EponaConnectionFactory(uri).createConnection();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            MessageProducer producer = session.createProducer(session.createQueue(XaMessageMover.IN));
            for (int i = 0; i < MOVE_COUNT; i++) {
                producer.send(session.createTextMessage(id(i)));
            }
            session.commit();
        }
    }

    private static String id(int number) {
        return String.format("%04d", number);
    }

    private void killSomething(Random random, Path workDirectory, String uri) throws Exception {
        boolean isBrokerDead;
        try (CliProcess mover =
                CliProcess.startClient(TransferProcess.class.getName(), uri, workDirectory.toString(), "move")) {
            mover.awaitLine(TransferProcess.MOVED);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_KILL_DELAY_MS)));
            int victim = random.nextInt(3);
            if (victim != 0) {
                broker.close();
            }
            if (victim == 1) {
                // The moving process survives and reconnects to the restarted broker.
                startBroker(workDirectory);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_KILL_DELAY_MS)));
            }
            isBrokerDead = victim == 2;
        }
        if (isBrokerDead) {
            startBroker(workDirectory);
        }
    }

    private static void check(String uri, Path workDirectory, String seed) throws Exception {
        try (CliProcess recovery =
                CliProcess.startClient(TransferProcess.class.getName(), uri, workDirectory.toString(), "recover")) {
            assertEquals(0, recovery.exitCode(), () -> seed + " stderr=" + recovery.err());
            List<String> rows = recovery.out().stream()
                    .filter(line -> line.startsWith("row "))
                    .map(line -> line.substring(4))
                    .sorted()
                    .toList();
            try (XAConnection connection = new EponaXAConnectionFactory(uri).createXAConnection()) {
                connection.start();
                XAResource resource = connection.createXASession().getXAResource();
                assertEquals(0, resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length, seed);
                Session session = connection.createSession();
                List<String> moved = drain(session, XaMessageMover.OUT);
                List<String> left = drain(session, XaMessageMover.IN);
                assertEquals(rows, moved, seed);
                TreeSet<String> all = new TreeSet<>(moved);
                all.addAll(left);
                assertEquals(
                        IntStream.range(0, MOVE_COUNT)
                                .mapToObj(TransferCrashSystemTest::id)
                                .toList(),
                        List.copyOf(all),
                        seed);
                assertEquals(MOVE_COUNT, moved.size() + left.size(), seed + ": moved and still there");
                System.out.println(seed + " moved=" + moved.size() + " left=" + left.size());
            }
        }
    }

    /** The broker waits a while for a killed consumer, so this method does too. */
    private static List<String> drain(Session session, String queue) throws Exception {
        List<String> texts = new ArrayList<>();
        try (MessageConsumer consumer = session.createConsumer(session.createQueue(queue))) {
            long limitMs = 8 * LIMIT_MS;
            for (Message next = consumer.receive(limitMs); next != null; next = consumer.receive(limitMs)) {
                texts.add(((TextMessage) next).getText());
                limitMs = LIMIT_MS;
            }
        }
        texts.sort(null);
        return texts;
    }
}
