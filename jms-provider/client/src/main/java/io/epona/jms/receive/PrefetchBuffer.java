package io.epona.jms.receive;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/** The prefetched deliveries of one consumer, ordered by priority and then by arrival. Guarded by the session lock. */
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

    void add(InboundDelivery delivery) {
        int slot = table.add(delivery);
        if (count == 0) {
            first = slot;
            last = slot;
        } else if (table.get(last).priority() >= delivery.priority()) {
            table.follow(last, slot);
            last = slot;
        } else {
            overtake(slot, delivery.priority());
        }
        if (lastByPriority != null) {
            lastByPriority[delivery.priority()] = slot;
        }
        count++;
        bytes += delivery.length();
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
        int slot = first;
        InboundDelivery delivery = table.get(slot);
        first = table.following(slot);
        table.remove(slot);
        count--;
        bytes -= delivery.length();
        if (count == 0) {
            lastByPriority = null;
        } else if (lastByPriority != null && lastByPriority[delivery.priority()] == slot) {
            lastByPriority[delivery.priority()] = PrefetchSlotTable.NONE;
        }
        return delivery;
    }

    /** Whether some prefetched deliveries may have arrived before others that were already taken. */
    boolean isReordered() {
        return lastByPriority != null;
    }

    void keepIf(Predicate<InboundDelivery> isKept) {
        boolean wasMixed = isReordered();
        List<InboundDelivery> all = first(count);
        clear();
        for (InboundDelivery delivery : all) {
            if (isKept.test(delivery)) {
                add(delivery);
            }
        }
        if (wasMixed && count > 0) {
            findLast();
        }
    }

    void clear() {
        while (count > 0) {
            poll();
        }
    }

    /** Returns up to this many deliveries from the head. */
    List<InboundDelivery> first(int limit) {
        List<InboundDelivery> found = new ArrayList<>(Math.min(limit, count));
        for (int slot = first; found.size() < Math.min(limit, count); slot = table.following(slot)) {
            found.add(table.get(slot));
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
