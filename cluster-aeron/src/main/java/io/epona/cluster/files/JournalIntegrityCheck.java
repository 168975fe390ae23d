package io.epona.cluster.files;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.files.FileStatus;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/** Checks every record of a journal, which may be open. */
public final class JournalIntegrityCheck implements JournalVisitor {
    private final Path directory;
    private final IntConsumer onChecked;

    private JournalIntegrityCheck(Path directory, IntConsumer onChecked) {
        this.directory = directory;
        this.onChecked = onChecked;
    }

    /**
     * Blocks until all is read.
     *
     * @param onChecked is given the length of each record, and may throw to stop the scrub
     * @throws NodeResyncRequiredException at the first damage
     */
    public static void run(Path directory, IntConsumer onChecked) throws IOException {
        try {
            ReadOnlyJournalInspector.open(directory).read(new JournalIntegrityCheck(directory, onChecked));
        } catch (JournalOpenException e) {
            throw new NodeResyncRequiredException(NodeResyncReason.JOURNAL_DAMAGED, e.getMessage(), e);
        }
    }

    /** Checks all headers, and the records of the newest segment. */
    static void runOnNewest(Path directory) throws IOException {
        try {
            ReadOnlyJournalInspector journal = ReadOnlyJournalInspector.open(directory);
            journal.readFrom(journal.segments().size() - 1, new JournalIntegrityCheck(directory, _ -> {}));
        } catch (JournalOpenException | NodeResyncRequiredException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void onRecord(JournalRecordView view) {
        onChecked.accept(view.recordLength());
    }

    @Override
    public void onBatch(JournalRecordView view, long syncedPosition) {
        onChecked.accept(view.recordLength());
    }

    @Override
    public void onDamage(JournalDamagedRange damage) {
        // A segment that was dropped meanwhile is renamed before it is overwritten.
        if (stillExists(damage.file())) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.JOURNAL_DAMAGED,
                    "journal is damaged: " + damage.reason() + " file=" + damage.file() + " offset=" + damage.offset());
        }
    }

    private boolean stillExists(String segment) {
        try {
            return FileStatus.exists(directory.resolve(segment));
        } catch (IOException _) {
            return true;
        }
    }

    @Override
    public void onLost(JournalRecordView view, boolean isIntact) {
        // Only for damage that was ignored above.
    }
}
