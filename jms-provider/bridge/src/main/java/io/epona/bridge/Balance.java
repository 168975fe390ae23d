package io.epona.bridge;

import io.epona.bridge.flow.Backlog;
import io.epona.bridge.flow.FlowEnds;
import java.util.Optional;

/**
 * The result of migrating the messages of one queue.
 *
 * @param atStart the source's messages before any was moved; empty if they were not counted
 * @param left those that it has now; empty if it did not tell
 * @param hasFailedAtMessage whether the migration may itself have made the source dead-letter or drop a message
 */
public record Balance(
        FlowEnds ends,
        Optional<Backlog> atStart,
        long moved,
        long parked,
        Optional<Backlog> left,
        boolean hasFailedAtMessage) {
    /** The messages at the start, and those that have turned up since. */
    public long found() {
        return Math.max(atStart.map(Backlog::total).orElse(0L), accountedFor());
    }

    /** The messages that the source no longer has, and that the migration is not known to have moved or parked. */
    public long gone() {
        return left.filter(backlog -> !backlog.isTruncated()).isPresent() ? found() - accountedFor() : 0;
    }

    private long accountedFor() {
        return moved + parked + left.map(Backlog::total).orElse(0L);
    }

    /** Whether nothing was parked, nothing is left, and the migration is not to blame for what is gone. */
    public boolean isComplete() {
        return parked == 0
                && left.filter(backlog -> backlog.total() == 0).isPresent()
                && !(hasFailedAtMessage && gone() > 0);
    }
}
