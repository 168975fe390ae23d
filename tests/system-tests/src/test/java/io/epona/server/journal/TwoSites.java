package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Limits;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.SiteRole;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliResult;
import io.epona.server.text.JsonObjectParser;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A primary and its standby in this JVM, with small segments, so that compaction runs. */
final class TwoSites implements AutoCloseable {
    static final int SMALL_SEGMENT = 64 * 1024;
    static final int TRANSACTION_LIMIT = 64 * 1024;
    static final long TIMEOUT_MS = 30_000;

    final Site primary;
    final Site standby;
    private final int segmentLength;
    private final long maxLagBytes;
    private final long historyMs;

    TwoSites(Path directory, int segmentLength, long maxLagBytes, long historyMs) {
        this.segmentLength = segmentLength;
        this.maxLagBytes = maxLagBytes;
        this.historyMs = historyMs;
        primary = new Site(directory.resolve("primary"));
        standby = new Site(directory.resolve("standby"));
    }

    TwoSites(Path directory, int segmentLength) {
        this(directory, segmentLength, Long.MAX_VALUE, 0);
    }

    final class Site {
        final Path data;
        private final int clientPort = Ports.next();
        private final int sitePort = Ports.next();
        private BrokerNode node;

        private Site(Path data) {
            this.data = data;
        }

        void start() {
            node = BrokerNode.start(
                    EponaBroker.builder()
                            .dataDirectory(data)
                            .host("127.0.0.1")
                            .port(clientPort)
                            .journal(journal -> journal.segmentLength(segmentLength))
                            .limits(Limits.defaults()
                                    .withTransaction(TRANSACTION_LIMIT)
                                    .withMessageSize(segmentLength == SMALL_SEGMENT ? 1 << 20 : 18 << 20))
                            .site(new SiteSettings(this == standby, maxLagBytes, historyMs))
                            .siteLink(sitePort, SiteEndpoint.of((this == standby ? primary : standby).address())),
                    _ -> {});
        }

        String address() {
            return "127.0.0.1:" + sitePort;
        }

        SiteStatus status() {
            assertEquals(Optional.empty(), node.failure());
            return node.siteStatus().orElseThrow();
        }

        void awaitRole(SiteRole role) {
            await(() -> status().role() == role, this::status);
        }

        String uri() {
            await(() -> node.serving().isPresent(), this::status);
            return node.serving().orElseThrow().uri();
        }

        /** The position up to which the log is dropped, whether or not the files still exist. */
        long logStart() {
            return run("journal", "dump", data).out().stream()
                    .filter(line -> line.contains(" SegmentsDropped "))
                    .mapToLong(line -> Long.parseLong(line.replaceFirst(".* droppedBefore=(\\d+).*", "$1")))
                    .max()
                    .orElse(0);
        }

        void stop() {
            if (node != null) {
                node.close();
            }
        }
    }

    void start() {
        primary.start();
        standby.start();
        standby.awaitRole(SiteRole.STANDBY);
    }

    /** Waits until the standby has all that is confirmed, and returns the time of a mark that covers it. */
    Instant awaitShipped() {
        long nowMs = InstantSource.system().millis();
        await(() -> InstantSource.system().millis() > nowMs, () -> "the clock");
        churn(1, 1);
        await(() -> standby.status().markTimeMs() > nowMs, standby::status);
        Instant marked = Instant.ofEpochMilli(standby.status().markTimeMs());
        await(() -> InstantSource.system().millis() > marked.toEpochMilli(), () -> "the clock");
        return marked;
    }

    /** Fills the primary's log with messages that are consumed at once. */
    void churn(int count, int length) {
        try (JMSContext context = new EponaConnectionFactory(primary.uri()).createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue("churn"))) {
            for (int i = 0; i < count; i++) {
                context.createProducer().send(context.createQueue("churn"), new byte[length]);
                assertNotNull(consumer.receive(TIMEOUT_MS));
            }
        }
    }

    /** Stops the primary, and promotes the standby, which must be stopped. */
    void promote() {
        primary.stop();
        standby.start();
        standby.awaitRole(SiteRole.STANDBY);
        expect(0, "role=primary", "site", "promote", "--force", "--site", standby.address());
    }

    /** The last mark of the stopped standby. */
    String mark() {
        return expect(0, "role=standby mark=", "journal", "stats", standby.data).err().stream()
                .filter(line -> line.contains("mark="))
                .findFirst()
                .orElseThrow()
                .replaceFirst(".*mark=", "");
    }

    static void await(BooleanSupplier condition, Supplier<Object> state) {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, () -> "timed out: " + state.get());
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(2));
        }
    }

    static CliResult run(Object... arguments) {
        return CliResult.run("", Stream.of(arguments).map(Object::toString).toArray(String[]::new));
    }

    static CliResult expect(int exitCode, String text, Object... arguments) {
        CliResult run = run(arguments);
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.toString().contains(text), run::toString);
        return run;
    }

    static List<Map<String, Object>> parse(List<String> lines) throws IOException {
        JsonObjectParser parser = new JsonObjectParser();
        List<Map<String, Object>> objects = new ArrayList<>();
        for (String line : lines) {
            objects.add(parser.parse(line));
        }
        return objects;
    }

    @Override
    public void close() {
        primary.stop();
        standby.stop();
    }
}
