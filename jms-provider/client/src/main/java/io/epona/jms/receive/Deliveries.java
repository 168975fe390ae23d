package io.epona.jms.receive;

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
public final class Deliveries {
    private final ShownDeliveries shown = new ShownDeliveries();
    private final WaitingDeliveries waiting;
    private final IdRanges unsent = new IdRanges();
    /**
     * Ids that the application received and had not acknowledged when they went to other consumers; null until the
     * first.
     */
    private Set<Long> lost;

    private long nextId = 1;
    private long shownTo;

    /** @param table the session's table of prefetched deliveries */
    Deliveries(WaitingTable table) {
        waiting = new WaitingDeliveries(table);
    }

    /** Notified of deliveries that the application has received but no longer owns. */
    @FunctionalInterface
    interface RefusalListener {
        void onRefused(long id, boolean wasAcknowledged);
    }

    /** Touches this object to warm the CPU cache; see {@link Arrivals}. */
    int fetch() {
        return (int) nextId;
    }

    /** Touches each of its components to warm the CPU cache. */
    int fetchParts() {
        return waiting.count() + shown.fetch() + unsent.count();
    }

    void add(Delivery delivery) {
        nextId = delivery.id() + 1;
        waiting.add(delivery);
    }

    /** Records the id of a delivery that is dropped. */
    void skip(Delivery delivery) {
        nextId = delivery.id() + 1;
    }

    public boolean hasWaiting() {
        return waiting.count() > 0;
    }

    /** Takes the next delivery for the application; null if there is none. */
    Delivery show() {
        Delivery delivery = waiting.poll();
        if (delivery != null) {
            shown.add(delivery.id(), delivery.messageNumber(), delivery.isPersistent());
            shownTo = Math.max(shownTo, delivery.id());
        }
        return delivery;
    }

    /** Forgets the delivery that was just taken, because it has expired. */
    void expire(Delivery delivery) {
        shown.remove(delivery.id(), delivery.id());
    }

    /** Returns up to this many of the next prefetched deliveries. */
    public List<Delivery> firstWaiting(int limit) {
        return waiting.first(limit);
    }

    /** Removes deliveries that have moved to another consumer. */
    void moveAway(List<Delivery> moved) {
        Set<Long> ids = moved.stream().map(Delivery::id).collect(Collectors.toSet());
        waiting.keepIf(delivery -> !ids.contains(delivery.id()));
    }

    /** Marks a delivered message as acknowledged; does nothing if it was requeued. */
    void acknowledge(long id) {
        if (shown.acknowledge(id)) {
            unsent.add(id, !waiting.isMixed() && shown.unacknowledgedCount() == 0);
        }
    }

    /** Marks all delivered messages as acknowledged. */
    void acknowledgeShown() {
        if (!waiting.isMixed()) {
            shown.acknowledgeAll(id -> unsent.add(id, true));
            return;
        }
        long[] passedOver = waitingIds();
        long[] last = {Long.MAX_VALUE};
        shown.acknowledgeAll(id -> {
            unsent.add(id, countBefore(passedOver, id) == countBefore(passedOver, last[0]));
            last[0] = id;
        });
    }

    private static int countBefore(long[] ids, long id) {
        int at = Arrays.binarySearch(ids, id);
        return at < 0 ? -at - 1 : at;
    }

    /** Sorted by id. */
    private long[] waitingIds() {
        return waiting.first(waiting.count()).stream()
                .mapToLong(Delivery::id)
                .sorted()
                .toArray();
    }

    /** Marks a delivery as acknowledged without batching it; the caller sends the acknowledgement. */
    public boolean acknowledgeAlone(long id) {
        return shown.acknowledge(id);
    }

    boolean hasUnsentAcknowledgement() {
        return !unsent.isEmpty();
    }

    /** Adds the unsent acknowledgements to the list and marks them as sent. */
    void sendAcknowledgements(ClientConsumer owner, List<AckRange> ranges) {
        for (int i = 0; i < unsent.count(); i++) {
            ranges.add(new AckRange(owner, unsent.from(i), unsent.to(i)));
        }
        unsent.clear();
    }

    /** The broker has confirmed the acknowledgement of these ids, both included. */
    public void confirm(long from, long to) {
        shown.remove(from, to);
    }

    /** Whether it was delivered to the application, and neither requeued nor confirmed as acknowledged. */
    boolean hasShown(Delivery delivery) {
        return shown.contains(delivery.id());
    }

    boolean hasUnacknowledged() {
        return shown.unacknowledgedCount() > 0;
    }

    /** The broker has requeued all unacknowledged deliveries, so all ids so far are void. */
    void giveBackUnacknowledged() {
        shown.removeUnacknowledged();
        lost = null;
        dropWaiting();
        shownTo = nextId - 1;
    }

    /** Like {@link #giveBackUnacknowledged}, after a rollback: also discards what a failed commit had acknowledged. */
    void giveBackAll() {
        shown.remove(Long.MIN_VALUE, Long.MAX_VALUE);
        unsent.clear();
        giveBackUnacknowledged();
    }

    void dropWaiting() {
        waiting.clear();
    }

    /** Whether a message has overtaken prefetched ones with lower ids. */
    boolean isMixed() {
        return waiting.isMixed();
    }

    /** The ids of the prefetched deliveries. */
    IdRanges waitingRanges() {
        IdRanges ranges = new IdRanges();
        for (long id : waitingIds()) {
            ranges.add(id, false);
        }
        return ranges;
    }

    /**
     * A restarted broker has lost all non-persistent messages. The application keeps those that it has received, but
     * they are not reclaimed, because their message numbers may have been reused.
     */
    void loseNonPersistent() {
        shown.loseVolatile();
        waiting.keepIf(Delivery::isPersistent);
    }

    /**
     * Forgets deliveries that went to other consumers.
     *
     * @param onShownRefused called for each one that the application has already received
     */
    void refuse(Set<Long> ids, RefusalListener onShownRefused) {
        if (ids.isEmpty()) {
            return;
        }
        waiting.keepIf(delivery -> !ids.contains(delivery.id()));
        for (long id : ids) {
            boolean wasAcknowledged = shown.isAcknowledged(id);
            if (shown.remove(id, id) > 0) {
                if (!wasAcknowledged) {
                    lost = lost == null ? new HashSet<>() : lost;
                    lost.add(id);
                }
                onShownRefused.onRefused(id, wasAcknowledged);
            }
        }
    }

    /** Like {@link #refuse}, for all deliveries. */
    void refuseAll(RefusalListener onShownRefused) {
        dropWaiting();
        Set<Long> ids = new HashSet<>();
        shown.forEachId(ids::add);
        refuse(ids, onShownRefused);
    }

    /** Whether a delivery that the application is acknowledging went to another consumer. Returns true only once. */
    public boolean takeLost(long id) {
        return lost != null && lost.remove(id);
    }

    /** The deliveries to reclaim on a resume. */
    HeldDeliveries held() {
        HeldDeliveries held = new HeldDeliveries(count());
        List<Delivery> unseen = waiting.first(waiting.count());
        if (waiting.isMixed()) {
            unseen.sort(Comparator.comparingLong(Delivery::id));
        }
        int[] next = {0};
        shown.forEach((id, messageNumber) -> {
            while (next[0] < unseen.size() && unseen.get(next[0]).id() < id) {
                held.add(unseen.get(next[0]++));
            }
            held.add(id, messageNumber);
        });
        unseen.subList(next[0], unseen.size()).forEach(held::add);
        return held;
    }

    int count() {
        return shown.count() + waiting.count();
    }

    /** Number of deliveries acknowledged by this side and not confirmed by the broker. */
    int unconfirmedCount() {
        return shown.count() - shown.unacknowledgedCount();
    }

    int waitingCount() {
        return waiting.count();
    }

    long waitingBytes() {
        return waiting.bytes();
    }

    /** The id that the next delivery will have. */
    long nextId() {
        return nextId;
    }

    /** The highest id delivered to the application. */
    long shownTo() {
        return shownTo;
    }
}
