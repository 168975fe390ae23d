package io.epona.broker.core;

import io.epona.broker.history.retention.DestinationRetention;
import io.epona.broker.recovery.compaction.BacklogSorter;
import io.epona.broker.recovery.compaction.Checkpointer;
import io.epona.broker.recovery.compaction.JournalCompactor;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.reserve.DiskReserve;

/** Indexes, compacts and checkpoints the journal, a bounded amount in each duty cycle. Event loop only. */
final class JournalMaintenance {
    private static final int UPKEEP_PAUSE_MS = 1;

    /** How often to look for disk space while something waits for it. A dropped segment is soon free. */
    private static final int SPACE_POLL_MS = 20;

    private final CoreSettings settings;
    private final BrokerEventLoop loop;
    private final IndexedJournal journal;
    private final DestinationRetention retention;
    private final JournalCompactor compactor;
    private final BacklogSorter sorter;
    private final Checkpointer checkpoints;
    private final ClientResumeGracePeriod gracePeriod;
    private final DiskReserve reserve;
    private boolean isUpkeepScheduled;
    private boolean isPollScheduled;

    JournalMaintenance(
            CoreSettings settings,
            BrokerEventLoop loop,
            IndexedJournal journal,
            DestinationRetention retention,
            JournalCompactor compactor,
            BacklogSorter sorter,
            Checkpointer checkpoints,
            ClientResumeGracePeriod gracePeriod,
            DiskReserve reserve) {
        this.reserve = reserve;
        this.settings = settings;
        this.loop = loop;
        this.journal = journal;
        this.retention = retention;
        this.compactor = compactor;
        this.sorter = sorter;
        this.checkpoints = checkpoints;
        this.gracePeriod = gracePeriod;
    }

    JournalCompactor compactor() {
        return compactor;
    }

    BacklogSorter sorter() {
        return sorter;
    }

    void step() {
        if (!settings.isDurable()) {
            return;
        }
        // The reserve may depend on segments that a crash has brought back. Their state is in the later log already.
        if (!gracePeriod.isActive() || reserve.isDiskFull() && compactor.isOldestDropped()) {
            maintain();
        } else {
            compactor.reserveRoomForState();
        }
        reserve.expireAdmission();
        reserve.resume(loop.nanoTime());
        if ((reserve.hasPaused() || compactor.isWaiting() || checkpoints.isWaiting()) && !isPollScheduled) {
            isPollScheduled = true;
            loop.schedule(SPACE_POLL_MS, () -> isPollScheduled = false);
        }
    }

    private void maintain() {
        journal.endCycle();
        boolean isRetentionDue = retention.step();
        boolean isReclaimDue = compactor.step();
        boolean isSortDue = !gracePeriod.isActive() && sorter.step();
        boolean isCheckpointDue = !gracePeriod.isActive() && checkpoints.step();
        if ((isRetentionDue || isReclaimDue || isSortDue || isCheckpointDue) && !isUpkeepScheduled) {
            isUpkeepScheduled = true;
            loop.schedule(UPKEEP_PAUSE_MS, () -> isUpkeepScheduled = false);
        }
    }
}
