package io.epona.tools.inspect;

import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import io.epona.tools.inspect.EffectRows.BranchCompleted;
import io.epona.tools.inspect.EffectRows.BranchPending;
import io.epona.tools.inspect.EffectRows.BranchPrepared;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Tracks which XA branches are in doubt, and how much of the log they occupy. */
final class InDoubtXaBranchTally {
    private final Long2LongHashMap lengthByBranch = new Long2LongHashMap(0);
    private final Map<Long, List<Long>> largeByBranch = new HashMap<>();
    private final Map<String, Long> branchByXid = new HashMap<>();

    void addLarge(BranchPending effect, int recordLength) {
        add(effect.branch(), recordLength);
        largeByBranch.computeIfAbsent(effect.branch(), _ -> new ArrayList<>()).add(effect.transaction());
    }

    void prepare(BranchPrepared effect, int recordLength) {
        add(effect.branch(), recordLength);
        branchByXid.put(effect.xid(), effect.branch());
    }

    void complete(BranchCompleted effect) {
        Long branch = branchByXid.remove(effect.xid());
        if (branch != null) {
            forget(branch);
        }
    }

    /** Counts a record of a branch. */
    void add(long branch, int recordLength) {
        if (branchByXid.containsValue(branch)) {
            // This is the first record of the copy that compaction wrote of the branch.
            branchByXid.values().remove(branch);
            forget(branch);
        }
        lengthByBranch.put(branch, lengthByBranch.get(branch) + recordLength);
    }

    private void forget(long branch) {
        lengthByBranch.remove(branch);
        largeByBranch.remove(branch);
    }

    /** The large transactions that belong to in-doubt branches. */
    List<Long> inDoubtLarge() {
        return branchByXid.values().stream()
                .flatMap(branch -> largeByBranch.getOrDefault(branch, List.of()).stream())
                .toList();
    }

    /** The number of branches that are prepared but not completed. */
    int inDoubtCount() {
        return branchByXid.size();
    }

    /** The bytes that in-doubt branches occupy in the log. */
    long inDoubtLength() {
        long length = 0;
        for (long branch : branchByXid.values()) {
            length += lengthByBranch.get(branch);
        }
        return length;
    }
}
