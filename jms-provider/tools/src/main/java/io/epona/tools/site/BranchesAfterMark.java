package io.epona.tools.site;

import io.epona.broker.effects.BranchCompletedDecoder;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.effects.BranchPreparedDecoder;
import io.epona.broker.storage.effect.StoredXid;
import io.epona.protocol.BranchXid;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Follows the XA branches that were prepared at the mark. They are in doubt at the new site, which publishes their
 * sends itself if they commit there. Not thread-safe.
 */
final class BranchesAfterMark {
    private final long lastNumberAtMark;
    private final Set<BranchXid> inDoubt = new LinkedHashSet<>();
    private final Map<BranchXid, BranchOutcome> outcomes = new LinkedHashMap<>();

    /** The branch that has sent each range of message numbers, by the range's first number. */
    private final TreeMap<Long, Optional<BranchXid>> senders = new TreeMap<>(Map.of(0L, Optional.empty()));

    private Optional<BranchXid> groupSender = Optional.empty();

    BranchesAfterMark(StateAtMark atMark, Set<BranchXid> knownInDoubt) {
        lastNumberAtMark = atMark.state().numbers().last();
        inDoubt.addAll(knownInDoubt);
        atMark.state().branches().all().forEach(branch -> inDoubt.add(branch.xid()));
    }

    void onPrepared(BranchPreparedDecoder effect) {
        // A branch takes a message number when it is prepared, and keeps it in compaction's copies.
        boolean isEarlier = effect.branch() <= lastNumberAtMark;
        effect.producers().forEach(_ -> {});
        BranchXid xid = StoredXid.read(effect).toXid();
        if (isEarlier || isOpen(xid)) {
            inDoubt.add(xid);
            groupSender = Optional.of(xid);
        }
    }

    void onCompleted(BranchCompletedDecoder effect) {
        BranchXid xid = StoredXid.read(effect).toXid();
        if (isOpen(xid)) {
            outcomes.put(xid, effect.outcome());
            groupSender = Optional.of(xid);
        }
    }

    private boolean isOpen(BranchXid xid) {
        return inDoubt.contains(xid) && !outcomes.containsKey(xid);
    }

    /** @param firstSent the lowest number of the record group's sends, or 0 if it has none */
    void onGroupEnded(long firstSent) {
        if (firstSent > senders.lastKey() && !senders.lastEntry().getValue().equals(groupSender)) {
            senders.put(firstSent, groupSender);
        }
        groupSender = Optional.empty();
    }

    Set<BranchXid> inDoubt() {
        return inDoubt;
    }

    /** The outcomes of the branches that are {@link #inDoubt}, unless they are still prepared. */
    Map<BranchXid, BranchOutcome> outcomes() {
        return outcomes;
    }

    /** The branch that is {@link #inDoubt} and has sent a message. */
    Optional<BranchXid> senderOf(long number) {
        return senders.floorEntry(number).getValue();
    }
}
