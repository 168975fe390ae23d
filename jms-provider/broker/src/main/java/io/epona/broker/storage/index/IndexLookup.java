package io.epona.broker.storage.index;

import io.epona.broker.storage.index.JournalSegmentIndex.IndexMatches;
import io.epona.journal.JournalReads;
import io.epona.journal.JournalSegment;
import java.io.IOException;
import java.util.Arrays;
import java.util.function.Consumer;

/** One query of one segment's index, which a reader thread executes. Event loop only. */
final class IndexLookup {
    /** The cost of a lookup, as the number of log bytes that could be read in the same time. */
    static final int COST = 32 * 1024;

    private final JournalSegment segment;
    /** Null unless the read is under way. */
    private JournalReads.Pending pending;

    private Consumer<IOException> onFailure;

    // The reader thread writes these, and the end of the read publishes them.
    private IndexMatches matches;
    private IOException failure;

    /** The blocking part of a lookup. */
    interface IndexRead {
        IndexMatches run() throws IOException;
    }

    /** Creates a lookup that has no result unless it is started. */
    IndexLookup(JournalSegment segment) {
        this.segment = segment;
    }

    /** @param failureListener is called by {@link #fetch} if the index is unusable */
    void start(JournalReads reads, IndexRead read, Consumer<IOException> failureListener) {
        onFailure = failureListener;
        pending = reads.start(COST, () -> {
            try {
                matches = read.run();
            } catch (IOException e) {
                failure = e;
            }
        });
    }

    /** Whether the lookup has ended. If not, the caller may park until it has. */
    boolean fetch() {
        if (pending != null && pending.fetch()) {
            pending = null;
            if (failure != null) {
                onFailure.accept(failure);
            }
        }
        return pending == null;
    }

    /** Whether a position lies in the segment. */
    boolean isFor(long position) {
        return position >= segment.basePosition() && position < segmentEnd();
    }

    long segmentEnd() {
        return segment.basePosition() + segment.length();
    }

    /** The result of a lookup that has ended; null if the segment has to be scanned. */
    IndexMatches matches() {
        assert pending == null;
        return matches;
    }

    /** Whether the result applies to the record at a position. */
    boolean covers(long position) {
        return matches() != null && isFor(position) && position < matches.end();
    }

    boolean mayMatch(long position) {
        return !covers(position) || Arrays.binarySearch(matches.positions(), position) >= 0;
    }
}
