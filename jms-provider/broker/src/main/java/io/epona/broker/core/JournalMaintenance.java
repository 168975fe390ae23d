package io.epona.broker.core;

import io.epona.broker.index.IndexedJournal;
import io.epona.broker.recovery.BrokerStateCheckpointer;
import io.epona.broker.recovery.JournalCompactor;
import io.epona.broker.runtime.BrokerCoreSettings;
import io.epona.broker.runtime.BrokerEventLoop;

/** Indexes, compacts and checkpoints the journal, a bounded amount in each duty cycle. Event loop only. */
final class JournalMaintenance {
    private static final int UPKEEP_PAUSE_MS = 1;

    private final BrokerCoreSettings settings;
    private final BrokerEventLoop loop;
    private final IndexedJournal log;
    private final JournalCompactor compactor;
    private final BrokerStateCheckpointer checkpoints;
    private final ClientResumeGracePeriod gracePeriod;
    private boolean isUpkeepScheduled;

    JournalMaintenance(
            BrokerCoreSettings settings,
            BrokerEventLoop loop,
            IndexedJournal log,
            JournalCompactor compactor,
            BrokerStateCheckpointer checkpoints,
            ClientResumeGracePeriod gracePeriod) {
        this.settings = settings;
        this.loop = loop;
        this.log = log;
        this.compactor = compactor;
        this.checkpoints = checkpoints;
        this.gracePeriod = gracePeriod;
    }

    void step() {
        if (!settings.isDurable() || gracePeriod.isActive()) {
            return;
        }
        log.endCycle();
        boolean isReclaimDue = compactor.step();
        boolean isCheckpointDue = checkpoints.step();
        if ((isReclaimDue || isCheckpointDue) && !isUpkeepScheduled) {
            isUpkeepScheduled = true;
            loop.schedule(UPKEEP_PAUSE_MS, () -> isUpkeepScheduled = false);
        }
    }
}
