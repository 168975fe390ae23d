package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.journal.segment.SegmentHeader;
import io.epona.server.cli.CliResult;
import io.epona.server.cli.JournalFiles;
import io.epona.server.cli.JsonCheck;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Repairs of what a broker wrote and something damaged. */
@Extended
class JournalRepairSystemTest {
    private static final int RECORD_HEADER_LENGTH = 24;
    private static final int EFFECT_HEADER_LENGTH = 8;

    @TempDir
    private Path directory;

    private JournalFiles original;
    private JournalFiles copy;

    @BeforeEach
    void nameDirectories() {
        original = new JournalFiles(directory.resolve("original"));
        copy = new JournalFiles(directory.resolve("copy"));
    }

    private CliResult repair(String... options) throws Exception {
        String[] arguments = new String[options.length + 5];
        arguments[0] = "journal";
        arguments[1] = "repair";
        arguments[2] = original.directory().toString();
        arguments[3] = "--to";
        arguments[4] = copy.directory().toString();
        System.arraycopy(options, 0, arguments, 5, options.length);
        return CliResult.run("", arguments);
    }

    private static String text(CliResult command) {
        return String.join("\n", command.out()) + "\n" + String.join("\n", command.err());
    }

    private static void assertSays(CliResult command, String part) {
        assertTrue(
                JournalFiles.withoutNumbers(text(command)).contains(part),
                () -> part + " is not in:\n" + text(command));
    }

    @Test
    void shouldSkipOnlyTheMessageWithAFlippedBit() throws Exception {
        original.fill();
        JournalFiles.flip(original.segment(), original.offsetOf("second order"));
        List<String> before = original.listing();

        CliResult repair = repair();

        assertEquals(CliExitCode.INCOMPLETE, repair.exitCode(), () -> text(repair));
        assertSays(repair, "isIntact=false type=MessageAdded messages=N queues=orders messageId=ID:");
        assertSays(repair, "consequence=\"message is lost\"");
        assertSays(repair, "REPAIRED: ");
        assertSays(repair, " damagedPlaces=1 lostMessages=1 returningMessages=0 ");
        assertEquals(before, original.listing());
        assertEquals(List.of("third order"), copy.receiveAll("orders"));
        assertEquals(List.of("first bill", "second bill"), copy.receiveAll("bills"));
    }

    @Test
    void shouldReportMessagesResurrectedByALostRemoval() throws Exception {
        original.fill();
        int body = original.offsetOfRecord("MessagesRemoved") + RECORD_HEADER_LENGTH;
        // The schema version, which is not needed to read the effect.
        JournalFiles.flip(original.segment(), body + EFFECT_HEADER_LENGTH - 1);

        CliResult repair = repair("--json");

        assertEquals(CliExitCode.INCOMPLETE, repair.exitCode(), () -> text(repair));
        JsonCheck.assertObjects(1, repair.out());
        assertSays(repair, "\"returningMessages\":1,");
        assertSays(repair, "\"returning\":[N]");
        assertEquals(List.of("first order", "second order", "third order"), copy.receiveAll("orders"));
    }

    @Test
    void shouldSkipAWholeTransactionThatLostItsStart() throws Exception {
        original.fill();
        JournalFiles.flip(original.segment(), original.offsetOf("first bill"));

        CliResult repair = repair();

        assertEquals(CliExitCode.INCOMPLETE, repair.exitCode(), () -> text(repair));
        assertSays(repair, "isIntact=true type=TransactionCommitted");
        assertSays(repair, " lostMessages=2 ");
        assertEquals(List.of("second order", "third order"), copy.receiveAll("orders"));
        assertEquals(List.of(), copy.receiveAll("bills"));
    }

    @Test
    void shouldNameAQueueAfterItsMessagesIfThatRecordIsDamaged() throws Exception {
        original.fill();
        int body = original.offsetOfRecord("DestinationCreated") + RECORD_HEADER_LENGTH;
        JournalFiles.flip(original.segment(), body + EFFECT_HEADER_LENGTH + 1);

        CliResult repair = repair();

        assertEquals(CliExitCode.INCOMPLETE, repair.exitCode(), () -> text(repair));
        assertSays(repair, "note: queue name was restored from its messages: number=1 name=orders");
        assertEquals(List.of("second order", "third order"), copy.receiveAll("orders"));
    }

    @Test
    void shouldReadPastAMissingSegmentAndADamagedHeader() throws Exception {
        JournalFiles written = new JournalFiles(directory.resolve("written"));
        written.fill("orders", 300);
        original = written.inSmallSegments(original.directory());
        original.addNextSegment();
        Path missing = original.journal().resolve("0000000000020000.epj");
        Files.delete(missing);
        JournalFiles.flip(original.journal().resolve("0000000000040000.epj"), 20);
        List<String> before = original.listing();

        CliResult repair = repair();
        CliResult export =
                CliResult.run("", "journal", "export", original.directory().toString(), "--messages-only");

        assertEquals(CliExitCode.INCOMPLETE, repair.exitCode(), () -> text(repair));
        assertSays(repair, "segment: file=0000000000040000.epj offset=0 ");
        assertSays(repair, "damaged: file=0000000000020000.epj ");
        assertSays(repair, "reason=\"segment is missing\"");
        assertSays(repair, " damagedPlaces=1 ");
        assertEquals(
                1,
                repair.out().stream()
                        .filter(line -> line.startsWith("segment: "))
                        .count());
        assertSays(repair, "more messages may be lost");
        assertEquals(before, original.listing());
        List<String> bodies = copy.receiveAll("orders");
        assertEquals("last", bodies.getLast());
        assertTrue(bodies.size() > 220 && bodies.size() < 260, () -> "messages=" + bodies.size());
        assertEquals(CliExitCode.FAILED, export.exitCode());
        assertEquals(bodies.size() + 1, export.out().size());
    }

    @Test
    void shouldNotTreatAnUnstartedSegmentAsCorruption() throws Exception {
        JournalFiles written = new JournalFiles(directory.resolve("written"));
        written.fill("orders", 100);
        original = written.inSmallSegments(original.directory());
        original.addNextSegment();

        CliResult verify =
                CliResult.run("", "journal", "verify", original.directory().toString());
        CliResult repair = repair();

        assertEquals(CliExitCode.OK, verify.exitCode(), () -> text(verify));
        assertEquals(CliExitCode.OK, repair.exitCode(), () -> text(repair));
        assertEquals(101, original.receiveAll("orders").size());
    }

    @Test
    void shouldRecoverASyncedSegmentWhoseHeaderSaysThatItHasNotBegun() throws Exception {
        JournalFiles written = new JournalFiles(directory.resolve("written"));
        written.fill("orders", 100);
        original = written.inSmallSegments(original.directory());
        Path journal = original.segment().getParent();
        List<SegmentHeader> headers = ReadOnlyJournalInspector.readHeaders(journal);
        SegmentHeader newest = headers.getLast();
        SegmentHeader unstarted = headers.get(headers.size() - 2).next(newest.createdMs(), newest.segmentLength());
        try (RandomAccessFile file =
                new RandomAccessFile(journal.resolve(newest.fileName()).toFile(), "rw")) {
            file.write(unstarted.encode().array());
        }

        CliResult verify =
                CliResult.run("", "journal", "verify", original.directory().toString());
        CliResult repair = repair();

        assertEquals(CliExitCode.FAILED, verify.exitCode(), () -> text(verify));
        assertTrue(text(verify).contains(newest.fileName()), () -> text(verify));
        assertSays(repair, " lostMessages=0 ");
        assertEquals(101, copy.receiveAll("orders").size());
    }

    @Test
    void shouldRebuildADestroyedHeader() throws Exception {
        original.fill();
        try (RandomAccessFile file = new RandomAccessFile(original.segment().toFile(), "rw")) {
            file.write(new byte[64]);
        }

        CliResult repair = repair();

        assertEquals(CliExitCode.INCOMPLETE, repair.exitCode(), () -> text(repair));
        assertSays(repair, "segment: file=0000000000000000.epj offset=0 ");
        assertEquals(List.of("second order", "third order"), copy.receiveAll("orders"));
    }

    @Test
    void shouldReportATruncatedFile() throws Exception {
        original.fill();
        try (RandomAccessFile file = new RandomAccessFile(original.segment().toFile(), "rw")) {
            file.setLength(original.offsetOf("third order") + 3);
        }

        CliResult repair = repair();

        assertEquals(CliExitCode.INCOMPLETE, repair.exitCode(), () -> text(repair));
        assertSays(repair, "note: segment file is truncated, and its last records are lost: file=");
        assertEquals(List.of("first order", "second order"), copy.receiveAll("orders"));
    }

    @Test
    void shouldCopyAnIntactJournalAndRejectUnsuitableDirectories() throws Exception {
        original.fill();

        CliResult sound = repair();
        CliResult again = repair();
        copy = new JournalFiles(original.directory().resolve("copy"));
        CliResult within = repair();

        assertEquals(CliExitCode.OK, sound.exitCode(), () -> text(sound));
        assertSays(sound, "COPIED: ");
        assertEquals(CliExitCode.FAILED, again.exitCode());
        assertSays(again, "epona: target directory is not empty: copy=");
        assertEquals(CliExitCode.FAILED, within.exitCode());
        assertSays(within, "epona: target directory must not be inside the original: copy=");
        assertFalse(Files.exists(copy.directory()));
    }
}
