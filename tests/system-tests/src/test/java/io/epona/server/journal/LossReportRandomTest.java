package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.segment.SegmentHeader;
import io.epona.server.cli.CliResult;
import io.epona.testing.Extended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The oracle is the export of each site's own journal: the standby's state, plus the report's messages, less its
 * redeliveries, is the primary's.
 */
@Extended
class LossReportRandomTest {
    @TempDir
    private Path root;

    private enum Dropped {
        NOTHING,
        BEFORE_MARK,
        MARK
    }

    /** A message in one queue or subscription. */
    private record Entry(String queue, Object number, Object messageId) {}

    @TestFactory
    Stream<DynamicTest> shouldAccountForEveryMessage() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(1, 1)), seed -> {
            for (Dropped dropped : Dropped.values()) {
                check(Files.createTempDirectory(root, dropped.name()), new Random(seed + dropped.ordinal()), dropped);
            }
        });
    }

    private static void check(Path directory, Random random, Dropped dropped) throws Exception {
        int segmentLength = dropped == Dropped.NOTHING ? 8 << 20 : TwoSites.SMALL_SEGMENT;
        try (TwoSites sites =
                new TwoSites(directory, segmentLength, dropped == Dropped.MARK ? 2 << 20 : Long.MAX_VALUE, 0)) {
            diverge(sites, random, dropped);
            List<String> atMark = TwoSites.expect(0, "", "journal", "export", sites.standby.data)
                    .out();
            List<String> atEnd = TwoSites.expect(0, "", "journal", "export", sites.primary.data)
                    .out();
            List<Entry> promoted = entries(atMark);
            List<Entry> last = entries(atEnd);

            Path both = directory.resolve("both");
            TwoSites.expect(
                    dropped == Dropped.MARK ? 4 : 0,
                    "",
                    "site",
                    "loss-report",
                    sites.primary.data,
                    "--mark",
                    sites.mark(),
                    "--to",
                    both,
                    "--new-site",
                    sites.standby.data);
            assertBalanced(promoted, last, both);
            assertBranchInputs(atMark, atEnd, both);

            Path alone = directory.resolve("alone");
            CliResult run =
                    TwoSites.run("site", "loss-report", sites.primary.data, "--mark", sites.mark(), "--to", alone);
            if (dropped == Dropped.MARK) {
                assertTrue(run.toString().contains("the mark is dropped"), run::toString);
                assertTrue(Collections.disjoint(promoted, read(alone, "lost.jsonl")));
                assertEquals(Set.copyOf(last), Set.copyOf(exported(alone)));
            } else {
                assertEquals(0, run.exitCode(), run::toString);
                assertBalanced(promoted, last, alone);
                assertEquals(read(both, "lost.jsonl"), read(alone, "lost.jsonl"));
            }
            if (dropped == Dropped.BEFORE_MARK) {
                checkWithoutKeptFiles(sites, promoted, last, directory);
            }
            checkOnlineImport(sites, promoted, both);
        }
    }

    /** Each lost message arrives once in each queue and subscription that lacked it, and in no other. */
    private static void checkOnlineImport(TwoSites sites, List<Entry> promoted, Path report) throws IOException {
        sites.promote();
        String uri = sites.standby.uri();
        TwoSites.expect(0, "", "journal", "import", "--once", "--url", uri, "--file", report.resolve("lost.jsonl"));
        CliResult export = TwoSites.expect(0, "", "journal", "export", sites.standby.data);
        List<Entry> lost = read(report, "lost.jsonl");
        assertEquals(
                placesOf(lost, Stream.concat(promoted.stream(), lost.stream())),
                placesOf(lost, entries(export.out()).stream()));
    }

    /** A subscription that seeks reads the topic's history, so it is left out. A failing message may expire. */
    private static List<String> placesOf(List<Entry> lost, Stream<Entry> entries) {
        Set<Object> ids = lost.stream().map(Entry::messageId).collect(Collectors.toSet());
        return entries.filter(entry -> ids.contains(entry.messageId()))
                .filter(entry -> !entry.queue().equals(SiteWorkload.SEEKING_SUBSCRIPTION))
                .map(entry -> entry.queue().replace("failing", "dead") + " " + entry.messageId())
                .sorted()
                .toList();
    }

    /**
     * Removes the dropped segments, as a nearly full disk does. The old site alone then lacks redeliveries, but lists
     * no wrong one.
     */
    private static void checkWithoutKeptFiles(TwoSites sites, List<Entry> promoted, List<Entry> last, Path directory)
            throws IOException {
        Path old = sites.primary.data;
        for (String file : segments(sites).headSet(SegmentHeader.fileName(sites.primary.logStart()))) {
            Files.delete(old.resolve("journal").resolve(file));
        }
        Path exact = directory.resolve("exact");
        Path partial = directory.resolve("partial");

        TwoSites.expect(
                0,
                "",
                "site",
                "loss-report",
                old,
                "--mark",
                sites.mark(),
                "--to",
                exact,
                "--new-site",
                sites.standby.data);
        TwoSites.expect(
                4,
                "segments before the mark are removed",
                "site",
                "loss-report",
                old,
                "--mark",
                sites.mark(),
                "--to",
                partial);

        assertBalanced(promoted, last, exact);
        // A message that was consumed after the mark and restored by a seek is uncertain without its first record.
        Set<Entry> expected = new HashSet<>(exported(exact));
        read(partial, "uncertain.jsonl").stream()
                .filter(entry -> entry.queue().equals(SiteWorkload.SEEKING_SUBSCRIPTION) && promoted.contains(entry))
                .forEach(expected::add);
        assertEquals(expected, Set.copyOf(exported(partial)));
        assertTrue(redeliveredIds(exact).containsAll(redeliveredIds(partial)));
    }

    private static List<Object> redeliveredIds(Path report) throws IOException {
        return read(report, "redelivered.jsonl").stream().map(Entry::messageId).toList();
    }

    private static void diverge(TwoSites sites, Random random, Dropped dropped) throws Exception {
        sites.start();
        try (SiteWorkload workload = new SiteWorkload(sites.primary.uri(), random)) {
            workload.run(50);
            workload.prepare();
            if (dropped != Dropped.NOTHING) {
                addBallast(sites, dropped == Dropped.BEFORE_MARK ? 8 : 3);
            }
            workload.sendLarge();
            workload.prepare();
            sites.awaitShipped();
            workload.run(random.nextInt(10));
            sites.standby.stop();
            long start = sites.primary.logStart();
            String newest = segments(sites).last();
            workload.run(30);
            if (dropped != Dropped.NOTHING) {
                workload.commitLarge();
                TwoSites.expect(0, "", "messages", "purge", "queue://ballast", "--url", sites.primary.uri());
                TwoSites.await(
                        () -> {
                            sites.churn(5, 30_000);
                            return dropped == Dropped.MARK
                                    ? segments(sites).first().compareTo(newest) > 0
                                    : sites.primary.logStart() > start;
                        },
                        () -> segments(sites));
            }
            workload.run(30);
        }
        sites.primary.stop();
    }

    /**
     * Live messages keep compaction from running, until they are purged. While the standby pins the log, the part
     * before its mark must then exceed twice the workload's queued and retained messages.
     */
    private static void addBallast(TwoSites sites, int megabytes) {
        for (int i = 0; i < megabytes; i++) {
            assertEquals(
                    0,
                    CliResult.run(
                                    ("x".repeat(30_000) + "\n").repeat(30),
                                    "send",
                                    "queue://ballast",
                                    "--url",
                                    sites.primary.uri())
                            .exitCode());
            sites.awaitShipped();
        }
    }

    private static TreeSet<String> segments(TwoSites sites) {
        return new TreeSet<>(List.of(
                sites.primary.data.resolve("journal").toFile().list((_, name) -> SegmentHeader.isFileName(name))));
    }

    private static void assertBalanced(List<Entry> promoted, List<Entry> last, Path report) throws IOException {
        Map<Entry, Integer> balance = new HashMap<>();
        Stream.concat(promoted.stream(), exported(report).stream())
                .forEach(entry -> balance.merge(entry, 1, Integer::sum));
        Stream.concat(last.stream(), read(report, "redelivered.jsonl").stream())
                .forEach(entry -> balance.merge(entry, -1, Integer::sum));
        balance.entrySet().removeIf(each -> each.getValue() == 0);
        assertEquals(Map.of(), balance, report::toString);
        assertTrue(Collections.disjoint(promoted, exported(report)));

        List<Entry> lost = read(report, "lost.jsonl");
        assertFalse(lost.isEmpty());
        assertEquals(last.stream().filter(Set.copyOf(lost)::contains).toList(), lost);
        read(report, "uncertain.jsonl")
                .forEach(entry -> assertEquals(SiteWorkload.SEEKING_SUBSCRIPTION, entry.queue()));
    }

    private static void assertBranchInputs(List<String> atMark, List<String> atEnd, Path report) throws IOException {
        Map<Object, Set<Object>> expected = new HashMap<>();
        for (Map<String, Object> branch : branches(atEnd)) {
            for (Object queue : (List<?>) branch.get("consumed")) {
                ((List<?>) ((Map<?, ?>) queue).get("numbers"))
                        .forEach(number -> expected.computeIfAbsent(branch.get("xid"), _ -> new HashSet<>())
                                .add(number));
            }
        }
        branches(atMark).forEach(branch -> expected.remove(branch.get("xid")));
        Map<Object, Set<Object>> found = new HashMap<>();
        for (Map<String, Object> branch : branches(Files.readAllLines(report.resolve("differences.jsonl")))) {
            for (Object file : (List<?>) branch.getOrDefault("files", List.of())) {
                if (file.toString().matches(".*(input|redelivered).*")) {
                    read(report, file.toString())
                            .forEach(entry -> found.computeIfAbsent(branch.get("xid"), _ -> new HashSet<>())
                                    .add(entry.number()));
                }
            }
        }
        assertEquals(expected, found);
    }

    private static List<Map<String, Object>> branches(List<String> lines) throws IOException {
        return TwoSites.parse(lines).stream()
                .filter(line -> "branch".equals(line.get("record")))
                .toList();
    }

    private static List<Entry> exported(Path report) throws IOException {
        List<Entry> all = new ArrayList<>();
        for (String file :
                report.toFile().list((_, name) -> name.matches("(lost|uncertain|branch-(?!.*redelivered)).*"))) {
            all.addAll(read(report, file));
        }
        return all;
    }

    private static List<Entry> read(Path report, String file) throws IOException {
        return Files.exists(report.resolve(file)) ? entries(Files.readAllLines(report.resolve(file))) : List.of();
    }

    /** Only queued messages have a number and are not consumed. */
    private static List<Entry> entries(List<String> lines) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (Map<String, Object> line : TwoSites.parse(lines)) {
            if (line.containsKey("number") && !line.containsKey("record") && !line.containsKey("consumed")) {
                for (Object holder : (List<?>) line.getOrDefault("subscriptions", List.of(line))) {
                    Object name = ((Map<?, ?>) holder).get("name");
                    entries.add(new Entry(
                            String.valueOf(name == null ? line.get("destination") : name),
                            line.get("number"),
                            line.get("messageId")));
                }
            }
        }
        return entries;
    }
}
