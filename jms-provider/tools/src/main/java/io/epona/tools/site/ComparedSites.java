package io.epona.tools.site;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteMark;
import io.epona.journal.JournalOpenException;
import io.epona.tools.transfer.JournalExportSource;
import io.epona.tools.transfer.LossOrigin;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** The states of one broker or shard that a loss report compares. Not thread-safe. */
final class ComparedSites implements Closeable {
    private final JournalExportSource atEnd = new JournalExportSource();
    private SiteLog oldSite;
    private SiteLog newSite;
    private StateAtMark oldAtMark;
    private StateAtMark newAtMark;
    private StateAtMark promoted;
    private MarkId mark;
    private BranchFiles branches;
    private Map<Integer, MessageQueue> queuesAtEnd;

    /**
     * Reads the journals, and recovers the states to compare. It blocks, and must be called once before all other
     * methods.
     */
    void read(LossReport.Journals journals, Consumer<String> warnings, long nowMs)
            throws IOException, JournalOpenException {
        oldSite = new SiteLog(journals.oldSite());
        oldSite.survey();
        if (journals.newSite() != null) {
            newSite = new SiteLog(journals.newSite());
            newSite.survey();
            if (newSite.isDamaged()) {
                throw newSite.failure("the new site's journal is damaged, see epona journal verify", "");
            }
        }
        mark = PromotionMark.find(oldSite, newSite, journals.mark(), warnings);
        oldSite.read(atEnd::onRecord);
        if (atEnd.unknownCount() > 0) {
            throw oldSite.failure("journal was written by a newer version", " unknownRecords=" + atEnd.unknownCount());
        }
        atEnd.finish(nowMs);
        queuesAtEnd = atEnd.queuesByNumber();
        if (newSite != null) {
            newAtMark = new StateAtMark(newSite);
            newAtMark.read(mark, Set.of(), atEnd.state());
        }
        oldAtMark = new StateAtMark(oldSite);
        oldAtMark.read(
                mark,
                newSite == null ? Set.of() : newAtMark.changes().branches().inDoubt(),
                atEnd.state());
        List<StateAtMark> logs = newSite == null ? List.of(oldAtMark) : List.of(oldAtMark, newAtMark);
        promoted = logs.stream()
                .filter(StateAtMark::isComplete)
                .findFirst()
                .or(() -> logs.stream().filter(StateAtMark::hasMark).findFirst())
                .orElse(oldAtMark);
        branches = new BranchFiles(atEnd, changes().branches().inDoubt());
    }

    MarkId mark() {
        return mark;
    }

    LossOrigin origin() {
        return new LossOrigin(
                oldSite.state().deploymentId(),
                oldSite.servedEpoch().number(),
                mark.sequence(),
                atEnd.shard().orElse(SiteMark.NO_SHARD));
    }

    /** The old site's shard number; 0 without shards. */
    int shard() {
        return atEnd.shard().orElse(0);
    }

    SiteLog oldSite() {
        return oldSite;
    }

    JournalExportSource atEnd() {
        return atEnd;
    }

    StateAtMark oldAtMark() {
        return oldAtMark;
    }

    /** The state with which the new primary started, from the log that has most of it. */
    StateAtMark promoted() {
        return promoted;
    }

    /** The changes in the old site's log after the mark. */
    ChangesAfterMark changes() {
        return oldAtMark.changes();
    }

    BranchFiles branches() {
        return branches;
    }

    boolean isQueuedAtEnd(int queue, long number) {
        return StateAtMark.holds(queuesAtEnd.get(queue), number) && !branches.isConsumed(queue, number);
    }

    boolean hasNewSite() {
        return newSite != null;
    }

    /** Searches the new site's log for lost messages. That log must be {@linkplain #hasNewSite available}. */
    void searchNewSite(ArrivedMessages arrived, boolean isOtherShard) throws IOException {
        arrived.search(newSite, newAtMark.markPosition(), isOtherShard);
    }

    boolean mayMissArrivals() {
        return hasNewSite() && !newAtMark.hasMark();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(newAtMark, oldAtMark, atEnd, newSite, oldSite);
    }
}
