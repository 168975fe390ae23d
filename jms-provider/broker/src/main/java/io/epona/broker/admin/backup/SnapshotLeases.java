package io.epona.broker.admin.backup;

import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.index.JournalReaderPins;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The snapshots that backups are reading. Each pins the log from the segment that its client has reached, so that
 * compaction follows behind the copy, and expires when the client stops reading. Event loop only.
 */
final class SnapshotLeases {
    static final long LEASE_MS = 60_000;
    static final long HOLD_MS = 2_000;
    static final int LIMIT = 16;

    private static final AsyncLogger LOGGER = AsyncLogger.of(SnapshotLeases.class);

    private final JournalReaderPins pins;
    private final BrokerEventLoop loop;
    private final Map<Long, Lease> byId = new HashMap<>();
    private final Map<Long, BrokerEventLoop.Timer> expiries = new HashMap<>();
    private final Map<Long, Runnable> holds = new HashMap<>();

    record Lease(long id, long start, long end, JournalReaderPins.Pin pin) {}

    SnapshotLeases(JournalReaderPins pins, BrokerEventLoop loop) {
        this.pins = pins;
        this.loop = loop;
    }

    Lease add(long start, long end) throws RequestRejectedException {
        if (byId.size() >= LIMIT) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "too many backups are running, try again later: limit=" + LIMIT);
        }
        // Random, so that a request that is resent after a restart or failover matches no snapshot there.
        Lease lease = new Lease(ThreadLocalRandom.current().nextLong(), start, end, pins.newPin());
        lease.pin().keep();
        byId.put(lease.id(), lease);
        renew(lease, start);
        return lease;
    }

    /** Notes a hold of the broker's output, and ends it with the lease or after {@link #HOLD_MS} at the latest. */
    void hold(Lease lease, Runnable release) {
        holds.put(lease.id(), release);
        loop.schedule(HOLD_MS, () -> endHold(lease.id()));
    }

    /** Returns whether the hold had lasted until now. */
    boolean endHold(long id) {
        Runnable release = holds.remove(id);
        if (release != null) {
            release.run();
        }
        return release != null;
    }

    boolean has(long id) {
        return byId.containsKey(id);
    }

    Lease require(long id) throws RequestRejectedException {
        if (!has(id)) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    "snapshot is gone: the broker has restarted or failed over, or the snapshot was not read for "
                            + LEASE_MS + " ms");
        }
        return byId.get(id);
    }

    /** Extends the lease, and releases the log before a position. */
    void renew(Lease lease, long position) {
        lease.pin().renew(position);
        BrokerEventLoop.Timer former = expiries.put(lease.id(), loop.schedule(LEASE_MS, () -> expire(lease)));
        if (former != null) {
            former.cancel();
        }
    }

    private void expire(Lease lease) {
        LOGGER.warn("backup was abandoned by its client, compaction continues: idleMs={}", LEASE_MS);
        remove(lease.id());
    }

    /** Returns whether there was such a lease. */
    boolean remove(long id) {
        endHold(id);
        Lease lease = byId.remove(id);
        if (lease != null) {
            expiries.remove(id).cancel();
            lease.pin().release();
        }
        return lease != null;
    }
}
