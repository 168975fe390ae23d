package io.epona.tools.site;

import io.epona.tools.inspect.PagedMessageIndex;
import io.epona.tools.site.HandoversAfterMark.Stored;
import io.epona.tools.site.HandoversAfterMark.Taken;
import io.epona.tools.site.HandoversAfterMark.TransferId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Follows the messages of one shard through the handovers after the mark, by their index in each transfer. Not
 * thread-safe.
 */
final class MovedMessages {
    private final ComparedSites own;
    private final Map<Integer, ComparedSites> shards = new HashMap<>();
    private final Set<Integer> untraced = new TreeSet<>();

    /** A message in one queue of one shard. */
    record Location(ComparedSites shard, int queue, long number) {
        boolean isPromoted() {
            return shard.promoted().hasMark() && shard.promoted().contains(queue, number);
        }

        boolean isQueuedAtEnd() {
            return shard.isQueuedAtEnd(queue, number);
        }
    }

    MovedMessages(ComparedSites own, List<ComparedSites> others) throws IOException {
        this.own = own;
        shards.put(own.shard(), own);
        for (ComparedSites other : others) {
            if (own.atEnd().shard().isEmpty() || other.atEnd().shard().isEmpty() || mapId(other) != mapId(own)) {
                throw other.oldSite().failure("this is not a shard of the same deployment", "");
            } else if (shards.put(other.shard(), other) != null) {
                throw other.oldSite().failure("a shard is given twice", " shard=" + other.shard());
            }
        }
    }

    private static long mapId(ComparedSites shard) {
        return shard.atEnd().state().shards().map().id();
    }

    /** Where a message was at the mark, or was sent to since, as far as it can be traced. */
    Location origin(int queue, long number) {
        Location location = new Location(own, queue, number);
        for (Optional<Location> earlier = previous(location); earlier.isPresent(); earlier = previous(location)) {
            location = earlier.get();
        }
        return location;
    }

    private Optional<Location> previous(Location location) {
        Stored stored = location.shard()
                .changes()
                .handovers()
                .storedWith(location.number())
                .orElse(null);
        if (stored == null) {
            return Optional.empty();
        }
        ComparedSites source = shards.get(stored.id().source());
        Optional<Location> found = isTraceable(source) && isTraceable(location.shard())
                ? source.changes()
                        .handovers()
                        .taken(stored.id())
                        .filter(taken -> isAligned(taken, stored))
                        .map(taken -> new Location(
                                source, taken.queue(), taken.numbers()[(int) (location.number() - stored.first())]))
                : Optional.empty();
        if (found.isEmpty()) {
            untraced.add(stored.id().source());
        }
        return found;
    }

    /**
     * Whether this shard has the only copy at the end. A source keeps its own until it learns that the target has
     * stored the transfer.
     */
    boolean isQueuedHere(int queue, long number) {
        Location location = new Location(own, queue, number);
        return location.isQueuedAtEnd() && next(location).equals(Optional.of(location));
    }

    /** Whether a message has left its queue on the last shard that had it. */
    boolean isConsumed(int queue, long number) {
        Location location = new Location(own, queue, number);
        Optional<Location> later = next(location);
        while (later.isPresent() && !later.get().equals(location)) {
            location = later.get();
            later = next(location);
        }
        return later.isPresent() && !location.isQueuedAtEnd();
    }

    /**
     * Follows a message through one handover. Returns the same location if none is found, and empty if the target
     * already had the message at the mark, so that the target's report covers it.
     */
    private Optional<Location> next(Location location) {
        Taken taken = location.shard()
                .changes()
                .handovers()
                .takenWith(location.queue(), location.number())
                .orElse(null);
        if (taken == null) {
            return Optional.of(location);
        }
        ComparedSites target = shards.get(taken.target());
        if (isTraceable(target) && isTraceable(location.shard())) {
            TransferId id = new TransferId(location.shard().shard(), taken.mapVersion(), taken.number());
            Stored stored = target.changes().handovers().stored(id).orElse(null);
            if (taken.isOpenAtMark() && target.changes().handovers().wasStoredAtMark(id)) {
                return Optional.empty();
            } else if (stored == null && !location.shard().changes().handovers().isRemoved(taken)) {
                return Optional.of(location);
            } else if (stored != null && isAligned(taken, stored)) {
                return Optional.of(
                        new Location(target, stored.queue(), stored.first() + taken.indexOf(location.number())));
            }
        }
        untraced.add(taken.target());
        return Optional.of(location);
    }

    private static boolean isTraceable(ComparedSites shard) {
        return shard != null
                && shard.oldAtMark().isComplete()
                && !shard.oldSite().isDamaged();
    }

    /**
     * Whether both shards saw the same number of messages in a transfer, so that they can be matched by index. A
     * restart of the source removes the non-persistent ones from its open transfer.
     */
    private static boolean isAligned(Taken taken, Stored stored) {
        return taken.numbers().length == stored.count();
    }

    /** Messages that were sent to this shard after the mark, handed over, and then consumed. */
    long countSentAndConsumed() {
        long[] count = {0};
        own.changes()
                .sentAndHandedOver()
                .forEach((queue, numbers) -> PagedMessageIndex.forEach(
                        List.of(numbers), (number, _, _) -> count[0] += isConsumed(queue, number) ? 1 : 0));
        return count[0];
    }

    /** The shards from or to which a message could not be followed so far. */
    Set<Integer> untraced() {
        return untraced;
    }
}
