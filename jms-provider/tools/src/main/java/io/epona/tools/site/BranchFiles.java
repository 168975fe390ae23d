package io.epona.tools.site;

import io.epona.broker.transaction.xa.XaBranch;
import io.epona.protocol.BranchXid;
import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import io.epona.tools.transfer.JournalExportSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Names the files of the messages that depend on the outcome of an XA branch, which only its transaction manager knows.
 * Not thread-safe.
 */
final class BranchFiles {
    static final String PREFIX = "branch-";

    private final Set<BranchXid> undecided = new HashSet<>();

    /**
     * The prepared branch that has consumed each message, by queue and message number. It is kept on the heap, like the
     * broker's own locks.
     */
    private final Map<Integer, Long2ObjectHashMap<BranchXid>> consumers = new HashMap<>();

    private final Map<BranchXid, Integer> numbers = new HashMap<>();
    private final Map<BranchXid, Set<String>> files = new LinkedHashMap<>();

    BranchFiles(JournalExportSource atEnd, Set<BranchXid> preparedAtMark) {
        for (XaBranch branch : atEnd.state().branches().all()) {
            // A promoted shard rolls back a branch that another shard had not prepared by the mark.
            if (!branch.isCommitting() && (atEnd.shard().isPresent() || !preparedAtMark.contains(branch.xid()))) {
                undecided.add(branch.xid());
            }
            if (branch.isCommitting() || isUndecided(branch.xid())) {
                branch.work().consumed().forEach((queue, messages) -> {
                    Long2ObjectHashMap<BranchXid> byNumber =
                            consumers.computeIfAbsent(queue.number(), _ -> new Long2ObjectHashMap<>());
                    messages.durableNumbers().forEachOrderedLong(number -> byNumber.put(number, branch.xid()));
                });
            }
        }
    }

    /** Whether a branch is still prepared at the old site, and the new site may lack it. */
    boolean isUndecided(BranchXid xid) {
        return undecided.contains(xid);
    }

    /** The {@linkplain #isUndecided undecided} branch that has consumed a message. */
    Optional<BranchXid> consumerOf(int queue, long number) {
        return lockOf(queue, number).filter(this::isUndecided);
    }

    /** Whether a message is only still queued because the commit of its consumer is unfinished. */
    boolean isConsumed(int queue, long number) {
        return lockOf(queue, number).filter(xid -> !isUndecided(xid)).isPresent();
    }

    private Optional<BranchXid> lockOf(int queue, long number) {
        return Optional.ofNullable(consumers.get(queue)).map(byNumber -> byNumber.get(number));
    }

    String sends(BranchXid xid) {
        return add(xid, "");
    }

    String lostInput(BranchXid xid) {
        return add(xid, "-input");
    }

    String redeliveredInput(BranchXid xid) {
        return add(xid, "-redelivered");
    }

    private String add(BranchXid xid, String suffix) {
        String file = PREFIX + numbers.computeIfAbsent(xid, _ -> numbers.size() + 1) + suffix + ".jsonl";
        files.computeIfAbsent(xid, _ -> new TreeSet<>()).add(file);
        return file;
    }

    /** The files that have been named so far. */
    Map<BranchXid, List<String>> files() {
        Map<BranchXid, List<String>> copy = new LinkedHashMap<>();
        files.forEach((xid, names) -> copy.put(xid, List.copyOf(names)));
        return copy;
    }
}
