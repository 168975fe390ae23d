package io.epona.server.journal;

import io.epona.broker.storage.site.SiteRole;
import io.epona.journal.JournalOpenException;
import io.epona.protocol.row.Row;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.server.text.JsonWriter;
import io.epona.tools.inspect.ExportedMessage;
import io.epona.tools.inspect.IntactJournalGroupReader;
import io.epona.tools.inspect.OfflineMessageReader;
import io.epona.tools.offline.DamageTolerantJournal;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.ExportedMessageIterator;
import io.epona.tools.transfer.ExportedXaBranch;
import io.epona.tools.transfer.JournalExportSource;
import io.epona.tools.transfer.PreparedBranchExport;
import io.epona.tools.transfer.RetainedMessageIndex;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Prints what a journal stores: definitions, messages in arrival order, then XA branches and progress. It scans the
 * journal to locate the messages, and then reads each at its position. If a running broker has relocated one in the
 * meantime, it scans again and resumes with that message.
 */
final class JournalExport {
    private static final int MAX_SCANS_WITHOUT_PROGRESS = 5;

    private final Path directory;
    private final ExportFilterOptions filter;
    private final PrintWriter out;
    private final PrintWriter err;
    private final MessageProgressMeter progress;
    private final long nowMs = InstantSource.system().millis();
    private long lastNumber;
    private long omittedEnvelopeCount;
    private boolean isIntact = true;
    private boolean hasOmissions;
    private String siteRole;

    JournalExport(Path directory, ExportFilterOptions filter, PrintWriter out, PrintWriter err) {
        this.directory = directory;
        this.filter = filter;
        this.out = out;
        this.err = err;
        progress = new MessageProgressMeter(err, "exported");
    }

    /** @return the exit code */
    int run() throws CommandFailedException, IOException, JournalOpenException {
        long before = -1;
        int scans = 0;
        boolean isDone = false;
        while (!isDone) {
            scans = progress.count() > before ? 1 : scans + 1;
            if (scans > MAX_SCANS_WITHOUT_PROGRESS) {
                throw new CommandFailedException(
                        CliExitCode.FAILED,
                        "messages are removed faster than they can be exported: directory=" + directory + " exported="
                                + progress.count() + " scans=" + scans,
                        null);
            }
            boolean isFirst = before < 0;
            before = progress.count();
            isDone = scanAndPrint(isFirst);
        }
        if (!filter.isMessagesOnly()) {
            ExportFile.End end = new ExportFile.End(progress.count(), isIntact && !hasOmissions, siteRole, null);
            printLine(new ExportedBrokerState.Entry(ExportFile.END, end));
        }
        progress.finish();
        if (omittedEnvelopeCount > 0) {
            err.println("messages sent with AMQP are exported without their envelopes, which format version 1 lacks;"
                    + " omit --messages-only to keep them: messages=" + omittedEnvelopeCount);
        }
        return !isIntact ? CliExitCode.FAILED : hasOmissions ? CliExitCode.INCOMPLETE : CliExitCode.OK;
    }

    /** @return false if a message is no longer at its scanned position */
    private boolean scanAndPrint(boolean isFirst) throws CommandFailedException, IOException, JournalOpenException {
        try (OfflineJournal opened = OfflineJournal.open(directory, err);
                DamageTolerantJournal journal = DamageTolerantJournal.open(opened.segments(), null)) {
            hasOmissions |= opened.problem().isPresent();
            JournalScanProgress reading = new JournalScanProgress(err, journal.inspection());
            IntactJournalGroupReader groups = new IntactJournalGroupReader(journal.inspection());
            try (JournalExportScan scan = groups.read(() -> new JournalExportScan(reading))) {
                return print(scan, journal, groups, isFirst);
            }
        }
    }

    private boolean print(
            JournalExportScan scan, DamageTolerantJournal journal, IntactJournalGroupReader groups, boolean isFirst)
            throws CommandFailedException, IOException {
        JournalExportSource source = scan.source();
        source.finish(nowMs);
        checkHandover(source);
        if (isFirst) {
            isIntact = scan.report(journal, groups.end(), err);
            groups.site().warning().ifPresent(err::println);
            siteRole = groups.site().passiveRole().orElse(null);
            isIntact &= groups.site().state().role() != SiteRole.SEEDING;
            resolveSelection(source);
        }
        ExportedBrokerState state = source.exportedState(filter::includes, filter.isEverything());
        if (isFirst) {
            start(source, state);
        }
        RetainedMessageIndex history = scan.readHistory(groups, retained(source, state));
        try (OfflineMessageReader reader = new OfflineMessageReader(
                journal.directory(), journal.inspection().segments(), source.bodies())) {
            ExportedMessageIterator messages =
                    new ExportedMessageIterator(source, history, filter::includes, filter.isMessagesOnly(), nowMs);
            if (!printMessages(messages, reader)) {
                return false;
            }
            printBranchSends(source, state, reader);
        }
        if (!filter.isMessagesOnly()) {
            state.progressEntries().forEach(this::printLine);
        }
        return true;
    }

    /** An export lacks the state of a handover. A partial one is still allowed, to salvage a shard that cannot run. */
    private void checkHandover(JournalExportSource source) throws CommandFailedException {
        if (!source.isInHandover()) {
            return;
        }
        String problem = "shard is in a handover, so the exports of the shards may duplicate or miss messages";
        if (filter.isEverything() && !filter.isMessagesOnly()) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    problem + "; finish it with epona shards resume, or export with --queue, --topic or"
                            + " --messages-only: directory=" + directory,
                    null);
        }
        err.println(problem + ": directory=" + directory);
    }

    private void resolveSelection(JournalExportSource source) throws CommandFailedException {
        List<String> known = source.exportedState(_ -> true, false).definitions().destinations().keySet().stream()
                .map(DestinationUri::toString)
                .toList();
        filter.resolve(known);
        // The name of a damaged queue is known only from its messages.
        if (source.unnamedQueues().isEmpty()) {
            filter.check(known);
        }
    }

    private void start(JournalExportSource source, ExportedBrokerState state) {
        printLine(new ExportFile.Header(filter.isMessagesOnly() ? ExportFile.MESSAGES_VERSION : ExportFile.VERSION));
        boolean isWhole = filter.isEverything() && !filter.isMessagesOnly();
        source.shard()
                .ifPresent(shard -> err.println("journal is that of a shard, and the export has only its part"
                        + (isWhole ? "" : ", without its identity and the outcomes that other shards may need")
                        + ": shard=" + shard));
        if (!filter.isMessagesOnly()) {
            state.definitionEntries().forEach(this::printLine);
            if (source.mayHaveUnknownRetention() && !filter.includesHistory()) {
                err.println("consumed messages are exported only for destinations with a retention property;"
                        + " if retention is set in the broker's configuration, use --history");
            }
        }
        progress.start();
    }

    private Set<DestinationUri> retained(JournalExportSource source, ExportedBrokerState state) {
        if (filter.isMessagesOnly()) {
            return Set.of();
        }
        return filter.includesHistory()
                ? state.definitions().destinations().keySet()
                : RetainedMessageIndex.retainedBy(source, state);
    }

    private boolean printMessages(ExportedMessageIterator messages, OfflineMessageReader reader) throws IOException {
        while (messages.next()) {
            if (messages.number() > lastNumber) {
                List<ExportedMessage> entries = messages.read(reader);
                if (entries == null) {
                    return false;
                }
                lastNumber = messages.number();
                entries.forEach(entry -> printMessage(entry, messages::describe));
            }
        }
        return true;
    }

    private void printBranchSends(JournalExportSource source, ExportedBrokerState state, OfflineMessageReader reader)
            throws IOException {
        for (PreparedBranchExport branch : source.branches()) {
            ExportedXaBranch exported = branch.exported();
            Set<DestinationUri> touched = new HashSet<>();
            exported.consumed().keySet().forEach(queue -> touched.add(queue.destination()));
            if (!filter.isEverything()) {
                readSent(branch, reader, entry -> {
                    if (!entry.isDamaged()) {
                        touched.add(DestinationUri.parse(entry.destination()));
                    }
                });
            }
            boolean isTouched = filter.isEverything() || touched.stream().anyMatch(filter::includes);
            if (isTouched && !filter.isMessagesOnly() && touched.stream().allMatch(filter::includes)) {
                readSent(branch, reader, entry -> printMessage(entry, () -> "xid=" + exported.xid()));
                state.branches().put(exported.xid(), exported);
            } else if (isTouched) {
                err.println("prepared XA branch is not exported; what it sent is missing, and what it consumed is"
                        + " exported as unconsumed: xid=" + exported.xid() + " destinations=" + new TreeSet<>(touched));
                hasOmissions = true;
            }
        }
    }

    private static void readSent(
            PreparedBranchExport branch, OfflineMessageReader reader, Consumer<ExportedMessage> messages)
            throws IOException {
        // Another scan would not help: the branch may have been completed, and some of its messages are printed.
        if (!branch.forEachSent(reader, messages)) {
            throw new IOException("the broker moved the messages of a prepared XA branch, export again: xid="
                    + branch.exported().xid());
        }
    }

    private void printMessage(ExportedMessage entry, Supplier<String> description) {
        if (entry.isDamaged()) {
            // An import would give it a new checksum, and so hide the damage.
            err.println("message skipped, checksum mismatch: " + description.get());
            isIntact = false;
        } else {
            if (filter.isMessagesOnly() && entry.hasEnvelope()) {
                omittedEnvelopeCount++;
                printLine(entry.withoutEnvelope());
            } else {
                printLine(entry);
            }
            progress.add(1);
        }
    }

    private void printLine(Row line) {
        try {
            // Not as one string: escapes can make a line six times as long as its message.
            JsonWriter.write(line, out::write);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        // Not println, which would flush each line.
        out.print('\n');
    }
}
