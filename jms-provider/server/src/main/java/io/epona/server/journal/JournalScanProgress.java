package io.epona.server.journal;

import io.epona.journal.JournalSegment;
import io.epona.journal.ReadOnlyJournalInspector;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reports the progress of a journal scan on standard error every second. A scan of less than a second prints nothing.
 */
final class JournalScanProgress {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MIB = 1 << 20;

    private final PrintWriter err;
    private final String verb;
    private final long startPosition;
    private final long totalLength;
    private long nextNs = System.nanoTime() + INTERVAL_NS;

    JournalScanProgress(PrintWriter err, ReadOnlyJournalInspector inspection) {
        this(err, inspection, "read");
    }

    /** @param verb the first word of each line, such as {@code read} */
    JournalScanProgress(PrintWriter err, ReadOnlyJournalInspector inspection, String verb) {
        this.err = err;
        this.verb = verb;
        List<JournalSegment> segments = inspection.segments();
        startPosition = segments.getFirst().basePosition();
        totalLength = segments.stream().mapToLong(JournalSegment::length).sum();
    }

    void at(long position) {
        long nowNs = System.nanoTime();
        if (nowNs - nextNs >= 0) {
            nextNs = nowNs + INTERVAL_NS;
            err.println(verb + " " + (position - startPosition) / MIB + " of at most " + totalLength / MIB + " MiB");
            err.flush();
        }
    }
}
