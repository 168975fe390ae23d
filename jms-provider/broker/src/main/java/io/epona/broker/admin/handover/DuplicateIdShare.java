package io.epona.broker.admin.handover;

import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Selects the ids of a source that a target adds to its window. Each may displace one of the target's own or of another source, so all
 * get an equal share.
 *
 * @param window the capacity of the target's window
 * @param room how many more ids it takes without displacing any
 * @param sourceCount how many shards give up slots
 * @param hasOwnIds whether the target had slots before the move
 */
record DuplicateIdShare(int window, int room, int sourceCount, boolean hasOwnIds) {
    /** Limits what a second copy displaces if it has no id in common with the target. */
    private static final int UNMATCHED_DIVISOR = 16;

    private int share() {
        return Math.max(1, window / (sourceCount + (hasOwnIds ? 1 : 0)));
    }

    /** @param ids oldest first, like the result */
    List<UUID> ofFirstCopy(List<UUID> ids) {
        return latest(ids, Math.max(room / sourceCount, share()));
    }

    /**
     * Selects the ids that the source has got since the first copy, or that this has left out, while the target is taking sends. The
     * target may know any of them from a resend. Those before the oldest that it knows may have been displaced, and only fill its room.
     *
     * <p>If it knows none, the source had none at the first copy, or the target's window has since been replaced.
     */
    List<UUID> ofSecondCopy(List<UUID> ids, Predicate<UUID> isKnown) {
        List<UUID> fromOldestKnown =
                latest(ids, share()).stream().dropWhile(isKnown.negate()).toList();
        int count = fromOldestKnown.isEmpty()
                ? Math.max(1, share() / UNMATCHED_DIVISOR)
                : (int) fromOldestKnown.stream().filter(isKnown.negate()).count();
        return latest(ids.stream().filter(isKnown.negate()).toList(), Math.max(room, count));
    }

    private static List<UUID> latest(List<UUID> ids, int count) {
        return ids.subList(Math.max(0, ids.size() - count), ids.size());
    }
}
