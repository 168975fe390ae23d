package io.epona.server.journal;

import io.epona.broker.inspect.IntactJournalGroupReader;
import io.epona.broker.inspect.JournalContentSummary;
import io.epona.broker.inspect.OfflineMessageReader;
import io.epona.broker.inspect.QueueContentSummary;
import io.epona.broker.offline.DamageTolerantJournal;
import io.epona.journal.JournalOpenException;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.server.text.JsonWriter;
import io.epona.shaded.org.agrona.collections.LongHashSet;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Prints the live messages of a journal, one destination at a time. It scans the journal to locate the messages, and
 * then reads each at its position. If a running broker has relocated one in the meantime, it scans again and resumes
 * with that message.
 */
final class JournalExport {
    /** The first line of an export. */
    static final Map<String, Object> HEADER = header();

    static final int VERSION = 1;

    private static final int MAX_SCANS_WITHOUT_PROGRESS = 5;

    private final Path directory;
    private final ExportFilterOptions selection;
    private final PrintWriter out;
    private final PrintWriter err;
    private final MessageProgressMeter progress;
    private final Set<String> done = new HashSet<>();
    private long lastNumber;
    private boolean isComplete = true;

    JournalExport(Path directory, ExportFilterOptions selection, PrintWriter out, PrintWriter err) {
        this.directory = directory;
        this.selection = selection;
        this.out = out;
        this.err = err;
        progress = new MessageProgressMeter(err, "exported");
    }

    private static Map<String, Object> header() {
        Map<String, Object> header = new LinkedHashMap<>();
        header.put("epona", "messages");
        header.put("version", VERSION);
        return header;
    }

    /** @return true if no record was damaged or of an unknown type */
    boolean run() throws CommandFailedException, IOException, JournalOpenException {
        printLine(HEADER);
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
            before = progress.count();
            isDone = scanAndPrint(before == 0 && scans == 1);
        }
        progress.finish();
        return isComplete;
    }

    private boolean scanAndPrint(boolean isFirst) throws CommandFailedException, IOException, JournalOpenException {
        try (DamageTolerantJournal journal = DamageTolerantJournal.open(directory, null)) {
            JournalScanProgress reading = new JournalScanProgress(err, journal.inspection());
            IntactJournalGroupReader groups = new IntactJournalGroupReader(journal.inspection());
            JournalExportScan scan = groups.read(() -> new JournalExportScan(reading));
            if (isFirst) {
                isComplete = scan.report(journal, groups.end(), err);
                selection.check(destinations(scan.content()).keySet());
                progress.start();
            }
            try (OfflineMessageReader fetch = new OfflineMessageReader(
                    journal.directory(), journal.inspection().segments())) {
                return print(scan.content(), fetch);
            }
        }
    }

    /** Groups queues and subscriptions by destination. Sorted by name, because an import assigns new numbers. */
    private static Map<String, List<QueueContentSummary>> destinations(JournalContentSummary content) {
        Map<String, List<QueueContentSummary>> destinations = new TreeMap<>();
        for (QueueContentSummary queue : content.queues()) {
            boolean isTopic = queue.isSubscription();
            String name = isTopic ? content.topicOf(queue) : queue.name();
            if (name != null) {
                destinations
                        .computeIfAbsent((isTopic ? "topic://" : "queue://") + name, key -> new ArrayList<>())
                        .add(queue);
            }
        }
        return destinations;
    }

    /** @return false if a message is no longer at its scanned position */
    private boolean print(JournalContentSummary content, OfflineMessageReader fetch) throws IOException {
        for (Map.Entry<String, List<QueueContentSummary>> destination :
                destinations(content).entrySet()) {
            if (selection.includes(destination.getKey()) && !done.contains(destination.getKey())) {
                if (!print(destination.getKey(), destination.getValue(), content, fetch)) {
                    return false;
                }
                done.add(destination.getKey());
                lastNumber = 0;
            }
        }
        return true;
    }

    private boolean print(
            String destination,
            List<QueueContentSummary> queues,
            JournalContentSummary content,
            OfflineMessageReader fetch)
            throws IOException {
        for (long number : numbers(queues)) {
            if (number > lastNumber) {
                Map<String, Object> message = fetch.message(number, content.positionOf(number));
                if (message == null) {
                    return false;
                }
                if (message.isEmpty()) {
                    // An import would give it a new checksum, and so hide the damage.
                    err.println("message skipped, checksum mismatch: destination=" + destination + " number=" + number);
                    isComplete = false;
                } else {
                    printLine(line(destination, queues, number, message));
                }
                lastNumber = number;
                progress.add(1);
            }
        }
        return true;
    }

    private static long[] numbers(List<QueueContentSummary> queues) {
        if (queues.size() == 1) {
            return queues.get(0).liveNumbers();
        }
        LongHashSet numbers = new LongHashSet();
        for (QueueContentSummary queue : queues) {
            for (long number : queue.liveNumbers()) {
                numbers.add(number);
            }
        }
        return numbers.stream().mapToLong(Long::longValue).sorted().toArray();
    }

    private static Map<String, Object> line(
            String destination, List<QueueContentSummary> queues, long number, Map<String, Object> message) {
        Map<String, Object> line = new LinkedHashMap<>();
        line.put("destination", destination);
        line.put("number", number);
        if (queues.get(0).isSubscription()) {
            line.put(
                    "subscriptions",
                    queues.stream()
                            .filter(queue -> queue.isNamed() && queue.isLive(number))
                            .sorted(Comparator.comparing(QueueContentSummary::clientId)
                                    .thenComparing(QueueContentSummary::name))
                            .map(queue -> subscription(queue, number))
                            .toList());
        } else {
            putCount(line, queues.get(0).deliveryCount(number));
        }
        Object sentTo = message.remove("destination");
        if (!destination.equals(sentTo)) {
            line.put("jmsDestination", sentTo);
        }
        line.putAll(message);
        return line;
    }

    private static Map<String, Object> subscription(QueueContentSummary queue, long number) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("clientId", queue.clientId());
        fields.put("name", queue.name());
        if (!queue.selector().isEmpty()) {
            fields.put("selector", queue.selector());
        }
        if (queue.isShared()) {
            fields.put("shared", true);
        }
        if (queue.isNoLocal()) {
            fields.put("noLocal", true);
        }
        putCount(fields, queue.deliveryCount(number));
        return fields;
    }

    private static void putCount(Map<String, Object> fields, long deliveryCount) {
        if (deliveryCount > 0) {
            fields.put("deliveryCount", deliveryCount);
        }
    }

    private void printLine(Map<String, Object> line) {
        // Not println, which would flush each line.
        out.print(JsonWriter.of(line));
        out.print('\n');
    }
}
