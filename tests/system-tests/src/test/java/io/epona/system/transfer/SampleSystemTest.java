package io.epona.system.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.server.cli.CliProcess;
import io.epona.system.proxy.FrameProxy;
import io.epona.system.transfer.StopPoint.Call;
import io.epona.testing.Full;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import org.example.AtomikosSample;
import org.example.GroupSample;
import org.example.NarayanaSample;
import org.example.ReplaySample;
import org.example.ScheduleSample;
import org.example.SearchSample;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The programs to which the manual refers. */
@Full
class SampleSystemTest {
    private static final int LIMIT_MS = 60_000;
    private static final List<String> TEXTS = List.of("a", "b", "c");
    private static final Path MANUAL = Path.of("../../docs/guide");
    private static final Pattern QUOTE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern SOURCE_PATH = Pattern.compile("`(examples/\\S+?\\.java)`");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(classes = {NarayanaSample.class, AtomikosSample.class})
    void shouldMoveEachMessageOnceThoughKilledBetweenTwoCommits(Class<?> sample) throws Exception {
        try (EponaBroker from = EponaBroker.builder()
                        .dataDirectory(directory.resolve("from"))
                        .port(0)
                        .start();
                EponaBroker to = EponaBroker.builder()
                        .dataDirectory(directory.resolve("to"))
                        .port(0)
                        .start();
                FrameProxy proxy = new FrameProxy(URI.create(from.uri()).getPort())) {
            fill(from.uri());
            String[] arguments = {
                proxy.uri(), to.uri(), directory.resolve("log").toString()
            };
            ResponseDropper watch = new ResponseDropper(Call.COMMIT);
            proxy.rule(watch);
            runUntil(sample, arguments, watch::awaitResponse);
            watch.release();
            proxy.rule(FrameProxy.ALL);
            assertEquals(1, inDoubt(to.uri()));

            runUntil(sample, arguments, () -> {
                assertMoved(to.uri());
                awaitNoEntries(directory.resolve("log"));
            });
            assertEquals(0, inDoubt(from.uri()));
            assertEquals(0, inDoubt(to.uri()));
        }
    }

    @Test
    void shouldBookTheMovementsOfEachAccountInOrder() throws Exception {
        assertPrints(GroupSample.class, "10 accounts booked, [20, 20, 20, 20, 20, 20, 20, 20, 20, 20] movements");
    }

    @Test
    void shouldReplayOrdersAndPrices() throws Exception {
        assertPrints(
                ReplaySample.class,
                "two horses",
                "one saddle",
                "1 came again",
                "two horses, replayed",
                "two horses, replayed",
                "oats 12, replayed",
                "oats 12, replayed");
    }

    @Test
    void shouldFindAndTraceAnOrder() throws Exception {
        assertPrints(
                SearchSample.class, "found: gone", "trace: stored", "trace: delivered", "trace: left", "stored: true");
    }

    @Test
    void shouldMoveRemindersAndMakeASchedule() throws Exception {
        assertPrints(ScheduleSample.class, "remind 4711", "1 still delayed", "nightly: 0 3 * * *");
    }

    private void assertPrints(Class<?> program, String... lines) throws Exception {
        try (EponaBroker broker =
                        EponaBroker.builder().dataDirectory(directory).port(0).start();
                CliProcess sample = CliProcess.startClient(program.getName(), broker.uri())) {
            assertEquals(0, sample.exitCode(), () -> sample.err().toString());
            assertEquals(List.of(lines), sample.out());
            assertEquals(List.of(), sample.err());
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "transactions.md",
                "message-groups.md",
                "replay.md",
                "../operations/administration.md",
                "schedules.md"
            })
    void shouldQuoteOnlyCodeOfTheSourcesThatThePageNames(String file) throws IOException {
        String page = unindented(MANUAL.resolve(file));
        StringBuilder programs = new StringBuilder();
        for (MatchResult source : SOURCE_PATH.matcher(page).results().toList()) {
            programs.append(unindented(Path.of("../..", source.group(1))));
        }

        List<String> quotes =
                QUOTE.matcher(page).results().map(quote -> quote.group(1)).toList();

        assertFalse(quotes.isEmpty());
        quotes.forEach(quote -> assertTrue(programs.indexOf(quote) >= 0, quote));
    }

    private static String unindented(Path file) throws IOException {
        return Files.readString(file).replaceAll("(?m)^ +", "");
    }

    private interface Waiting {
        void await() throws Exception;
    }

    /** Kills the program as soon as the condition holds. */
    private static void runUntil(Class<?> sample, String[] arguments, Waiting waiting) throws Exception {
        CliProcess process = CliProcess.startClass(sample.getName(), arguments);
        try {
            waiting.await();
        } finally {
            process.close();
        }
    }

    private static void fill(String uri) throws JMSException {
        try (Connection connection = new EponaConnectionFactory(uri).createConnection();
                Session session = connection.createSession()) {
            MessageProducer producer = session.createProducer(session.createQueue("orders"));
            for (String text : TEXTS) {
                producer.send(session.createTextMessage(text));
            }
        }
    }

    /** Narayana keeps a file for each unfinished transaction. */
    private static void awaitNoEntries(Path log) throws IOException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LIMIT_MS);
        while (!entries(log).isEmpty()) {
            assertTrue(System.nanoTime() < deadlineNs, "the log is not empty");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
        }
    }

    private static List<Path> entries(Path log) throws IOException {
        try (Stream<Path> files = Files.walk(log)) {
            return files.filter(file -> file.toString().contains("AtomicAction"))
                    .filter(Files::isRegularFile)
                    .toList();
        } catch (UncheckedIOException _) {
            // One was removed meanwhile.
            return List.of(log);
        }
    }

    private static int inDoubt(String uri) throws Exception {
        try (XAConnection connection = new EponaXAConnectionFactory(uri).createXAConnection()) {
            XAResource resource = connection.createXASession().getXAResource();
            return resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN).length;
        }
    }

    private static void assertMoved(String uri) throws JMSException {
        try (Connection connection = new EponaConnectionFactory(uri).createConnection();
                Session session = connection.createSession()) {
            connection.start();
            MessageConsumer consumer = session.createConsumer(session.createQueue("orders"));
            Set<String> moved = new TreeSet<>();
            for (int i = 0; i < TEXTS.size(); i++) {
                TextMessage message = (TextMessage) consumer.receive(LIMIT_MS);
                assertNotNull(message, () -> "moved=" + moved);
                moved.add(message.getText());
            }
            assertEquals(TEXTS, List.copyOf(moved));
            assertNull(consumer.receiveNoWait());
        }
    }
}
