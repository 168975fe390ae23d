package io.epona.broker.recovery.compaction;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.Topic;
import io.epona.broker.message.MessageAges;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.body.StoredBody;
import io.epona.broker.storage.effect.BodyReference;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.journal.Journal;
import java.util.ArrayDeque;
import java.util.function.LongPredicate;
import org.agrona.concurrent.EpochClock;

/** Copies the external bodies in the oldest segment that are still needed, and deletes the others. Event loop only. */
final class ExternalBodyCompactor {
    /** At most what the deletion of a body journals for each message that has it. */
    private static final long DELETION_LENGTH = 192;

    private final Journal journal;
    private final JournalEffectWriter effects;
    private final ExternalBodyStore bodies;
    private final DestinationRegistry destinations;
    private final LargeTransactionStore largeTransactions;
    private final MessageHistoryMetadata history;
    private final MessageAges ages;
    private final JournalRetention retention;
    private final EpochClock clock;
    private final ArrayDeque<StoredBody> pending = new ArrayDeque<>();
    private long segmentEnd;

    ExternalBodyCompactor(Journal journal, BrokerState state, JournalRetention retention, EpochClock clock) {
        this.journal = journal;
        this.effects = state.effects();
        this.bodies = state.bodies();
        this.destinations = state.destinations();
        this.largeTransactions = state.large();
        this.history = state.history();
        this.ages = state.ages();
        this.retention = retention;
        this.clock = clock;
    }

    /** Whether the oldest segment has chunks, and a record of a body that is needed. */
    boolean isOldestNeeded() {
        if (!bodies.hasChunkBefore(journal.oldestEndPosition())) {
            return false;
        }
        findInOldest();
        return pending.stream().anyMatch(body -> isNeeded(body));
    }

    /** Nothing is ever added to the oldest segment, so it is searched once. */
    private void findInOldest() {
        if (segmentEnd != journal.oldestEndPosition()) {
            segmentEnd = journal.oldestEndPosition();
            pending.clear();
            pending.addAll(bodies.recordedBefore(segmentEnd));
        }
    }

    /**
     * @param hasRoomFor whether the disk has space for a copy of this size
     * @param onCold runs if the step ends because a chunk is still being read
     * @return whether the oldest segment has nothing of any body left
     */
    boolean step(long appendLimit, LongPredicate hasRoomFor, Runnable onCold) {
        findInOldest();
        while (!pending.isEmpty() && journal.appendPosition() < appendLimit) {
            StoredBody body = pending.peek();
            boolean isNeeded = isNeeded(body);
            if (!hasRoomFor.test(
                    isNeeded
                            ? body.length(0)
                            : DELETION_LENGTH * body.references().size())) {
                return false;
            } else if (!isNeeded) {
                delete(pending.remove());
            } else if (!bodies.fetchNext(body, segmentEnd)) {
                onCold.run();
                return false;
            } else if (!bodies.copyNext(body, segmentEnd)) {
                pending.remove();
            }
        }
        return pending.isEmpty();
    }

    private boolean isNeeded(StoredBody body) {
        boolean isNeeded = bodies.isPinned(body);
        for (BodyReference reference : body.references()) {
            int destination = readableHistoryOf(reference);
            if (isQueued(reference)) {
                isNeeded = true;
            } else if (destination == 0) {
                body.forget(reference);
            } else {
                isNeeded |= retention.hasReaders() || isRetained(destination, reference.number(), body);
            }
        }
        return isNeeded;
    }

    private boolean isQueued(BodyReference reference) {
        if (reference.transaction() != 0) {
            return largeTransactions.find(reference.transaction()) != null;
        }
        boolean[] isFound = {false};
        for (MessageQueue queue : destinations.queuesOf(reference.destination(), reference.isQueue())) {
            queue.entries().visit(reference.number(), reference.priority(), (_, _) -> isFound[0] = true);
        }
        return isFound[0];
    }

    /** The number of the destination in whose history a reader could find the message, otherwise 0. */
    private int readableHistoryOf(BodyReference reference) {
        if (!reference.isHistory()
                || reference.transaction() != 0
                || reference.number() <= history.deletedUpTo(reference.isQueue(), reference.destination())) {
            return 0;
        }
        MessageQueue queue = reference.isQueue() ? destinations.findQueue(reference.destination()) : null;
        Topic topic = reference.isQueue() ? null : destinations.findTopic(reference.destination());
        int destination = queue != null ? queue.number() : topic != null ? topic.number() : 0;
        return destination != 0 && reference.number() > history.completeAfter(destination) ? destination : 0;
    }

    private boolean isRetained(int destination, long number, StoredBody body) {
        RetainedDestination retained = history.archive().find(destination);
        if (retained == null || number > history.archive().countedUpTo()) {
            return retained != null;
        }
        long expired = retained.expiredUpTo(clock.time(), ages);
        if (retention.isShortened()) {
            // The disk is filling up, so the oldest history gives way. Do not copy a body at the start of that history:
            // the copy would free nothing until compaction reached it again.
            expired = Math.max(expired, retained.sizes().numberAfterBytes(expired, body.length()));
        }
        return number >= retained.sizes().firstAfter(expired);
    }

    /** The heads stay in the log for now, so the history of their destinations must begin after them. */
    private void delete(StoredBody body) {
        try (RecordGroup group = effects.openGroup()) {
            for (BodyReference reference : body.references()) {
                int destination = readableHistoryOf(reference);
                if (destination != 0) {
                    history.onBodyDeleted(destination, reference.number());
                }
            }
            bodies.delete(body);
            group.end();
        }
    }
}
