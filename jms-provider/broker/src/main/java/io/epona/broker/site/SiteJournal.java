package io.epona.broker.site;

import io.epona.broker.storage.site.CutState;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.Journal;
import io.epona.logging.AsyncLogger;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Writes a site's state, and knows which state and which mark a crash or failover cannot undo. Confined to the
 * journal's owner.
 */
final class SiteJournal {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SiteJournal.class);

    /**
     * The disk counts as filling up below this many free segments. Compaction gives up other history at the same point.
     */
    private static final int FREE_SEGMENTS = 3;

    private static final Runnable WAKE_UP = () -> {};

    private final Journal journal;
    private final SiteStore store;
    private final Queue<Flushed> pending = new ArrayDeque<>();
    private Flushed durable;

    private record Flushed(SiteState state, SiteMark mark, MarkId storedMark, CutState cutState, long end) {}

    /**
     * Treats the store's present state as durable. It must be called after recovery, which syncs all that it has read.
     */
    SiteJournal(Journal journal, SiteStore store) {
        this.journal = journal;
        this.store = store;
        durable = new Flushed(store.state(), store.lastMark(), store.storedMark(), store.cutState(), 0);
    }

    /** The records before this position survive a power loss, and a failover. */
    long durablePosition() {
        return journal.isReplicated() ? journal.durablePosition() : journal.syncedPosition();
    }

    /** Appends the next state, and requests an fsync. */
    void write(SiteState next) {
        if (next.role() != store.state().role()) {
            LOGGER.info(
                    "site role changes: from={} to={} epoch={} mark={}",
                    store.state().role().label(),
                    next.role().label(),
                    next.epoch().number(),
                    store.lastMark().sequence());
        }
        store.append(next, journal);
        sync();
    }

    void write(CutState next) {
        store.append(next, journal);
        sync();
    }

    /** Requests an fsync of all that was appended. */
    void sync() {
        pending.add(new Flushed(
                store.state(), store.lastMark(), store.storedMark(), store.cutState(), journal.appendPosition()));
        journal.flush(DurabilityLevel.FSYNC);
    }

    /** Parks after a fetch has failed while no core runs. The owner ticks the agent after every task. */
    void tickAfterRead() {
        journal.reads().park(WAKE_UP);
    }

    /** Notes the fsyncs that have completed. */
    void poll() {
        while (!pending.isEmpty() && pending.peek().end() <= durablePosition()) {
            durable = pending.remove();
        }
    }

    boolean isSettled() {
        return pending.isEmpty();
    }

    SiteState durableState() {
        return durable.state();
    }

    /** The last mark that a completed {@link #sync} covers. */
    SiteMark durableMark() {
        return durable.mark();
    }

    MarkId durableStoredMark() {
        return durable.storedMark();
    }

    CutState durableCutState() {
        return durable.cutState();
    }

    /**
     * Whether the disk is so full that log which is kept only for the standby or for history should be dropped. Queries
     * the file system.
     */
    boolean isFillingUp() {
        long wanted = (long) FREE_SEGMENTS * journal.segmentLength();
        // The first figure counts dropped segments as removed. In a cluster, both are those of the fullest node.
        return journal.roomUntilFull() < wanted - journal.segmentLength() && !journal.hasRoomFor(wanted);
    }
}
