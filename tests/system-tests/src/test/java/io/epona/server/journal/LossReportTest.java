package io.epona.server.journal;

import static io.epona.server.journal.SiteJournalToolsTest.column;
import static io.epona.server.journal.SiteJournalToolsTest.send;
import static io.epona.server.journal.TwoSites.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.server.cli.CliResult;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The file that a loss report chooses for a message. */
@Extended
class LossReportTest {
    private static final int LARGE_SEGMENT = 1 << 20;

    @TempDir
    private Path root;

    @Test
    void shouldSeparateTheInputOfABranchThatTheStandbyLacks() throws Exception {
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            sites.start();
            String uri = sites.primary.uri();
            sendWithId(uri, "ID:shipped", "shipped");
            sites.awaitShipped();
            sites.standby.stop();
            send(uri, "orders", "input", "lost");
            try (XAJMSContext context = new EponaXAConnectionFactory(uri).createXAContext()) {
                BranchXid xid = BranchXid.parse("1:01:01");
                context.getXAResource().start(xid, XAResource.TMNOFLAGS);
                JMSConsumer orders = context.createConsumer(context.createQueue("orders"));
                JMSConsumer news = context.createSharedDurableConsumer(context.createTopic("news"), "busy");
                expect(0, "", "subscriptions", "create", "idle", "topic://news", "--client-id", "app", "--url", uri);
                assertEquals(
                        0,
                        CliResult.run("headline", "send", "topic://news", "--url", uri)
                                .exitCode());
                assertEquals("shipped", orders.receiveBody(String.class, TwoSites.TIMEOUT_MS));
                assertEquals("input", orders.receiveBody(String.class, TwoSites.TIMEOUT_MS));
                assertEquals("headline", news.receiveBody(String.class, TwoSites.TIMEOUT_MS));
                context.createProducer().send(context.createQueue("paid"), "output");
                context.getXAResource().end(xid, XAResource.TMSUCCESS);
                context.getXAResource().prepare(xid);
            }
            sites.primary.stop();

            expect(
                    0,
                    " repeated=0 uncertain=0 inBranches=4 ",
                    "site",
                    "loss-report",
                    sites.primary.data,
                    "--mark",
                    sites.mark(),
                    "--to",
                    root.resolve("report"));

            assertEquals(List.of("lost"), reported("lost", "queue://orders", "body"));
            assertEquals(List.of(), reported("redelivered", "queue://orders", "messageId"));
            assertEquals(List.of("output"), reported("branch-1", "queue://paid", "body"));
            assertEquals(List.of("input"), reported("branch-1-input", "queue://orders", "body"));
            assertEquals(List.of("ID:shipped"), reported("branch-1-redelivered", "queue://orders", "messageId"));
            assertTrue(
                    reported("lost", "topic://news", "subscriptions").toString().matches("(?!.*busy).*idle.*"));
            assertTrue(reported("branch-1-input", "topic://news", "subscriptions")
                    .toString()
                    .matches("(?!.*idle).*busy.*"));
        }
    }

    private List<Object> reported(String file, String destination, String name) throws IOException {
        return column(Files.readAllLines(root.resolve("report/" + file + ".jsonl")), destination, name);
    }

    private static void importLines(String uri, String... fields) {
        String export = Stream.of(fields)
                .map(each -> "{\"destination\":\"queue://orders\",\"bodyKind\":\"text\"," + each + "}\n")
                .collect(Collectors.joining("", "{\"epona\":\"messages\",\"version\":2}\n", "{\"record\":\"end\"}\n"));
        CliResult run = CliResult.run(export, "journal", "import", "--url", uri);
        assertEquals(0, run.exitCode(), run::toString);
    }

    private static void expectReport(int exitCode, String counts, TwoSites sites) {
        expect(exitCode, counts, "site", "loss-report", sites.primary.data, "--new-site", sites.standby.data);
    }

    @Test
    void shouldCountEachArrivalWithoutAnIdOnce() {
        String twin = "\"timestamp\":1000,\"body\":\"twin\"";
        String anonymous = "\"body\":\"tick\"";
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            sites.start();
            sites.standby.stop();
            importLines(sites.primary.uri(), twin, twin, anonymous);
            sites.promote();

            importLines(sites.standby.uri(), twin, twin + ",\"correlationId\":\"another\"");
            expectReport(0, " lost=2 redelivered=0 repeated=1 uncertain=0 ", sites);
            importLines(sites.standby.uri(), twin, anonymous);
            expectReport(4, " lost=0 redelivered=0 repeated=2 uncertain=1 ", sites);
        }
    }

    @Test
    void shouldFindArrivalsInALargeTransaction() {
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            sites.start();
            sites.standby.stop();
            String body = "x".repeat(TwoSites.TRANSACTION_LIMIT / 4);
            send(sites.primary.uri(), "orders", Collections.nCopies(8, body).toArray(String[]::new));
            sites.promote();
            Path report = root.resolve("report");
            expect(
                    0,
                    " lost=8 ",
                    "site",
                    "loss-report",
                    sites.primary.data,
                    "--new-site",
                    sites.standby.data,
                    "--to",
                    report);

            expect(
                    0,
                    "imported=8",
                    "journal",
                    "import",
                    "--url",
                    sites.standby.uri(),
                    "--file",
                    report.resolve("lost.jsonl"));

            expect(0, "PendingCommitted", "journal", "dump", sites.standby.data);
            expectReport(0, " lost=0 redelivered=0 repeated=8 ", sites);
        }
    }

    /** Sends with an id of the caller's choice, as an AMQP client does. */
    private static void sendWithId(String uri, String id, String body) {
        importLines(uri, "\"messageId\":\"%s\",\"body\":\"%s\"".formatted(id, body));
    }

    @Test
    void shouldReportALostMessageWhoseIdIsReusedAtTheNewSite() throws Exception {
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            sites.start();
            sites.standby.stop();
            sendWithId(sites.primary.uri(), "ID:AMQP_ULONG:1", "lost");
            sendWithId(sites.primary.uri(), "ID:AMQP_ULONG:2", "resent");
            sites.promote();
            sendWithId(sites.standby.uri(), "ID:AMQP_ULONG:1", "another");
            sendWithId(sites.standby.uri(), "ID:AMQP_ULONG:2", "resent");
            Path report = root.resolve("report");

            expect(0, "", "site", "loss-report", sites.primary.data, "--new-site", sites.standby.data, "--to", report);

            assertEquals(
                    List.of("lost"),
                    column(Files.readAllLines(report.resolve("lost.jsonl")), "queue://orders", "body"));
        }
    }
}
