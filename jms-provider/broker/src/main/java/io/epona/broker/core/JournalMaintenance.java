package io.epona.broker.core;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.recovery.Checkpoints;
import io.epona.broker.recovery.Reclaim;

/** Indexes, compacts and checkpoints the journal, a bounded amount in each duty cycle. Event loop only. */
final class JournalMaintenance {
    private static final int UPKEEP_PAUSE_MS = 1;

    private final CoreSettings settings;
    private final BrokerLoop loop;
    private final IndexedLog log;
    private final Reclaim reclaim;
    private final Checkpoints checkpoints;
    private final FormerHolders formerHolders;
    private boolean isUpkeepScheduled;

    JournalMaintenance(
            CoreSettings settings,
            BrokerLoop loop,
            IndexedLog log,
            Reclaim reclaim,
            Checkpoints checkpoints,
            FormerHolders formerHolders) {
        this.settings = settings;
        this.loop = loop;
        this.log = log;
        this.reclaim = reclaim;
        this.checkpoints = checkpoints;
        this.formerHolders = formerHolders;
    }

    void step() {
        if (!settings.isDurable() || formerHolders.areAwaited()) {
            return;
        }
        log.endCycle();
        boolean isReclaimDue = reclaim.step();
        boolean isCheckpointDue = checkpoints.step();
        if ((isReclaimDue || isCheckpointDue) && !isUpkeepScheduled) {
            isUpkeepScheduled = true;
            loop.schedule(UPKEEP_PAUSE_MS, () -> isUpkeepScheduled = false);
        }
    }
}
