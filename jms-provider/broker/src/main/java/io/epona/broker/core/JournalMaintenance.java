package io.epona.broker.core;

import io.epona.broker.index.IndexedLog;
import io.epona.broker.recovery.Checkpointer;
import io.epona.broker.recovery.LogCompactor;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.CoreSettings;

/** Indexes, compacts and checkpoints the journal, a bounded amount in each duty cycle. Event loop only. */
final class JournalMaintenance {
    private static final int UPKEEP_PAUSE_MS = 1;

    private final CoreSettings settings;
    private final BrokerEventLoop loop;
    private final IndexedLog log;
    private final LogCompactor compactor;
    private final Checkpointer checkpoints;
    private final RestartGracePeriod gracePeriod;
    private boolean isUpkeepScheduled;

    JournalMaintenance(
            CoreSettings settings,
            BrokerEventLoop loop,
            IndexedLog log,
            LogCompactor compactor,
            Checkpointer checkpoints,
            RestartGracePeriod gracePeriod) {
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
