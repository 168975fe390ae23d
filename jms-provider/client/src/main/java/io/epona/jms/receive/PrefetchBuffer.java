package io.epona.jms.receive;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The prefetched deliveries of one consumer: a list of batches, none of them empty, ordered by priority and then by
 * arrival. Guarded by the session lock.
 */
final class PrefetchBuffer {
    private final PrefetchSlotTable table;
    private int first = PrefetchSlotTable.NONE;
    private int last = PrefetchSlotTable.NONE;
    private int count;
    private long bytes;
    /**
     * The last slot of each priority, from the first overtaking until the list is empty; else null. While it is null,
     * every prefetched delivery arrived after all those already taken.
     */
    private int[] lastByPriority;

    PrefetchBuffer(PrefetchSlotTable table) {
        this.table = table;
    }

    void add(DeliveryBatch batch) {
        int slot = table.add(batch);
        if (count == 0) {
            first = slot;
            last = slot;
        } else if (table.get(last).priority() >= batch.priority()) {
            table.follow(last, slot);
            last = slot;
        } else {
            overtake(slot, batch.priority());
        }
        if (lastByPriority != null) {
            lastByPriority[batch.priority()] = slot;
        }
        count += batch.count();
        bytes += batch.bytes();
    }

    /** Inserts a slot after the last one of the same or a higher priority. */
    private void overtake(int slot, int priority) {
        if (lastByPriority == null) {
            findLast();
        }
        int before = PrefetchSlotTable.NONE;
        for (int p = priority; before == PrefetchSlotTable.NONE && p < InboundDelivery.PRIORITIES; p++) {
            before = lastByPriority[p];
        }
        if (before == PrefetchSlotTable.NONE) {
            table.follow(slot, first);
            first = slot;
        } else {
            table.follow(slot, table.following(before));
            table.follow(before, slot);
        }
    }

    private void findLast() {
        lastByPriority = new int[InboundDelivery.PRIORITIES];
        Arrays.fill(lastByPriority, PrefetchSlotTable.NONE);
        for (int each = first; each != PrefetchSlotTable.NONE; each = table.following(each)) {
            lastByPriority[table.get(each).priority()] = each;
        }
    }

    /** Removes the first delivery; null if there is none. */
    InboundDelivery poll() {
        if (count == 0) {
            return null;
        }
        DeliveryBatch batch = table.get(first);
        InboundDelivery delivery = batch.poll();
        count--;
        bytes -= delivery.length();
        if (batch.count() == 0) {
            removeFirstBatch();
        }
        return delivery;
    }

    private DeliveryBatch removeFirstBatch() {
        int slot = first;
        DeliveryBatch batch = table.get(slot);
        first = table.following(slot);
        table.remove(slot);
        count -= batch.count();
        bytes -= batch.bytes();
        if (count == 0) {
            lastByPriority = null;
        } else if (lastByPriority != null && lastByPriority[batch.priority()] == slot) {
            lastByPriority[batch.priority()] = PrefetchSlotTable.NONE;
        }
        return batch;
    }

    /** Returns a run of the first batch's deliveries, within both limits. */
    DeliveryRun run(int maxCount, long maxBytes) {
        return count == 0 ? DeliveryRun.empty() : table.get(first).run(maxCount, maxBytes);
    }

    /** Whether some prefetched deliveries may have arrived before others that were already taken. */
    boolean isReordered() {
        return lastByPriority != null;
    }

    void keepIf(Predicate<InboundDelivery> isKept) {
        boolean wasMixed = isReordered();
        List<DeliveryBatch> kept = new ArrayList<>();
        while (count > 0) {
            DeliveryBatch batch = removeFirstBatch().filter(isKept);
            if (batch != null) {
                kept.add(batch);
            }
        }
        kept.forEach(this::add);
        if (wasMixed && count > 0) {
            findLast();
        }
    }

    void clear() {
        while (count > 0) {
            removeFirstBatch();
        }
    }

    /** Returns up to this many deliveries from the head. */
    List<InboundDelivery> first(int limit) {
        List<InboundDelivery> found = new ArrayList<>(Math.min(limit, count));
        for (int slot = first; found.size() < Math.min(limit, count); slot = table.following(slot)) {
            List<InboundDelivery> batch = table.get(slot).remaining();
            found.addAll(batch.subList(0, Math.min(batch.size(), limit - found.size())));
        }
        return found;
    }

    int count() {
        return count;
    }

    /** The total size of the encoded messages. */
    long bytes() {
        return bytes;
    }
}
