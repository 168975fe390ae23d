package io.epona.broker.storage.index;

import io.epona.broker.storage.index.MessageIndexQuery.Clause;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The index of one segment, in a file beside it. Used by one thread at a time; blocks while it reads. */
final class JournalSegmentIndex implements Closeable {
    /** The file that an index is written to before it is renamed. */
    static final String TEMPORARY_FILE = "index.tmp";

    private static final String SUFFIX = ".epx";
    private static final String SEGMENT_SUFFIX = ".epj";

    /** Up to this many blocks, about 30,000 records, lookups are faster than scanning the segment. */
    private static final int BLOCK_LIMIT = 64;

    private final DiskFile file;
    private final List<SegmentIndexTable> tables = new ArrayList<>();

    private JournalSegmentIndex(DiskFile file) {
        this.file = file;
    }

    /**
     * The positions of the records that may match a query.
     *
     * @param positions in ascending order, without duplicates
     * @param lastNumber the highest message number added before {@code end}
     * @param end the position up to which this result applies
     */
    record IndexMatches(long[] positions, long lastNumber, long end) {
        /** Extends this result to the end of a finished segment, which has no further records. */
        IndexMatches upTo(long segmentEnd) {
            return new IndexMatches(positions, lastNumber, segmentEnd);
        }
    }

    static String fileName(String segmentFile) {
        return segmentFile.substring(0, segmentFile.length() - SEGMENT_SUFFIX.length()) + SUFFIX;
    }

    static boolean isFileName(String name) {
        return name.endsWith(SUFFIX) || name.equals(TEMPORARY_FILE);
    }

    /**
     * Opens an index.
     *
     * @param records the segment that the index must belong to; null if that was already checked
     * @throws IOException also if there is no usable index
     */
    static JournalSegmentIndex open(StorageDirectory directory, String segmentFile, SegmentRecords records)
            throws IOException {
        JournalSegmentIndex index = new JournalSegmentIndex(directory.openToRead(fileName(segmentFile)));
        boolean isWhole = false;
        try {
            long offset = 0;
            do {
                index.tables.add(SegmentIndexTable.read(index.file, offset, records));
                offset = index.last().end();
            } while (!index.last().isLast());
            isWhole = true;
            return index;
        } finally {
            if (!isWhole) {
                index.close();
            }
        }
    }

    private SegmentIndexTable last() {
        return tables.getLast();
    }

    /** The indexed message properties. */
    List<String> properties() {
        return last().properties();
    }

    /**
     * Finds the candidate records for a query.
     *
     * @param base the segment's base position
     * @return null if the segment must be scanned, because the index covers no clause or matches too many records
     */
    IndexMatches find(MessageIndexQuery query, long base) throws IOException {
        Clause rarest = null;
        int fewest = BLOCK_LIMIT + 1;
        for (Clause clause : query.clauses()) {
            int blocks = properties().containsAll(clause.properties()) ? blocksOf(clause.keys()) : fewest;
            if (blocks < fewest) {
                rarest = clause;
                fewest = blocks;
            }
        }
        if (rarest == null) {
            return null;
        }
        LongArrayList found = new LongArrayList();
        for (SegmentIndexTable table : tables) {
            for (int i = 0; i < rarest.keys().size(); i++) {
                table.find(file, rarest.keys().getInt(i), base, found);
            }
            table.find(file, JournalRecordIndexKeys.COMMITTED, base, found);
        }
        return new IndexMatches(ascending(found.toLongArray()), last().lastNumber(), last().recordsEnd());
    }

    private int blocksOf(IntArrayList keys) {
        int count = 0;
        for (SegmentIndexTable table : tables) {
            for (int i = 0; i < keys.size(); i++) {
                count += Math.max(0, table.blocksOf(keys.getInt(i)));
            }
        }
        return count;
    }

    private static long[] ascending(long[] positions) {
        Arrays.sort(positions);
        int count = 0;
        for (int i = 0; i < positions.length; i++) {
            if (count == 0 || positions[i] != positions[count - 1]) {
                positions[count++] = positions[i];
            }
        }
        return Arrays.copyOf(positions, count);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
