package io.epona.jms.receive;

import io.epona.protocol.Protocol;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The deliveries that a consumer has received and whose acknowledgement the broker has not yet confirmed. Guarded by
 * the session lock.
 * <pre>
 * prefetched ──► delivered ──► acknowledged ──► sent ──► confirmed
 * │◄─────────── reclaimed on a resume ────────────►│
 * </pre>
 *
 * <p>Prefetched messages are delivered to the application by priority, so a delivery may overtake others with lower
 * ids. Acknowledgements are sent in batches, as id ranges that exclude prefetched deliveries.
 */
public final class ConsumerDeliveryTracker {
    private final UnsettledDeliveryRing delivered = new UnsettledDeliveryRing();
    private final PrefetchBuffer prefetched;
    private final DeliveryIdRanges unsent = new DeliveryIdRanges();
    private final ReturnedMessageCache cache = new ReturnedMessageCache();
    /**
     * Ids that the application received and had not acknowledged when they went to other consumers; null until the
     * first.
     */
    private Set<Long> lost;

    /** Deliveries with lower ids were requeued on their way here. */
    private long firstValidId;

    private long nextId = 1;
    private long deliveredTo;
    private boolean isListedAsActive;

    /** @param table the session's table of prefetched deliveries */
    ConsumerDeliveryTracker(PrefetchSlotTable table) {
        prefetched = new PrefetchBuffer(table);
    }

    /** Notified of deliveries that the application has received but no longer owns. */
    @FunctionalInterface
    interface LostDeliveryListener {
        void onRefused(long id, boolean wasAcknowledged);
    }

    /** Touches this object to warm the CPU cache; see {@link DeliveryCollector}. */
    int touch() {
        return (int) nextId;
    }

    /** Touches each of its components to warm the CPU cache. */
    int touchComponents() {
        return prefetched.count() + delivered.touch() + unsent.count() + cache.touch();
    }

    void add(DeliveryBatch batch) {
        nextId = batch.lastId() + 1;
        prefetched.add(batch);
        cache.onDelivered(batch.lastMessageNumber());
    }

    ReturnedMessageCache cache() {
        return cache;
    }

    /** Records the ids of deliveries that are dropped. */
    void skip(DeliveryBatch batch) {
        nextId = batch.lastId() + 1;
    }

    /**
     * Moves the ids on beyond all that the broker can have used, so that the deliveries on their way can be told from
     * later ones.
     */
    void voidInTransit() {
        nextId += Protocol.MAX_IN_FLIGHT;
        firstValidId = nextId;
    }

    /** Returns a batch without the deliveries that {@link #voidInTransit} has voided; null if it has no others. */
    DeliveryBatch withoutVoided(DeliveryBatch batch) {
        return batch.firstId() >= firstValidId ? batch : batch.filter(delivery -> delivery.id() >= firstValidId);
    }

    public boolean hasPrefetched() {
        return prefetched.count() > 0;
    }

    boolean hasPrefetchedUpTo(long id) {
        return firstPrefetched(isReordered() ? prefetchedCount() : 1).stream()
                .anyMatch(delivery -> delivery.id() <= id);
    }

    /** The highest id up to which the application has ended its work, or has sent its rollback. */
    long settledTo(boolean isRecoveryInDoubt) {
        return isRecoveryInDoubt || !hasUnacknowledged() ? deliveredTo : firstUnacknowledgedId() - 1;
    }

    /** For {@link SessionConsumerSet#deliverNext}. */
    InboundDelivery deliverNext() {
        InboundDelivery delivery = prefetched.poll();
        if (delivery != null) {
            delivered.add(delivery.id(), delivery.messageNumber(), delivery.isPersistent());
            deliveredTo = Math.max(deliveredTo, delivery.id());
        }
        return delivery;
    }

    /** Returns a run of the deliveries that {@link #deliverNext} would take, within both limits. */
    DeliveryRun beginRun(int maxCount, long maxBytes) {
        return prefetched.run(maxCount, maxBytes);
    }

    /** Forgets the delivery that was just taken, because it has expired. */
    void expire(InboundDelivery delivery) {
        delivered.remove(delivery.id(), delivery.id());
    }

    /** Returns up to this many of the next prefetched deliveries. */
    public List<InboundDelivery> firstPrefetched(int limit) {
        return prefetched.first(limit);
    }

    /** Removes deliveries that have moved to another consumer. */
    void moveAway(List<InboundDelivery> moved) {
        Set<Long> ids = moved.stream().map(InboundDelivery::id).collect(Collectors.toSet());
        prefetched.keepIf(delivery -> !ids.contains(delivery.id()));
    }

    /** Marks a delivered message as acknowledged; does nothing if it was requeued. */
    void acknowledge(long id) {
        if (delivered.acknowledge(id)) {
            unsent.add(id, !prefetched.isReordered() && delivered.unacknowledgedCount() == 0);
        }
    }

    /** Marks all delivered messages as acknowledged. */
    void acknowledgeDelivered() {
        if (!prefetched.isReordered()) {
            delivered.acknowledgeAll(id -> unsent.add(id, true));
            return;
        }
        long[] passedOver = prefetchedIds();
        long[] last = {Long.MAX_VALUE};
        delivered.acknowledgeAll(id -> {
            unsent.add(id, countBefore(passedOver, id) == countBefore(passedOver, last[0]));
            last[0] = id;
        });
    }

    private static int countBefore(long[] ids, long id) {
        int at = Arrays.binarySearch(ids, id);
        return at < 0 ? -at - 1 : at;
    }

    /** Sorted by id. */
    private long[] prefetchedIds() {
        return prefetched.first(prefetched.count()).stream()
                .mapToLong(InboundDelivery::id)
                .sorted()
                .toArray();
    }

    /** Marks a delivery as acknowledged without batching it; the caller sends the acknowledgement. */
    public boolean acknowledgeAlone(long id) {
        return delivered.acknowledge(id);
    }

    boolean hasUnsentAcknowledgement() {
        return !unsent.isEmpty();
    }

    /** Passes each range of unsent acknowledgements to the action, and marks them as sent. */
    void sendAcknowledgements(RangeAction action) {
        for (int i = 0; i < unsent.count(); i++) {
            action.accept(unsent.from(i), unsent.to(i));
        }
        unsent.clear();
    }

    /** The broker has confirmed the acknowledgement of these ids, both included. */
    public void confirm(long from, long to) {
        delivered.remove(from, to);
    }

    /** Whether it was delivered to the application, and neither requeued nor confirmed as acknowledged. */
    boolean wasDelivered(InboundDelivery delivery) {
        return delivered.contains(delivery.id());
    }

    boolean hasUnacknowledged() {
        return delivered.unacknowledgedCount() > 0;
    }

    /**
     * Sets the flag that keeps the {@link SessionConsumerSet} from listing the consumer twice, and returns whether that
     * has changed.
     */
    boolean setListedAsActive(boolean isListed) {
        boolean isChanged = isListed != isListedAsActive;
        isListedAsActive = isListed;
        return isChanged;
    }

    int unacknowledgedCount() {
        return delivered.unacknowledgedCount();
    }

    /** Whether the application has received this delivery, and not acknowledged it. */
    boolean isUnacknowledged(long id) {
        return delivered.contains(id) && !delivered.isAcknowledged(id);
    }

    /** There must be an unacknowledged delivery. */
    long firstUnacknowledgedId() {
        return delivered.firstUnacknowledgedId();
    }

    /** Forgets the deliveries that the application has received and not acknowledged, and returns their ids. */
    DeliveryIdRanges timeOutUnacknowledged() {
        DeliveryIdRanges ids = new DeliveryIdRanges();
        delivered.forEachId(id -> {
            if (!delivered.isAcknowledged(id)) {
                ids.add(id, false);
            }
        });
        delivered.removeUnacknowledged();
        return ids;
    }

    /** The broker has requeued all unacknowledged deliveries, so all ids so far are void. */
    void releaseUnacknowledged() {
        delivered.removeUnacknowledged();
        lost = null;
        dropPrefetched();
        deliveredTo = nextId - 1;
    }

    /** Like {@link #releaseUnacknowledged}, after a rollback: also discards what a failed commit had acknowledged. */
    void releaseAll() {
        delivered.remove(Long.MIN_VALUE, Long.MAX_VALUE);
        unsent.clear();
        releaseUnacknowledged();
    }

    void dropPrefetched() {
        prefetched.clear();
    }

    /** Whether a message has overtaken prefetched ones with lower ids. */
    boolean isReordered() {
        return prefetched.isReordered();
    }

    /** The ids of the prefetched deliveries. */
    DeliveryIdRanges prefetchedRanges() {
        DeliveryIdRanges ranges = new DeliveryIdRanges();
        for (long id : prefetchedIds()) {
            ranges.add(id, false);
        }
        return ranges;
    }

    /**
     * A restarted broker has lost all non-persistent messages. The application keeps those that it has received, but
     * they are not reclaimed, because their message numbers may have been reused.
     */
    void loseNonPersistent() {
        delivered.loseVolatile();
        prefetched.keepIf(InboundDelivery::isPersistent);
    }

    /** The deliveries that the application has kept after {@link #loseNonPersistent}. */
    Set<Long> lostNonPersistentIds() {
        Set<Long> ids = new HashSet<>();
        delivered.forEachLostVolatile(ids::add);
        return ids;
    }

    /**
     * Forgets deliveries that went to other consumers.
     *
     * @param onShownRefused called for each one that the application has already received
     */
    void markLost(Set<Long> ids, LostDeliveryListener onShownRefused) {
        if (ids.isEmpty()) {
            return;
        }
        prefetched.keepIf(delivery -> !ids.contains(delivery.id()));
        for (long id : ids) {
            boolean wasAcknowledged = delivered.isAcknowledged(id);
            if (delivered.remove(id, id) > 0) {
                if (!wasAcknowledged) {
                    lost = lost == null ? new HashSet<>() : lost;
                    lost.add(id);
                }
                onShownRefused.onRefused(id, wasAcknowledged);
            }
        }
    }

    /** Like {@link #markLost}, for all deliveries. */
    void markAllLost(LostDeliveryListener onShownRefused) {
        dropPrefetched();
        Set<Long> ids = new HashSet<>();
        delivered.forEachId(ids::add);
        markLost(ids, onShownRefused);
    }

    /** Whether a delivery that the application is acknowledging went to another consumer. Returns true only once. */
    public boolean takeLost(long id) {
        return lost != null && lost.remove(id);
    }

    /** The deliveries to reclaim on a resume. */
    DeliveriesReclaimedOnResume toReclaim() {
        DeliveriesReclaimedOnResume held = new DeliveriesReclaimedOnResume(count());
        List<InboundDelivery> unseen = prefetched.first(prefetched.count());
        if (prefetched.isReordered()) {
            unseen.sort(Comparator.comparingLong(InboundDelivery::id));
        }
        int[] next = {0};
        delivered.forEach((id, messageNumber) -> {
            while (next[0] < unseen.size() && unseen.get(next[0]).id() < id) {
                held.add(unseen.get(next[0]++));
            }
            held.add(id, messageNumber);
        });
        unseen.subList(next[0], unseen.size()).forEach(held::add);
        return held;
    }

    int count() {
        return delivered.count() + prefetched.count();
    }

    /** Number of deliveries acknowledged by this side and not confirmed by the broker. */
    int unconfirmedCount() {
        return delivered.count() - delivered.unacknowledgedCount();
    }

    int prefetchedCount() {
        return prefetched.count();
    }

    long prefetchedBytes() {
        return prefetched.bytes();
    }

    /** The id that the next delivery will have. */
    long nextId() {
        return nextId;
    }

    /** The highest id delivered to the application. */
    long deliveredTo() {
        return deliveredTo;
    }

    /** Takes an inclusive range of delivery ids. */
    @FunctionalInterface
    interface RangeAction {
        void accept(long from, long to);
    }
}
