package io.epona.cluster.files;

import io.epona.broker.replica.ResyncException;
import io.epona.broker.replica.ResyncReason;
import io.epona.journal.JournalDamage;
import io.epona.journal.JournalInspection;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalVisitor;
import io.epona.journal.RecordView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/** Checks every record of a journal, which may be open. */
public final class JournalScrub implements JournalVisitor {
    private final Path directory;
    private final IntConsumer onChecked;

    private JournalScrub(Path directory, IntConsumer onChecked) {
        this.directory = directory;
        this.onChecked = onChecked;
    }

    /**
     * Blocks until all is read.
     *
     * @param onChecked is given the length of each record, and may throw to stop the scrub
     * @throws ResyncException at the first damage
     */
    public static void run(Path directory, IntConsumer onChecked) throws IOException {
        try {
            JournalInspection.open(directory).read(new JournalScrub(directory, onChecked));
        } catch (JournalOpenException e) {
            throw new ResyncException(ResyncReason.JOURNAL_DAMAGED, e.getMessage(), e);
        }
    }

    @Override
    public void onRecord(RecordView view) {
        onChecked.accept(view.recordLength());
    }

    @Override
    public void onBatch(RecordView view, long syncedPosition) {
        onChecked.accept(view.recordLength());
    }

    @Override
    public void onDamage(JournalDamage damage) {
        // A segment that was dropped meanwhile is renamed before it is overwritten.
        if (Files.exists(directory.resolve(damage.file()))) {
            throw new ResyncException(
                    ResyncReason.JOURNAL_DAMAGED,
                    "journal is damaged: " + damage.reason() + " file=" + damage.file() + " offset=" + damage.offset());
        }
    }

    @Override
    public void onLost(RecordView view, boolean isIntact) {
        // Only for damage that was ignored above.
    }
}
