package io.epona.broker.site;

import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalEffectSink;
import io.epona.broker.storage.site.CutState;
import io.epona.broker.storage.site.MarkIndex;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import java.util.Optional;

/**
 * On the standby: drops the segments that the primary has dropped, and whose live records it has therefore copied and
 * shipped. A drop waits for the history to pass, unless the disk is filling up. Confined to the journal's owner.
 */
final class StandbyRetention {
    private final Journal journal;
    private final SiteJournal siteJournal;
    private final SiteStore store;
    private final long historyMs;

    /**
     * The sequence of the last indexed mark whose dropped segments this standby has dropped too. A mark that reports a
     * drop is always indexed.
     */
    private long followedSequence;

    private boolean isAwaitingRead;

    StandbyRetention(Journal journal, SiteJournal siteJournal, SiteStore store, long historyMs) {
        this.journal = journal;
        this.siteJournal = siteJournal;
        this.store = store;
        this.historyMs = historyMs;
    }

    /**
     * Drops the segments that the primary has dropped, once the history period has passed. It does not wait if the disk
     * is filling up or new records lack room. Called at a mark.
     */
    void dropUnneeded(boolean lacksRoom) {
        isAwaitingRead = false;
        MarkIndex index = store.marks();
        for (Optional<MarkIndex.Entry> next = index.after(followedSequence);
                next.isPresent();
                next = index.after(followedSequence)) {
            SiteMark mark = next.get().mark();
            long position = index.floor(mark.droppedSequence()).position();
            if (journal.oldestEndPosition() > journal.oldestPosition() && position >= journal.oldestEndPosition()) {
                if (historyMs > 0
                        && !lacksRoom
                        && store.lastMark().timeMs() - mark.timeMs() < historyMs
                        && !siteJournal.isFillingUp()) {
                    return;
                }
                if (position > store.spool().startPosition()) {
                    return;
                }
                isAwaitingRead = !journal.fetchForDrop(position);
                if (isAwaitingRead) {
                    siteJournal.tickAfterRead();
                    return;
                }
                drop(position, mark);
            }
            followedSequence = mark.sequence();
        }
    }

    /** Repeats a drop that has waited for a read, since an idle primary sends no further mark. */
    void resume(boolean lacksRoom) {
        if (isAwaitingRead && store.role() == SiteRole.STANDBY) {
            dropUnneeded(lacksRoom);
        }
    }

    private void drop(long position, SiteMark since) {
        ExpectedJournalStart.write(new JournalEffectSink(journal), position);
        // The state's only record may lie in a dropped segment.
        store.append(store.state().restorableFrom(since.sequence()), journal);
        if (!store.cutState().equals(CutState.NONE)) {
            store.append(store.cutState(), journal);
        }
        journal.dropBefore(position);
        store.forgetBefore(journal.oldestPosition());
        siteJournal.sync();
    }
}
