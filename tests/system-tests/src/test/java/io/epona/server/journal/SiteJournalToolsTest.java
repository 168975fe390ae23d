package io.epona.server.journal;

import static io.epona.server.journal.TwoSites.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.storage.effect.DestinationOrigin;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.site.SiteRole;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalOpenException;
import io.epona.journal.SegmentJournal;
import io.epona.journal.segment.SegmentHeader;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Durability;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import io.epona.testing.ManualBlock;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.XAJMSContext;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runbooks of the loss report and of a point in time, and the offline tools on the journals of sites. */
@Full
class SiteJournalToolsTest {
    private static final int LARGE_SEGMENT = 1 << 20;

    @TempDir
    private Path root;

    static void send(String uri, String queue, String... bodies) {
        assertEquals(
                0,
                CliResult.run(String.join("\n", bodies), "send", "queue://" + queue, "--url", uri)
                        .exitCode());
    }

    private static List<Object> bodies(Path data, String destination) throws IOException {
        return column(expect(0, "", "journal", "export", data).out(), destination, "body");
    }

    static List<Object> column(List<String> lines, String destination, String name) throws IOException {
        return TwoSites.parse(lines).stream()
                .filter(line -> destination.equals(line.get("destination")) && !line.containsKey("record"))
                .map(line -> line.get(name))
                .toList();
    }

    private void follow(String page, String heading, Map<String, Object> replacements) throws IOException {
        ManualBlock block = ManualBlock.readAll(page).stream()
                .filter(each -> each.section().endsWith("#" + heading))
                .findFirst()
                .orElseThrow();
        block.text()
                .lines()
                .forEach(command -> expect(
                        0,
                        "",
                        Stream.of(command.split(" +"))
                                .skip(1)
                                .map(word -> replacements.getOrDefault(
                                        word, word.replace("/var/lib/epona", root.toString())))
                                .toArray()));
    }

    private static void prepare(String uri, String xid, String body) throws XAException {
        try (XAJMSContext context = new EponaXAConnectionFactory(uri).createXAContext()) {
            context.getXAResource().start(BranchXid.parse(xid), XAResource.TMNOFLAGS);
            context.createProducer().send(context.createQueue("paid"), body);
            context.getXAResource().end(BranchXid.parse(xid), XAResource.TMSUCCESS);
            context.getXAResource().prepare(BranchXid.parse(xid));
        }
    }

    private static void diverge(TwoSites sites) throws XAException {
        sites.start();
        String uri = sites.primary.uri();
        send(uri, "orders", "again", "kept");
        prepare(uri, "1:01:01", "in doubt");
        sites.awaitShipped();
        sites.standby.stop();
        expect(0, "again", "receive", "queue://orders", "--count", 1, "--url", uri);
        send(uri, "orders", "lost 1", "lost 2");
        expect(0, "", "tx", "commit", "1:01:01", "--url", uri);
        prepare(uri, "1:02:01", "unknown");
        expect(0, "", "subscriptions", "create", "desk", "topic://news", "--client-id", "app", "--url", uri);
        assertEquals(
                0,
                CliResult.run("headline", "send", "topic://news", "--url", uri).exitCode());
    }

    /** The original has gone on delivering beyond the bound in the backup. */
    @Test
    void shouldFlagTheWholeBacklogOfARestoredSiteAlsoAfterACrash() throws Exception {
        int count = 300;
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            sites.start();
            String uri = sites.primary.uri();
            send(uri, "orders", Collections.nCopies(count, "order").toArray(String[]::new));
            try (JMSContext context = new EponaConnectionFactory(uri + "?prefetchMessages=0").createContext()) {
                context.createConsumer(context.createQueue("orders"));
                expect(0, "", "backup", root.resolve("backup"), "--url", uri);
            }
        }
        Path restored = root.resolve("restored");
        Path crashed = root.resolve("crashed");
        expect(0, "", "restore", root.resolve("backup"), "--data", restored);
        try (EponaBroker broker = startOn(restored, 30_000)) {
            send(broker.uri(), "other", "makes the start durable");
            Path copy = Files.createDirectories(crashed.resolve("journal"));
            try (Stream<Path> files = Files.list(restored.resolve("journal"))) {
                for (Path file : files.toList()) {
                    if (SegmentHeader.isFileName(file.getFileName().toString())) {
                        Files.copy(file, copy.resolve(file.getFileName()));
                    }
                }
            }
        }
        try (EponaBroker broker = startOn(crashed, 100);
                JMSContext context =
                        new EponaConnectionFactory(broker.uri()).createContext(JMSContext.CLIENT_ACKNOWLEDGE)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            for (int i = 0; i < count; i++) {
                assertTrue(consumer.receive(TwoSites.TIMEOUT_MS).getJMSRedelivered(), "message " + i);
            }
        }
    }

    private static EponaBroker startOn(Path data, int resumeGraceMs) throws Exception {
        return EponaBroker.builder()
                .dataDirectory(data)
                .port(0)
                .journal(journal -> journal.segmentLength(LARGE_SEGMENT))
                .resumeGraceMs(resumeGraceMs)
                .start();
    }

    @Test
    void shouldImportTheLostMessagesIntoTheRunningPrimary() throws Exception {
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            diverge(sites);
            sites.promote();

            follow(
                    "site-emergency.md",
                    "The loss report",
                    Map.of(
                            "/mnt/old-site/epona-data",
                            sites.primary.data,
                            "/var/lib/epona/epona-data",
                            sites.standby.data,
                            "epona://localhost",
                            sites.standby.uri()));
            expect(
                    0,
                    "imported=0 leftOut=3",
                    "journal",
                    "import",
                    "--once",
                    "--url",
                    sites.standby.uri(),
                    "--file",
                    root.resolve("loss/lost.jsonl"));
            expect(0, "", "tx", "commit", "1:01:01", "--url", sites.standby.uri());
            expect(
                    0,
                    "imported=1",
                    "journal",
                    "import",
                    "--url",
                    sites.standby.uri(),
                    "--file",
                    root.resolve("loss/branch-2.jsonl"));

            assertEquals(List.of("again", "kept", "lost 1", "lost 2"), bodies(sites.standby.data, "queue://orders"));
            assertEquals(List.of("headline"), bodies(sites.standby.data, "topic://news"));
            assertEquals(List.of("in doubt", "unknown"), bodies(sites.standby.data, "queue://paid"));
            assertEquals(
                    column(
                                    expect(0, "", "journal", "export", sites.standby.data)
                                            .out(),
                                    "queue://orders",
                                    "messageId")
                            .subList(0, 1),
                    column(Files.readAllLines(root.resolve("loss/redelivered.jsonl")), "queue://orders", "messageId"));
            assertEquals(
                    List.of(
                            "branch prepared [branch-1.jsonl]",
                            "branch none [branch-2.jsonl]",
                            "destination none null",
                            "subscription none null"),
                    TwoSites.parse(Files.readAllLines(root.resolve("loss/differences.jsonl"))).stream()
                            .map(line -> line.get("record") + " " + line.get("atMark") + " " + line.get("files"))
                            .distinct()
                            .toList());
            expect(0, " lost=0 ", "site", "loss-report", sites.primary.data, "--new-site", sites.standby.data);
            assertRejectsWrongInput(sites);
        }
    }

    @Test
    void shouldPointToAnExportIfAnotherDeploymentHasFencedTheSite() throws Exception {
        try (TwoSites sites = new TwoSites(root.resolve("earlier"), TwoSites.SMALL_SEGMENT);
                TwoSites later = new TwoSites(root.resolve("later"), TwoSites.SMALL_SEGMENT)) {
            sites.start();
            sites.standby.stop();
            later.start();
            later.standby.stop();
            later.promote();
            later.standby.stop();
            Files.move(sites.standby.data, root.resolve("unused"));
            Files.move(later.standby.data, sites.standby.data);
            sites.standby.start();
            sites.primary.awaitRole(SiteRole.FENCED);

            String advice = "save them with epona journal export";
            expect(1, advice, "site", "loss-report", sites.primary.data);
            expect(1, advice, "site", "loss-report", sites.primary.data, "--new-site", sites.standby.data);
        }
    }

    private void assertRejectsWrongInput(TwoSites sites) {
        Path old = sites.primary.data;
        long mark = sites.standby.status().state().epoch().forced().mark().sequence();
        expect(1, "has not met the new primary", "site", "loss-report", old);
        expect(1, "ends before the mark", "site", "loss-report", old, "--mark", mark + 1_000_000);
        expect(1, "former primary's directory", "site", "loss-report", sites.standby.data, "--mark", mark);
        expect(1, "not the site that was promoted", "site", "loss-report", old, "--new-site", old);
        expect(1, "swap the two", "site", "loss-report", sites.standby.data, "--new-site", old);
        expect(1, "overwrites nothing", "site", "loss-report", old, "--mark", mark, "--to", root.resolve("loss"));

        sites.primary.start();
        sites.primary.awaitRole(SiteRole.FENCED);
        expect(0, "\"lost\":3,", "site", "loss-report", old, "--json");
        expect(1, "at another mark", "site", "loss-report", old, "--mark", mark + 1);
        expect(0, "", "site", "reseed", "--site", sites.primary.address());
        sites.primary.awaitRole(SiteRole.STANDBY);
        expect(1, "subdirectory reseeded", "site", "loss-report", old);
        File aside = old.resolve("reseeded").toFile().listFiles()[0];
        expect(0, " lost=3 ", "site", "loss-report", aside);
        expect(1, "role=fenced", "journal", "import", aside, "--file", root.resolve("loss/lost.jsonl"));
    }

    @Test
    void shouldNotCountAsLostWhatAScheduleSendsAgain() throws Exception {
        // The schedule has been due since 2020, and waits for its paused queue.
        Path overdue = Files.writeString(root.resolve("overdue.jsonl"), """
                {"epona":"messages","version":2}
                {"record":"destination","destination":"queue://jobs","properties":{"paused":"senders"}}
                {"record":"schedule","name":"leap","cron":"0 0 29 2 *","zone":"UTC","destination":"queue://jobs","body":"due"}
                {"record":"scheduleProgress","name":"leap","firedUntil":1577836800000}
                {"record":"end"}
                """);
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            expect(0, "", "journal", "import", sites.primary.data, "--file", overdue);
            sites.start();
            sites.awaitShipped();
            sites.standby.stop();
            String uri = sites.primary.uri();
            expect(0, "", "destinations", "resume", "queue://jobs", "--url", uri);
            TwoSites.await(
                    () -> TwoSites.run("journal", "export", sites.primary.data)
                            .toString()
                            .contains("JMS_Epona_DueTime"),
                    () -> "the schedule");
            send(uri, "jobs", "lost");
            expect(0, "", "schedules", "delete", "leap", "--url", uri);
            sites.primary.stop();
            Path report = root.resolve("report");

            expect(0, "", "site", "loss-report", sites.primary.data, "--mark", sites.mark(), "--to", report);

            assertEquals(
                    List.of("lost"), column(Files.readAllLines(report.resolve("lost.jsonl")), "queue://jobs", "body"));
            assertEquals(
                    bodies(sites.primary.data, "queue://jobs").stream()
                            .filter("due"::equals)
                            .toList(),
                    column(Files.readAllLines(report.resolve("repeated.jsonl")), "queue://jobs", "body"));
            assertTrue(TwoSites.parse(Files.readAllLines(report.resolve("differences.jsonl"))).stream()
                    .anyMatch(line -> "schedule".equals(line.get("record")) && "none".equals(line.get("atEnd"))));
        }
    }

    @Test
    void shouldReportMessagesWithExternalBodies() throws Exception {
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            sites.start();
            String body = "x".repeat(17 << 20);
            try (JMSContext context = new EponaConnectionFactory(sites.primary.uri()).createContext()) {
                context.createProducer().setJMSCorrelationID("first").send(context.createQueue("large"), body);
                sites.awaitShipped();
                sites.standby.stop();
                context.createProducer().send(context.createQueue("large"), body + "second");
            }
            expect(0, "", "messages", "purge", "queue://large", "--limit", 1, "--url", sites.primary.uri());
            sites.primary.stop();
            Path report = root.resolve("report");

            expect(
                    0,
                    " lost=1 ",
                    "site",
                    "loss-report",
                    sites.primary.data,
                    "--mark",
                    sites.mark(),
                    "--new-site",
                    sites.standby.data,
                    "--to",
                    report);

            assertTrue(Files.readString(report.resolve("lost.jsonl")).contains('"' + body + "second\""));
            assertEquals(
                    List.of("first"),
                    column(Files.readAllLines(report.resolve("redelivered.jsonl")), "queue://large", "correlationId"));
        }
    }

    @Test
    void shouldUndoAPurgeFromTheRunningStandby() throws Exception {
        try (TwoSites sites = new TwoSites(root, TwoSites.SMALL_SEGMENT, Long.MAX_VALUE, 3_600_000)) {
            sites.start();
            send(sites.primary.uri(), "orders", "one", "two");
            Instant before = sites.awaitShipped();
            expect(0, "", "messages", "purge", "queue://orders", "--url", sites.primary.uri());
            awaitFirstSegmentDropped(sites, sites.primary.data);
            send(sites.primary.uri(), "orders", "later");
            sites.awaitShipped();

            follow(
                    "site-emergency.md",
                    "Undoing a purge",
                    Map.of(
                            "2026-12-19T10:00:00Z",
                            before,
                            "/var/lib/epona/epona-data",
                            sites.standby.data,
                            "--user",
                            "--url",
                            "ops",
                            sites.primary.uri()));

            expect(
                    1,
                    "overwrites nothing",
                    "restore",
                    "--until",
                    before,
                    sites.standby.data,
                    "--data",
                    root.resolve("earlier"));
            sites.primary.stop();
            assertEquals(List.of("later", "one", "two"), bodies(sites.primary.data, "queue://orders"));
            try (EponaBroker plain = EponaBroker.builder()
                    .dataDirectory(root.resolve("earlier"))
                    .port(0)
                    .start()) {
                expect(0, "two", "receive", "queue://orders", "--count", 2, "--url", plain.uri());
            }
        }
    }

    private static void awaitFirstSegmentDropped(TwoSites sites, Path data) {
        TwoSites.await(
                () -> {
                    sites.churn(3, 30_000);
                    return !Files.exists(firstSegment(data));
                },
                () -> data);
    }

    private static Path firstSegment(Path data) {
        return data.resolve("journal").resolve(SegmentHeader.fileName(0));
    }

    @Test
    void shouldRestoreOnlyWithinTheRangeThatItNames() throws Exception {
        try (TwoSites sites = new TwoSites(root, TwoSites.SMALL_SEGMENT)) {
            sites.start();
            send(sites.primary.uri(), "orders", "one", "two");
            Instant dropped = sites.awaitShipped();
            awaitFirstSegmentDropped(sites, sites.standby.data);
            sites.standby.stop();
            sites.primary.stop();
            Path data = root.resolve("earlier");

            expect(2, "not a time", "restore", "--until", "noon", sites.standby.data, "--data", data);
            expect(1, "role=primary", "restore", "--until", "-1s", sites.primary.data, "--data", data);
            expect(1, "latest=", "restore", "--until", dropped.plusSeconds(3600), sites.standby.data, "--data", data);
            Instant earliest = Instant.parse(
                    expect(1, "outside", "restore", "--until", dropped, sites.standby.data, "--data", data)
                            .toString()
                            .replaceFirst(".*earliest=(\\S+).*", "$1"));
            expect(1, "outside", "restore", "--until", earliest.minusMillis(1), sites.standby.data, "--data", data);
            expect(0, "time=" + earliest, "restore", "--until", earliest, sites.standby.data, "--data", data);

            assertEquals(List.of("one", "two"), bodies(data, "queue://orders"));
        }
    }

    @Test
    void shouldKeepTheHistoryGapInARestoredPointInTime() throws Exception {
        try (TwoSites sites = new TwoSites(root, TwoSites.SMALL_SEGMENT)) {
            sites.start();
            expect(0, "", "destinations", "create", "queue://orders", "--url", sites.primary.uri());
            send(sites.primary.uri(), "orders", "dropped");
            expect(0, "dropped", "receive", "queue://orders", "--count", 1, "--url", sites.primary.uri());
            awaitFirstSegmentDropped(sites, sites.standby.data);
            sites.standby.stop();
            Path data = root.resolve("earlier");
            String latest = expect(1, "outside", "restore", "--until", "-1h", sites.standby.data, "--data", data)
                    .toString()
                    .replaceFirst(".*latest=(\\S+).*", "$1");

            expect(0, "", "restore", "--until", latest, sites.standby.data, "--data", data);

            try (EponaBroker plain =
                    EponaBroker.builder().dataDirectory(data).port(0).start()) {
                for (String uri : List.of(sites.primary.uri(), plain.uri())) {
                    expect(1, "EPONA-5003", "messages", "replay", "queue://orders", "--from", "-1h", "--url", uri);
                }
            }
        }
    }

    @Test
    void shouldStartANewDeploymentFromABackup() throws Exception {
        Path backup = root.resolve("backup");
        long original;
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            sites.start();
            send(sites.primary.uri(), "orders", "one");
            sites.awaitShipped();
            original = sites.standby.status().state().deploymentId();
            expect(0, "", "backup", backup, "--url", sites.primary.uri());
        }
        try (TwoSites sites = new TwoSites(root.resolve("new"), LARGE_SEGMENT)) {
            expect(2, "only one state", "restore", "--until", "-1s", backup, "--data", sites.primary.data);
            expect(0, "", "restore", backup, "--data", sites.primary.data);
            try (EponaBroker plain = EponaBroker.builder()
                    .dataDirectory(sites.primary.data)
                    .port(0)
                    .start()) {
                send(plain.uri(), "orders", "two");
            }
            sites.start();
            send(sites.primary.uri(), "orders", "three");
            sites.awaitShipped();

            assertNotEquals(original, sites.standby.status().state().deploymentId());
            assertEquals(List.of("one", "two", "three"), bodies(sites.standby.data, "queue://orders"));
        }
    }

    private Path stoppedStandby() {
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            sites.start();
            send(sites.primary.uri(), "orders", "fragile", "solid");
            sites.awaitShipped();
            return sites.standby.data;
        }
    }

    private static Journal open(Path data) throws JournalOpenException {
        return SegmentJournal.open(
                JournalConfig.builder(data.resolve("journal"))
                        .segmentLength(LARGE_SEGMENT)
                        .build(),
                _ -> {},
                new DurabilityListener() {
                    @Override
                    public void onDurable(long position) {
                        // Closing waits for the disk.
                    }

                    @Override
                    public void onFailed(Throwable cause) {
                        throw new AssertionError(cause);
                    }
                });
    }

    @Test
    void shouldReadAStandbyOnlyUpToItsLastMark() throws Exception {
        Path standby = stoppedStandby();
        List<String> atMark = expect(0, "\"siteRole\":\"standby\"", "journal", "export", standby)
                .out();
        try (Journal journal = open(standby)) {
            JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC);
            effects.open(journal);
            effects.destinationCreated(99, true, "unmarked", DestinationOrigin.DECLARED, "");
            journal.flush(DurabilityLevel.FSYNC);
        }
        Path export = Files.write(root.resolve("export.jsonl"), atMark);
        Path before = Files.copy(firstSegment(standby), root.resolve("before"));

        assertEquals(atMark, expect(0, "torn", "journal", "export", standby).out());
        expect(0, "role=standby", "journal", "verify", standby);
        expect(0, "SiteMarked", "journal", "dump", standby);
        expect(1, "import into the primary: role=standby", "journal", "import", standby, "--file", export);
        assertEquals(-1, Files.mismatch(before, firstSegment(standby)));
        expect(0, "not the primary", "journal", "import", root.resolve("imported"), "--file", export);
        expect(0, "", "journal", "repair", standby, "--to", root.resolve("copy"));
        assertEquals(
                atMark,
                expect(0, "role=standby", "journal", "export", root.resolve("copy"))
                        .out());
    }

    private static void damage(Path data) throws IOException {
        String content = Files.readString(firstSegment(data), StandardCharsets.ISO_8859_1);
        Files.writeString(firstSegment(data), content.replace("fragile", "damaged"), StandardCharsets.ISO_8859_1);
    }

    @Test
    void shouldCutOffTheStandbyOfARepairedPrimary() throws Exception {
        stoppedStandby();
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            Path original = Files.move(sites.primary.data, root.resolve("original"));
            damage(original);
            expect(4, "cannot follow", "journal", "repair", original, "--to", sites.primary.data);
            sites.start();
            TwoSites.await(
                    () -> sites.standby.status().problem().kind() == SiteProblem.Kind.CUT_OFF, sites.standby::status);

            expect(0, "", "site", "reseed", "--site", sites.standby.address());
            sites.awaitShipped();
            assertEquals(bodies(sites.primary.data, "queue://orders"), bodies(sites.standby.data, "queue://orders"));
        }
    }

    @Test
    void shouldFenceAStandbyWhoseRepairLosesRecords() throws Exception {
        Path standby = stoppedStandby();
        damage(standby);

        expect(1, "journal is damaged", "restore", "--until", "-0s", standby, "--data", root.resolve("earlier"));
        try (TwoSites sites = new TwoSites(root.resolve("repaired"), LARGE_SEGMENT)) {
            expect(4, "the copy is fenced", "journal", "repair", standby, "--to", sites.standby.data);
            sites.standby.start();
            sites.standby.awaitRole(SiteRole.FENCED);
            expect(0, "role=primary", "site", "promote", "--force", "--site", sites.standby.address());
        }
    }

    @Test
    void shouldNotTakeAnIncompleteBootstrapForAState() throws Exception {
        try (TwoSites sites = new TwoSites(root, LARGE_SEGMENT)) {
            sites.standby.start();
            sites.standby.awaitRole(SiteRole.SEEDING);
            sites.standby.stop();
            Path seed = sites.standby.data;

            expect(1, "incomplete seed", "journal", "verify", seed);
            Path export = Files.write(
                    root.resolve("export.jsonl"),
                    expect(1, "\"complete\":false", "journal", "export", seed).out());
            expect(1, "role=seeding", "journal", "import", seed, "--file", export);
            expect(1, "role=seeding", "restore", "--until", "-1s", seed, "--data", root.resolve("earlier"));
        }
    }
}
