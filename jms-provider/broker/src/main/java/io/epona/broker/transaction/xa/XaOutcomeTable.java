package io.epona.broker.transaction.xa;

import io.epona.broker.effects.BranchOutcome;
import io.epona.protocol.BranchXid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The outcomes of completed XA branches, for transaction managers that retry after a lost response. Ordinary outcomes
 * are kept for a retention time and up to a limit, beyond which the oldest are evicted. Heuristic outcomes, which an
 * operator decided, are kept until they are explicitly forgotten. The commit of a cross-shard transaction is
 * <em>pinned</em> on its coordinator until all its shards have committed: to them, an unknown outcome means a rollback.
 */
public final class XaOutcomeTable {
    /** The approximate size of an outcome record. */
    private static final int RECORD_LENGTH = 128;

    private static final long NOWHERE = Long.MAX_VALUE;

    /** In completion order. */
    private final Map<BranchXid, XaOutcomeEntry> ordinary = new LinkedHashMap<>();

    private final Map<BranchXid, XaOutcomeEntry> heuristic = new LinkedHashMap<>();
    private final Map<BranchXid, XaOutcomeEntry> pinned = new LinkedHashMap<>();
    /** The journaled outcomes, in position order. */
    private final Set<XaOutcomeEntry> recorded = new LinkedHashSet<>();

    private final int limit;
    private final long retentionMs;
    private boolean isRecovered;

    /**
     * @param limit the maximum number of ordinary outcomes
     * @param retentionMs how long ordinary outcomes are kept
     */
    XaOutcomeTable(int limit, long retentionMs) {
        this.limit = limit;
        this.retentionMs = retentionMs;
    }

    /** The outcome of one branch. */
    public static final class XaOutcomeEntry {
        private final BranchXid xid;
        private final BranchOutcome outcome;
        private final boolean isReadOnly;
        private final long completedMs;
        private int shards;
        private long position;
        /** The branch's first part, kept only if the outcome is not journaled. */
        private XaBranch.XaBranchPart firstPart;
        /** The text of the branch's {@link XaBranchAccess}, kept only with a heuristic outcome. */
        private String access = "";

        private XaOutcomeEntry(
                BranchXid xid, BranchOutcome outcome, boolean isReadOnly, long completedMs, long position) {
            this.xid = xid;
            this.outcome = outcome;
            this.isReadOnly = isReadOnly;
            this.completedMs = completedMs;
            this.position = position;
        }

        public BranchXid xid() {
            return xid;
        }

        public BranchOutcome outcome() {
            return outcome;
        }

        /** Whether the branch had done no work when it was prepared. */
        boolean isReadOnly() {
            return isReadOnly;
        }

        public long completedMs() {
            return completedMs;
        }

        /** The set of shards for which the outcome is pinned; 0 if it is not. */
        public int shards() {
            return shards;
        }

        /** Whether the outcome must be kept until other shards have confirmed it. */
        boolean isPinned() {
            return shards != 0;
        }

        /** Whether this is the unjournaled outcome of the branch that began early with this part. */
        boolean isVolatileOf(XaBranch.XaBranchPart part) {
            return part.equals(firstPart);
        }

        String access() {
            return access;
        }

        boolean isCommitted() {
            return outcome == BranchOutcome.COMMITTED || outcome == BranchOutcome.HEURISTICALLY_COMMITTED;
        }

        boolean isHeuristic() {
            return outcome == BranchOutcome.HEURISTICALLY_COMMITTED
                    || outcome == BranchOutcome.HEURISTICALLY_ROLLED_BACK;
        }
    }

    /** The outcome of a branch, null if it is not known. */
    public XaOutcomeEntry find(BranchXid xid) {
        XaOutcomeEntry entry = ordinary.get(xid);
        return entry == null ? heuristic.getOrDefault(xid, pinned.get(xid)) : entry;
    }

    /**
     * Adds an outcome that is journaled at a position.
     *
     * @param shards see {@link XaOutcomeEntry#shards}
     */
    public void put(BranchXid xid, BranchOutcome outcome, long completedMs, int shards, long position) {
        put(xid, outcome, completedMs, shards, position, "");
    }

    /** @param access the text of the {@link XaBranchAccess} of a branch that an operator has decided */
    public void put(BranchXid xid, BranchOutcome outcome, long completedMs, int shards, long position, String access) {
        XaOutcomeEntry entry = new XaOutcomeEntry(xid, outcome, false, completedMs, position);
        entry.access = access;
        entry.shards = shards;
        put(entry);
    }

    /**
     * Adds an outcome that is not journaled, and is lost on restart. It is for branches that have changed nothing: one
     * without work, or an unprepared one that its transaction manager rolled back.
     */
    void putVolatile(XaBranch branch, BranchOutcome outcome, boolean isReadOnly, long nowMs) {
        // A rollback by the broker is journaled already.
        if (find(branch.xid()) == null) {
            XaOutcomeEntry entry = new XaOutcomeEntry(branch.xid(), outcome, isReadOnly, nowMs, NOWHERE);
            entry.firstPart = branch.firstPart();
            put(entry);
        }
    }

    private void put(XaOutcomeEntry entry) {
        remove(entry.xid);
        (entry.isHeuristic() ? heuristic : entry.isPinned() ? pinned : ordinary).put(entry.xid, entry);
        if (entry.position != NOWHERE) {
            recorded.add(entry);
        }
        expire(entry.completedMs);
    }

    private void expire(long nowMs) {
        // Recovery allows twice the limit. Otherwise: 1. Compaction copies an old outcome to the end of the journal,
        // after newer ones. 2. Recovery reads it last, so it looks newest until all are sorted. 3. A newer outcome is
        // evicted in its place.
        int room = isRecovered ? limit : 2 * limit;
        for (Iterator<XaOutcomeEntry> each = ordinary.values().iterator(); each.hasNext(); ) {
            XaOutcomeEntry oldest = each.next();
            if (ordinary.size() <= room && oldest.completedMs > nowMs - retentionMs) {
                return;
            }
            each.remove();
            recorded.remove(oldest);
        }
    }

    /** Ends recovery: sorts the outcomes by age, and drops those beyond the retention time or the limit. */
    public void finishRecovery(long nowMs) {
        List<XaOutcomeEntry> inOrder = new ArrayList<>(ordinary.values());
        inOrder.sort(Comparator.comparingLong(XaOutcomeEntry::completedMs));
        ordinary.clear();
        inOrder.forEach(entry -> ordinary.put(entry.xid, entry));
        isRecovered = true;
        expire(nowMs);
    }

    public void remove(BranchXid xid) {
        XaOutcomeEntry entry = ordinary.remove(xid);
        if (entry == null) {
            entry = heuristic.containsKey(xid) ? heuristic.remove(xid) : pinned.remove(xid);
        }
        recorded.remove(entry);
    }

    /** The journaled outcomes, in position order. */
    public Set<XaOutcomeEntry> recorded() {
        return Collections.unmodifiableSet(recorded);
    }

    /** The approximate size of the journaled outcomes. */
    long recordedLength() {
        return (long) recorded.size() * RECORD_LENGTH;
    }

    /** The first outcome whose latest record lies before a position, or null. */
    XaOutcomeEntry firstBefore(long position, long nowMs) {
        expire(nowMs);
        XaOutcomeEntry first = recorded.isEmpty() ? null : recorded.iterator().next();
        return first == null || first.position >= position ? null : first;
    }

    /** Called when an outcome has been rewritten at the end of the journal. */
    void onRewritten(XaOutcomeEntry entry, long position) {
        recorded.remove(entry);
        entry.position = position;
        recorded.add(entry);
    }

    /** The outcomes that an operator decided, by branch. */
    public Map<BranchXid, XaOutcomeEntry> heuristic() {
        return Collections.unmodifiableMap(heuristic);
    }

    /** The pinned outcomes. */
    public Collection<XaOutcomeEntry> pinned() {
        return Collections.unmodifiableCollection(pinned.values());
    }
}
