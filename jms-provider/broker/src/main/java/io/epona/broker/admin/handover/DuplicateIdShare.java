package io.epona.broker.admin.handover;

import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Selects the ids of a source that a target adds to its window. Each may displace one of the target's own or of another
 * source, so all get an equal share.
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

    /**
     * Selects the source's latest ids that fit its share of the target's window, or of the free room if that is more.
     *
     * @param ids oldest first, like the result
     */
    List<UUID> ofFirstCopy(List<UUID> ids) {
        return latest(ids, Math.max(room / sourceCount, share()));
    }

    /**
     * Selects the ids that the target still lacks at the second copy, when it is already taking sends. They are new on
     * the source, or the first copy left them out. The target may know any id from a resend. Ids before the oldest one
     * that it knows may have been displaced, so they are added only if there is free room.
     *
     * <p>If the target knows no id, either the source had none at the first copy, or newer ids have displaced them all.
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
