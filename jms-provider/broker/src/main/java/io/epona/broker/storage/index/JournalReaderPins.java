package io.epona.broker.storage.index;

import io.epona.broker.runtime.BrokerEventLoop;
import java.util.ArrayList;
import java.util.List;

/**
 * The positions from which readers still need the log. A pin is a lease: one that is not renewed within two sweeps is
 * released, so a reader whose client has gone needs no cleanup. Event loop only.
 */
public final class JournalReaderPins {
    private static final long SWEEP_MS = 10_000;

    private final IndexedJournal journal;
    private final BrokerEventLoop loop;
    private final List<Pin> held = new ArrayList<>();
    private boolean isSweepScheduled;

    JournalReaderPins(IndexedJournal journal, BrokerEventLoop loop) {
        this.journal = journal;
        this.loop = loop;
    }

    /** One reader's hold on the log, and the only way to scan it. Retains nothing until it is first used. */
    public final class Pin {
        private long position = Long.MAX_VALUE;
        private boolean isRenewed;
        private boolean isLeased = true;

        /**
         * Pins a range of the log and starts a scan of it.
         *
         * @param query the records to find, though the scan may return others too; null for all
         */
        public IndexedJournalScan walk(long start, long limit, MessageIndexQuery query) {
            renew(Math.min(position, start));
            return journal.walk(start, limit, query);
        }

        /** Renews the lease and pins the log from this position on. */
        public void renew(long newPosition) {
            if (position == Long.MAX_VALUE) {
                held.add(this);
                scheduleSweep();
            }
            position = newPosition;
            isRenewed = true;
        }

        /** Keeps the pin until {@link #release}, for a reader that the broker itself drives. */
        public void keep() {
            isLeased = false;
        }

        /** Whether the pin expires unless it is renewed. */
        public boolean isLeased() {
            return isLeased;
        }

        public void release() {
            if (position != Long.MAX_VALUE) {
                position = Long.MAX_VALUE;
                held.remove(this);
            }
        }
    }

    public Pin newPin() {
        return new Pin();
    }

    /** The lowest pinned position, {@link Long#MAX_VALUE} if there is none. */
    public long oldest() {
        long oldest = Long.MAX_VALUE;
        for (int i = 0; i < held.size(); i++) {
            // A reader whose position was dropped despite the pin will fail, so its pin is ignored.
            long position = held.get(i).position;
            oldest = position < journal.journal().oldestPosition() ? oldest : Math.min(oldest, position);
        }
        return oldest;
    }

    private void scheduleSweep() {
        if (!isSweepScheduled) {
            isSweepScheduled = true;
            loop.schedule(SWEEP_MS, this::sweep);
        }
    }

    private void sweep() {
        isSweepScheduled = false;
        for (Pin pin : List.copyOf(held)) {
            if (pin.isLeased && !pin.isRenewed) {
                pin.release();
            }
            pin.isRenewed = false;
        }
        if (!held.isEmpty()) {
            scheduleSweep();
        }
        loop.requestCycle();
    }
}
