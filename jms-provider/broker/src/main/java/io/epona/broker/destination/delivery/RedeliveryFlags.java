package io.epona.broker.destination.delivery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.PriorityRanges;
import io.epona.broker.message.queue.DeliveryHorizon;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueDeliveryView;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.DeliveryRangeStore;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.reserve.DiskUse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.agrona.concurrent.EpochClock;

/**
 * Flags messages as possibly redelivered after a restart or failover. The journal does not record each delivery. It
 * records who consumes from a queue, and a <i>bound</i> on what they may hold: the queue's {@link DeliveryHorizon} or,
 * after a graceful shutdown, the messages that were in flight. If such a consumer does not come back to say what it
 * holds, the messages within the bound are flagged. Their delivery attempts are unchanged. Event loop only.
 *
 * <p>A <i>coarse flag</i> covers all messages up to a number. It is journaled as the attachment of a
 * {@linkplain ConnectionId#ofRedeliveryFlag reserved connection id}, which is small enough for a full disk. It
 * also stands in for the delivery counts that a full disk has no room for. It then takes effect only at the next
 * restart, since the counts are exact until then.
 */
public final class RedeliveryFlags {
    /** At most the size of the records that replace a queue's coarse flag. */
    private static final int RECORDS_LENGTH = 128;
    /** A message that is due within this time may have been due already by the clock of the previous broker. */
    private static final long CLOCK_SKEW_MS = 60_000;

    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final Map<MessageQueue, CoarseFlag> coarseFlags = new LinkedHashMap<>();

    private final DestinationRegistry destinations;
    private final EpochClock clock;
    private final DeliveryRangeStore bounds;
    private final DeliveryRangeStore flagged;
    /** By queue number: what clients may hold from before the restart, unless it has been flagged. */
    private final Map<Integer, PriorityRanges> unreported = new HashMap<>();

    /** The queues that were reserved for each connection at the restart, until the grace period ends. */
    private final Map<ConnectionId, List<MessageQueue>> reserved = new HashMap<>();

    private final Set<MessageQueue> dueForReview = new LinkedHashSet<>();
    private boolean isStopped;

    /** @param position that of the record; 0 if it is from before the restart */
    private record CoarseFlag(long upTo, long position) {}

    public RedeliveryFlags(
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            DestinationRegistry destinations,
            EpochClock clock) {
        this.numbers = numbers;
        this.effects = effects;
        this.destinations = destinations;
        this.clock = clock;
        IntPredicate queueExists = queue -> destinations.queueByNumber(queue) != null;
        bounds = DeliveryRangeStore.ofBounds(queueExists);
        flagged = DeliveryRangeStore.ofFlags(queueExists);
    }

    public DeliveryRangeStore bounds() {
        return bounds;
    }

    public DeliveryRangeStore flagged() {
        return flagged;
    }

    /**
     * Restores the earlier flags, and stops the recovered queues from waiting for consumers that cannot resume.
     *
     * @param followsForcedPromotion if so, no client reclaims a delivery of the old site, whose last consumers the
     *     journal may lack
     */
    public void recover(boolean followsForcedPromotion) {
        PriorityRanges recovered = PriorityRanges.upTo(numbers.last());
        // The broker that this journal was copied from has gone on delivering.
        boolean isStale = followsForcedPromotion || effects.versions().isNewlyRestored();
        for (MessageQueue queue : destinations.durableQueues()) {
            restoreFlags(queue);
            if (queue.messageCount() > 0
                    && (followsForcedPromotion || !queue.awaitedHolders().isEmpty())) {
                unreported.put(
                        queue.number(), isStale ? recovered : recovered.intersection(bounds.get(queue.number())));
            }
            if (isStale) {
                flag(queue);
            }
            for (Object each : queue.awaitedHolders().all()) {
                ConnectionId holder = (ConnectionId) each;
                if (followsForcedPromotion || holder.isOfGateway()) {
                    queue.awaitedHolders().remove(holder);
                    onHolderLost(holder, queue);
                } else {
                    reserved.computeIfAbsent(holder, _ -> new ArrayList<>(1)).add(queue);
                }
            }
            if (!queue.awaitedHolders().isEmpty()) {
                openHorizon(queue);
            }
        }
    }

    /** The queues that still wait for a connection to say what it holds from before the restart. */
    public List<MessageQueue> reservedFor(ConnectionId holder) {
        return reserved.getOrDefault(holder, List.of()).stream()
                .filter(queue -> !queue.isDiscarded() && queue.awaitedHolders().contains(holder))
                .toList();
    }

    public void onGracePeriodEnded() {
        reserved.clear();
    }

    private void restoreFlags(MessageQueue queue) {
        PriorityRanges messages = flagged.get(queue.number());
        if (!messages.isEmpty() && !restore(queue, messages)) {
            flagged.set(queue.number(), PriorityRanges.NONE, effects);
        }
        for (Object each : queue.awaitedHolders().all()) {
            ConnectionId holder = (ConnectionId) each;
            if (holder.isRedeliveryFlag()) {
                queue.awaitedHolders().remove(holder);
                if (restore(queue, PriorityRanges.upTo(holder.low()))) {
                    raise(queue, holder.low(), 0);
                } else {
                    effects.consumersDetached(holder, queue.number());
                }
            }
        }
    }

    /** Returns false if the flag is obsolete. */
    private boolean restore(MessageQueue queue, PriorityRanges messages) {
        // The flag may be the only record of a skip after a clock step. New messages must be above it.
        numbers.resumeAfter(messages.highest());
        boolean isNeeded = QueueDeliveryView.mayHaveMessagesUpTo(queue, messages.highest());
        if (isNeeded) {
            queue.flag(messages);
        }
        return isNeeded;
    }

    /** Flags what may have been delivered before the restart, because a consumer has not said what it has seen. */
    public void flag(MessageQueue queue) {
        PriorityRanges possible = unreported.remove(queue.number());
        if (possible == null) {
            return;
        }
        long nowMs = Math.max(clock.time(), MessageNumbers.timeMs(numbers.last()));
        PriorityRanges messages = QueueDeliveryView.dueBy(queue, possible, nowMs + CLOCK_SKEW_MS);
        queue.flag(messages);
        if (effects.reserve().isDiskFull()) {
            effects.writeRedeliveryFlags(() -> journalCoarse(queue, messages.highest()));
        } else if (!messages.isEmpty()) {
            PriorityRanges earlier = QueueDeliveryView.dueBy(queue, flagged.get(queue.number()), Long.MAX_VALUE);
            effects.writeRedeliveryFlags(() -> flagged.set(queue.number(), earlier.union(messages), effects));
        }
    }

    /** Called before a consumer's attachment is journaled, so that the queue's bound shares its fsync. */
    public void onConsumerOpening(MessageQueue queue) {
        if (queue.horizon() == null) {
            openHorizon(queue);
        }
        review(queue);
    }

    private void openHorizon(MessageQueue queue) {
        queue.openHorizon(bounds.get(queue.number()), () -> unreported(queue), () -> dueForReview.add(queue));
    }

    private PriorityRanges unreported(MessageQueue queue) {
        return queue.awaitedHolders().isEmpty()
                ? PriorityRanges.NONE
                : unreported.getOrDefault(queue.number(), PriorityRanges.NONE);
    }

    /** Moves the horizons that have asked for it, and returns whether that has written a record. */
    boolean reviewHorizons() {
        if (dueForReview.isEmpty()) {
            return false;
        }
        long position = effects.lastPosition();
        dueForReview.forEach(this::review);
        dueForReview.clear();
        return effects.lastPosition() != position;
    }

    private void review(MessageQueue queue) {
        if (!queue.isDiscarded() && !isStopped) {
            queue.horizon()
                    .review(
                            effects.durablePosition(),
                            () -> QueueDeliveryView.prefetchCount(queue),
                            bound -> bounds.set(queue.number(), bound, effects));
        }
    }

    /**
     * Makes a restart flag a message whose delivery count is not journaled. The flag covers all present messages, so
     * that it takes one record per queue while the disk is full.
     */
    void onCountOmitted(MessageQueue queue, long number) {
        if (number > journaledUpTo(queue) && !queue.isDiscarded()) {
            effects.writeRedeliveryFlags(() -> journalCoarse(queue, numbers.last()));
        }
    }

    /** At most how many bytes {@link #onCountOmitted} would write. */
    int lengthToFlag(MessageQueue queue, long number) {
        return number > journaledUpTo(queue) ? RECORDS_LENGTH : 0;
    }

    private long journaledUpTo(MessageQueue queue) {
        CoarseFlag flag = coarseFlags.get(queue);
        return flag == null ? 0 : flag.upTo();
    }

    private void journalCoarse(MessageQueue queue, long number) {
        if (number > journaledUpTo(queue)) {
            write(queue, number, effects);
            raise(queue, number, effects.lastPosition());
        }
    }

    /** Detaches a lost consumer. The flag comes first, so a crash leaves at least one of the two in the journal. */
    public void onHolderLost(ConnectionId holder, MessageQueue queue) {
        flag(queue);
        effects.consumersDetached(holder, queue.number());
    }

    /** Keeps the higher of a journaled flag and the queue's present one, and detaches the other. */
    private void raise(MessageQueue queue, long number, long position) {
        long lower = Math.min(number, journaledUpTo(queue));
        if (number > journaledUpTo(queue)) {
            coarseFlags.put(queue, new CoarseFlag(number, position));
        }
        if (lower != 0) {
            effects.consumersDetached(ConnectionId.ofRedeliveryFlag(lower), queue.number());
        }
    }

    /** Narrows each bound to the messages in flight, at a graceful shutdown. Nothing may be delivered afterwards. */
    public void onStopping() {
        isStopped = true;
        for (MessageQueue queue : destinations.durableQueues()) {
            if (queue.horizon() != null && queue.messageCount() > 0) {
                PriorityRanges held = QueueDeliveryView.inFlight(queue).union(unreported(queue));
                if (effects.reserve().admit(DiskUse.DELIVERY_COUNTS, 1, DeliveryRangeStore.lengthOf(held))) {
                    bounds.set(queue.number(), held, effects);
                }
            }
        }
    }

    /** Writes all coarse flags to a checkpoint. */
    public void record(JournalEffectWriter checkpoint) {
        coarseFlags.keySet().removeIf(MessageQueue::isDiscarded);
        coarseFlags.forEach((queue, flag) -> write(queue, flag.upTo(), checkpoint));
    }

    /** Rewrites the coarse flags from before a position, because compaction drops that part of the log next. */
    public void recordAgain(long position, RewriteBudget budget) {
        coarseFlags.keySet().removeIf(MessageQueue::isDiscarded);
        coarseFlags.replaceAll((queue, flag) -> {
            if (flag.position() >= position || !budget.admits(to -> write(queue, flag.upTo(), to))) {
                return flag;
            }
            write(queue, flag.upTo(), effects);
            return new CoarseFlag(flag.upTo(), effects.lastPosition());
        });
    }

    public int count() {
        return coarseFlags.size();
    }

    private static void write(MessageQueue queue, long upTo, JournalEffectWriter writer) {
        writer.consumersAttached(ConnectionId.ofRedeliveryFlag(upTo), queue.number());
    }
}
