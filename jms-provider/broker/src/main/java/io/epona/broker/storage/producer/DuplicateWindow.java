package io.epona.broker.storage.producer;

import io.epona.broker.effects.DuplicateIdsAddedDecoder;
import io.epona.broker.storage.effect.DuplicateIdRecordEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.effect.RewriteBudget;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * The latest duplicate ids of one destination, and their journal records. Each id has an <em>ordinal</em>, which counts
 * the ids that the destination has accepted. Records name ordinals, so recovery may apply them in any order, and twice.
 *
 * <p>A restart loses a non-persistent message, so its repeat must then be accepted. The journal has a placeholder for
 * the id of such a message, so that recovery and followers still arrive at windows of the same length. For the same
 * reason, it cannot stand in for a persistent repeat, so the window has its id in a {@linkplain #otherForm form} that
 * only non-persistent repeats look for.
 */
final class DuplicateWindow {
    /** The heap that an id takes: its hash, a set entry, and two references. */
    private static final int ID_BYTES = 80;

    /** The ids of a block are rewritten and checkpointed together. */
    private static final int BLOCK_SIZE = 256;

    private static final int BLOCK_BYTES = 4 * BLOCK_SIZE + 256;

    /** The high half of a placeholder, whose low half is its ordinal. */
    private static final long PLACEHOLDER = Long.MIN_VALUE;

    private final int destination;
    private Set<UUID> ids = new HashSet<>();
    /** The most ids that the set has held. Its table never shrinks, so it is copied when half of them have left. */
    private int peakSize;
    /** By the ordinal of their first id. */
    private final TreeMap<Long, Block> blocks = new TreeMap<>();

    /** The window has the ordinals {@code [start, end)}. */
    private long start;

    private long end;
    /** The ids from this ordinal on have no record yet. */
    private long recordedEnd;

    private static final class Block {
        private final UUID[] ids = new UUID[BLOCK_SIZE];
        private final BitSet nonPersistent = new BitSet(BLOCK_SIZE);
        /** The position of the oldest record that the block needs. */
        private long position = Long.MAX_VALUE;
    }

    DuplicateWindow(int destination) {
        this.destination = destination;
    }

    /**
     * Adds an id unless the window has it, and forgets the oldest beyond the capacity. {@link #record} must follow.
     *
     * @return false for a duplicate
     */
    boolean add(UUID id, boolean isPersistent, int capacity) {
        trim(capacity);
        UUID stored = isPersistent ? id : otherForm(id);
        if (ids.contains(id) || ids.contains(stored)) {
            return false;
        }
        int index = (int) (end % BLOCK_SIZE);
        put(end, stored).nonPersistent.set(index, !isPersistent);
        trim(capacity);
        return true;
    }

    /** Converts an id to the form that a non-persistent message leaves in a window, and back. */
    static UUID otherForm(UUID id) {
        return new UUID(id.getMostSignificantBits(), ~id.getLeastSignificantBits());
    }

    /** Forgets all but the latest ids, and returns whether there were more. */
    boolean trim(int capacity) {
        boolean isOver = end - start > capacity;
        forgetBefore(end - capacity);
        return isOver;
    }

    private Block put(long ordinal, UUID id) {
        Block block = blocks.computeIfAbsent(blockOf(ordinal), _ -> new Block());
        block.ids[(int) (ordinal % BLOCK_SIZE)] = id;
        ids.add(id);
        peakSize = Math.max(peakSize, ids.size());
        end = Math.max(end, ordinal + 1);
        return block;
    }

    private static long blockOf(long ordinal) {
        return ordinal - ordinal % BLOCK_SIZE;
    }

    private void forgetBefore(long newStart) {
        while (start < newStart && !blocks.isEmpty() && blocks.firstKey() < newStart) {
            long first = blocks.firstKey();
            UUID[] oldest = blocks.get(first).ids;
            int limit = (int) Math.min(BLOCK_SIZE, newStart - first);
            for (int i = (int) Math.max(0, start - first); i < limit; i++) {
                ids.remove(oldest[i]);
                oldest[i] = null;
            }
            start = first + limit;
            if (limit == BLOCK_SIZE) {
                blocks.remove(first);
            }
        }
        start = Math.max(start, newStart);
        end = Math.max(end, start);
        if (ids.size() < peakSize / 2) {
            ids = new HashSet<>(ids);
            peakSize = ids.size();
        }
    }

    int size() {
        return ids.size();
    }

    boolean contains(UUID id) {
        return ids.contains(id);
    }

    /** Up to so many of the latest ids, oldest first. */
    List<UUID> latest(int limit) {
        List<UUID> latest = new ArrayList<>();
        for (long ordinal = Math.max(start, end - limit); ordinal < end; ordinal++) {
            Block block = blocks.get(blockOf(ordinal));
            UUID id = block == null ? null : block.ids[(int) (ordinal % BLOCK_SIZE)];
            if (id != null && id.getMostSignificantBits() != PLACEHOLDER) {
                latest.add(id);
            }
        }
        return latest;
    }

    /** Whether an id has ever left the window. */
    boolean hasForgotten() {
        return start > 0;
    }

    /**
     * Journals the ids that were added since the last call. It writes a record even if there are none, so that the
     * confirmation of a duplicate waits until the original is durable at the duplicate's level.
     */
    void record(JournalEffectWriter effects) {
        long from = Math.max(start, recordedEnd);
        if (from == end) {
            keepOrdinal(DuplicateIdRecordEncoder.write(effects, destination, start, end, List.of()));
        }
        try (RecordGroup group = effects.openGroup()) {
            for (; from < end; from = blockOf(from) + BLOCK_SIZE) {
                Block block = blocks.get(blockOf(from));
                long position = write(effects, block, from);
                block.position = Math.min(block.position, position);
            }
            group.end();
        }
        recordedEnd = end;
    }

    /** Writes a block's ids from an ordinal on, and returns the record's position. */
    private long write(JournalEffectWriter effects, Block block, long from) {
        long first = blockOf(from);
        List<UUID> written = new ArrayList<>();
        for (int i = (int) (from - first); i < Math.min(BLOCK_SIZE, end - first); i++) {
            written.add(block.nonPersistent.get(i) ? new UUID(PLACEHOLDER, first + i) : block.ids[i]);
        }
        return DuplicateIdRecordEncoder.write(effects, destination, start, from, written);
    }

    void restore(DuplicateIdsAddedDecoder effect, long position) {
        forgetBefore(effect.start());
        long ordinal = effect.first();
        for (DuplicateIdsAddedDecoder.IdsDecoder id : effect.ids()) {
            if (ordinal >= start && (id.high() | id.low()) != 0) {
                Block block = put(ordinal, new UUID(id.high(), id.low()));
                block.position = Math.min(block.position, position);
            }
            ordinal++;
        }
        keepOrdinal(position);
        recordedEnd = end;
    }

    /**
     * Gives an emptied window an empty block, so that checkpoints and compaction keep its ordinal. A broker that
     * counted from 0 again would write ids that its followers ignore.
     */
    private void keepOrdinal(long position) {
        if (blocks.isEmpty()) {
            Block empty = new Block();
            empty.position = position;
            blocks.put(blockOf(end), empty);
        }
    }

    /** A step for each block. One whose ids have left the window by its turn writes nothing. */
    List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> steps = new ArrayList<>();
        for (long first : blocks.keySet()) {
            steps.add(effects -> {
                if (blocks.containsKey(first)) {
                    write(effects, blocks.get(first), Math.max(start, first));
                }
            });
        }
        return steps;
    }

    /** Rewrites the blocks that have records before a position. */
    void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        blocks.forEach((first, block) -> {
            long from = Math.max(start, first);
            if (block.position < position && budget.admits(to -> write(to, block, from))) {
                block.position = write(effects, block, from);
            }
        });
    }

    long heapBytes() {
        return (long) ID_BYTES * ids.size() + (long) BLOCK_BYTES * blocks.size();
    }
}
