package io.epona.broker.message.queue;

import io.epona.broker.message.MessageGroupKey;
import java.util.Arrays;

/**
 * The memory layout of a resident {@link QueueEntryChunk}'s entries. An entry takes 24 contiguous bytes for cache
 * locality, plus 8 bytes for each optional column: expirations, due times and groups. An optional column is null until
 * an entry needs it.
 *
 * <p>The chunk knows how many indexes are in use, and what the values mean.
 */
final class EntryColumns {
    private static final int FIELDS = 3;
    private static final int POSITION = 1;
    private static final int LENGTH_AND_TRAITS = 2;
    private static final long TRAITS_MASK = 0xFFFFFFFFL;

    /** The flag of the {@link DeliveryHistory} takes the sign bit of the length, since the traits are full. */
    private static final long FIRST_UNCOUNTED = Long.MIN_VALUE;

    private static final int ARRAY_HEADER_BYTES = 16;

    /**
     * Three longs per entry: number, position, and length (high half) with {@link QueueEntryAttributes} and state (low
     * half).
     */
    private long[] fields;

    private long[] expirationsMs;

    /** Meaningful for delayed entries only. */
    private long[] duesMs;

    /** See {@link MessageGroupKey}. */
    private long[] groups;

    /** The entries' slots, ascending; null while they equal the indexes. */
    private short[] slots;

    EntryColumns(int capacity) {
        fields = new long[capacity * FIELDS];
    }

    int capacity() {
        return fields.length / FIELDS;
    }

    /** Heap size of the arrays. */
    int arrayBytes() {
        return fields.length * Long.BYTES
                + heapBytes(expirationsMs)
                + heapBytes(duesMs)
                + heapBytes(groups)
                + (slots == null ? 0 : slots.length * Short.BYTES);
    }

    private static int heapBytes(long[] column) {
        return column == null ? 0 : ARRAY_HEADER_BYTES + column.length * Long.BYTES;
    }

    long number(int index) {
        return fields[index * FIELDS];
    }

    void setNumber(int index, long number) {
        fields[index * FIELDS] = number;
    }

    long position(int index) {
        return fields[index * FIELDS + POSITION];
    }

    void setPosition(int index, long position) {
        fields[index * FIELDS + POSITION] = position;
    }

    int length(int index) {
        return (int) (fields[index * FIELDS + LENGTH_AND_TRAITS] >>> Integer.SIZE) & Integer.MAX_VALUE;
    }

    boolean isFirstUncounted(int index) {
        return (fields[index * FIELDS + LENGTH_AND_TRAITS] & FIRST_UNCOUNTED) != 0;
    }

    void setFirstUncounted(int index, boolean isUncounted) {
        int at = index * FIELDS + LENGTH_AND_TRAITS;
        fields[at] = isUncounted ? fields[at] | FIRST_UNCOUNTED : fields[at] & ~FIRST_UNCOUNTED;
    }

    int traitsWithState(int index) {
        return (int) fields[index * FIELDS + LENGTH_AND_TRAITS];
    }

    void setTraitsWithState(int index, int traits) {
        int at = index * FIELDS + LENGTH_AND_TRAITS;
        fields[at] = fields[at] & ~TRAITS_MASK | traits & TRAITS_MASK;
    }

    /** Clears {@link #isFirstUncounted}. */
    void setLengthAndTraits(int index, int length, int traitsWithState) {
        assert length >= 0;
        fields[index * FIELDS + LENGTH_AND_TRAITS] = (long) length << Integer.SIZE | traitsWithState & TRAITS_MASK;
    }

    long expirationMs(int index) {
        return expirationsMs == null ? 0 : expirationsMs[index];
    }

    /** Returns whether the column had to be allocated. */
    boolean setExpirationMs(int index, long expirationMs) {
        boolean isNew = expirationsMs == null;
        if (isNew) {
            expirationsMs = new long[capacity()];
        }
        expirationsMs[index] = expirationMs;
        return isNew;
    }

    /** The entry must be delayed. */
    long dueMs(int index) {
        return duesMs[index];
    }

    /** Returns whether the column had to be allocated. */
    boolean setDueMs(int index, long dueMs) {
        boolean isNew = duesMs == null;
        if (isNew) {
            duesMs = new long[capacity()];
        }
        duesMs[index] = dueMs;
        return isNew;
    }

    boolean hasDeadlines() {
        return expirationsMs != null || duesMs != null;
    }

    long group(int index) {
        return groups == null ? MessageGroupKey.NONE : groups[index];
    }

    /** Returns whether the column had to be allocated. */
    boolean setGroup(int index, long group) {
        boolean isNew = groups == null;
        if (isNew) {
            groups = new long[capacity()];
        }
        groups[index] = group;
        return isNew;
    }

    boolean hasGroups() {
        return groups != null;
    }

    /** Whether the slots are stored, and so may differ from the indexes. */
    boolean hasSlots() {
        return slots != null;
    }

    int slot(int index) {
        return slots == null ? index : slots[index];
    }

    /** Requires {@link #hasSlots}. */
    void setSlot(int index, int slot) {
        slots[index] = (short) slot;
    }

    /** @param newSlots null to give each entry its index as its slot */
    void setSlots(short[] newSlots) {
        slots = newSlots;
    }

    /**
     * The index of the entry with this slot among the first {@code size} entries; negative if compaction has dropped
     * it.
     */
    int indexOfSlot(int slot, int size) {
        return slots == null ? slot : Arrays.binarySearch(slots, 0, size, (short) slot);
    }

    /** The index of this number among the first {@code size} entries, or {@code -(insertion point) - 1}. */
    int indexOfNumber(long number, int size) {
        // Messages that were sent in a row have consecutive numbers, and a follower looks up each that is acknowledged.
        long guess = size == 0 ? -1 : number - number(0);
        if (guess >= 0 && guess < size && number((int) guess) == number) {
            return (int) guess;
        }
        int low = 0;
        int high = size - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            long found = number(middle);
            if (found == number) {
                return middle;
            } else if (found < number) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Moves consecutive entries, without their slots, to another index. */
    void move(int from, int to, int count) {
        System.arraycopy(fields, from * FIELDS, fields, to * FIELDS, count * FIELDS);
        move(expirationsMs, from, to, count);
        move(duesMs, from, to, count);
        move(groups, from, to, count);
    }

    private static void move(long[] column, int from, int to, int count) {
        if (column != null) {
            System.arraycopy(column, from, column, to, count);
        }
    }

    void resize(int capacity) {
        copyFrom(this, 0, capacity);
        slots = slots == null ? null : Arrays.copyOf(slots, capacity);
    }

    /**
     * Replaces the entries with consecutive ones of the source, without their slots. The count becomes the capacity.
     */
    void copyFrom(EntryColumns source, int from, int count) {
        fields = copy(source.fields, from * FIELDS, count * FIELDS);
        expirationsMs = copy(source.expirationsMs, from, count);
        duesMs = copy(source.duesMs, from, count);
        groups = copy(source.groups, from, count);
    }

    private static long[] copy(long[] column, int from, int length) {
        return column == null ? null : Arrays.copyOfRange(column, from, from + length);
    }
}
