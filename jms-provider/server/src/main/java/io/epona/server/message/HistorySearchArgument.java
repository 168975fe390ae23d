package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.text.TimeArgumentParser;
import io.epona.server.shell.BrokerReports;
import io.epona.server.shell.DestinationUriParser;
import jakarta.jms.JMSException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Builds the argument of the report {@code pastMessages}, which searches the message history. */
public final class HistorySearchArgument {
    private HistorySearchArgument() {}

    /**
     * Returns the report's argument.
     *
     * @param destination the destination that the messages were sent to, or {@code *} for any
     * @param from the earliest arrival time, or empty for the start of the journal
     * @param to the latest arrival time (exclusive), or empty for now
     * @throws IllegalArgumentException if the destination or a time is malformed
     */
    public static String of(String destination, String from, String to, String selector, Instant now) {
        if (!DestinationUriParser.isValid(destination) && !destination.equals("*")) {
            throw new IllegalArgumentException(
                    "destination must be queue://name, topic://name or *: destination=" + destination);
        }
        String word = destination.contains(" ") ? '"' + destination.replace("\"", "\"\"") + '"' : destination;
        return word + " " + time(from, now) + " " + time(to, now) + " " + selector;
    }

    /**
     * Returns the time from which the destination's history is complete, if a search from {@code from} begins before
     * it. For {@code *} that is the latest of all visible destinations.
     */
    public static Optional<Instant> gapUntil(EponaAdmin admin, String destination, String from, Instant now)
            throws JMSException {
        List<Long> startsMs = new ArrayList<>();
        BrokerReports.forEach(
                admin,
                ReportType.HISTORY_START,
                destination.equals("*") ? "" : destination,
                row -> startsMs.add(row.completeFromMs()));
        return startsMs.stream()
                .max(Long::compare)
                .filter(startMs -> startMs > time(from, now))
                .map(Instant::ofEpochMilli);
    }

    private static long time(String text, Instant now) {
        return text.isEmpty() ? 0 : TimeArgumentParser.parse(text, now).toEpochMilli();
    }
}
