package io.epona.tools.inspect;

import io.epona.broker.effects.TransactionCommittedDecoder;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalEndState;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Reads a journal, omitting the remains of damaged transactions. An inspection treats the records after a damaged range
 * as a group of their own. If they end with a commit and nothing marks the start of the group, its first records may be
 * the damaged ones, so the whole group is reported as lost. Of a damaged batch, the unharmed messages are kept. A
 * standby's records after its last mark are a torn tail. Supports repeated reads. Not thread-safe.
 */
public final class IntactJournalGroupReader {
    private final ReadOnlyJournalInspector inspection;
    private final TreeMap<Long, Long> partial = new TreeMap<>();
    private JournalEndState end;
    private SiteRecords site = new SiteRecords();
    private long tailPosition = SiteRecords.NO_TAIL;

    public IntactJournalGroupReader(ReadOnlyJournalInspector inspection) {
        this.inspection = inspection;
    }

    /**
     * Reads all records, and does so again if the first pass finds groups to omit.
     *
     * @param visitors creates the visitor for each pass
     * @return the visitor of the final pass; an earlier one is discarded, and closed if it is {@link Closeable}
     */
    public <V extends JournalVisitor> V read(Supplier<V> visitors) throws IOException {
        V visitor = visitors.get();
        Map<Long, Long> known = Map.copyOf(partial);
        boolean isFirst = end == null;
        pass(visitor);
        boolean hasFoundTail = isFirst && site.tailPosition() != SiteRecords.NO_TAIL;
        tailPosition = hasFoundTail ? site.tailPosition() : tailPosition;
        if (hasFoundTail || !known.equals(partial)) {
            if (visitor instanceof Closeable discarded) {
                discarded.close();
            }
            visitor = visitors.get();
            pass(visitor);
        }
        return visitor;
    }

    private void pass(JournalVisitor visitor) throws IOException {
        site = new SiteRecords();
        end = inspection.read(new Filter(visitor));
        if (tailPosition != SiteRecords.NO_TAIL) {
            end = new JournalEndState(
                    inspection.segmentOf(tailPosition).file(),
                    tailPosition,
                    false,
                    end.position() + end.tornLength() - tailPosition,
                    end.unusedSegments());
        }
    }

    /** The site at the last read. */
    public SiteRecords site() {
        return site;
    }

    /** The end of the log at the last read. */
    public JournalEndState end() {
        return end;
    }

    private boolean isPartial(long position) {
        Map.Entry<Long, Long> range = partial.floorEntry(position);
        return range != null && position <= range.getValue();
    }

    private final class Filter implements JournalVisitor {
        private static final long NONE = -1;

        private final JournalVisitor visitor;
        private boolean isBehindDamage;
        private long groupStart = NONE;

        Filter(JournalVisitor visitor) {
            this.visitor = visitor;
        }

        @Override
        public void onRecord(JournalRecordView view) {
            if (view.position() >= tailPosition) {
                return;
            }
            site.onRecord(view);
            if (isBehindDamage) {
                groupStart = groupStart == NONE ? view.position() : groupStart;
                if (view.endsGroup()) {
                    isBehindDamage = false;
                    if (view.type() == TransactionCommittedDecoder.TEMPLATE_ID) {
                        partial.put(groupStart, view.position());
                    }
                }
            }
            if (isPartial(view.position())) {
                visitor.onLost(view, true);
            } else {
                visitor.onRecord(view);
            }
        }

        @Override
        public void onBatch(JournalRecordView view, long syncedPosition) {
            // A batch never lies inside a group.
            isBehindDamage = false;
            visitor.onBatch(view, syncedPosition);
        }

        @Override
        public void onDamage(JournalDamagedRange damage) {
            isBehindDamage = true;
            groupStart = NONE;
            visitor.onDamage(damage);
        }

        @Override
        public void onLost(JournalRecordView view, boolean isIntact) {
            site.onLost(view);
            boolean isSplit = !isIntact
                    && DamagedBatchSplitter.split(view, visitor::onRecord, lost -> visitor.onLost(lost, false));
            if (isSplit || !isIntact && view.endsGroup()) {
                isBehindDamage = false;
            }
            if (!isSplit) {
                visitor.onLost(view, isIntact);
            }
        }
    }
}
