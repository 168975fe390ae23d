package io.epona.journal.segment;

import io.epona.buffer.NioBuffer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A set-associative LRU cache of segment file blocks, so that sequential reads cost one system call per block. Owner
 * thread only; allocates each block once.
 */
public final class SegmentBlockCache {
    public static final int BLOCK_LENGTH = 64 * 1024;

    private static final int WAYS = 4;

    private final JournalSegmentCatalog catalog;
    private final Block[] blocks;
    private final int setCount;
    private long useCount;

    public SegmentBlockCache(JournalSegmentCatalog catalog, int length) {
        this.catalog = catalog;
        setCount = Math.max(1, length / (BLOCK_LENGTH * WAYS));
        blocks = new Block[setCount * WAYS];
    }

    /**
     * The block that contains a position, with all of its durable bytes loaded.
     *
     * @param durablePosition greater than the position
     */
    public Block get(int segment, long position, long durablePosition) throws IOException {
        long segmentBase = catalog.base(segment);
        long start = segmentBase + (position - segmentBase) / BLOCK_LENGTH * BLOCK_LENGTH;
        long end = Math.min(start + BLOCK_LENGTH, segmentBase + catalog.length(segment));
        Block block = blockAt(start);
        boolean isStale = block.limit < end && block.limit < durablePosition;
        if (block.start != start || isStale) {
            load(block, segment, start, end, durablePosition);
        }
        block.lastUse = ++useCount;
        return block;
    }

    private Block blockAt(long start) {
        int first = (int) (start / BLOCK_LENGTH % setCount) * WAYS;
        int best = first;
        for (int i = first; i < first + WAYS; i++) {
            if (blocks[i] == null) {
                blocks[i] = new Block();
            }
            if (blocks[i].start == start) {
                return blocks[i];
            }
            if (blocks[i].lastUse < blocks[best].lastUse) {
                best = i;
            }
        }
        return blocks[best];
    }

    private void load(Block block, int segment, long start, long end, long durablePosition) throws IOException {
        block.start = -1;
        block.bytes.clear().limit((int) (end - start));
        int length = catalog.read(segment, start - catalog.base(segment), block.bytes);
        block.start = start;
        // Bytes beyond the durable position may still be being written.
        block.limit = Math.min(start + length, durablePosition);
    }

    /** One block in memory, valid from its start up to its limit. */
    public static final class Block {
        private final ByteBuffer bytes = ByteBuffer.allocateDirect(BLOCK_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
        private final NioBuffer view = new NioBuffer();
        private long start = -1;
        private long limit;
        private long lastUse;

        private Block() {
            view.wrap(bytes.duplicate());
        }

        /** The buffer's position and limit are unspecified. */
        public ByteBuffer bytes() {
            return bytes;
        }

        public NioBuffer view() {
            return view;
        }

        public int offset(long position) {
            return (int) (position - start);
        }

        /** How many valid bytes there are from a position. */
        public int available(long position) {
            return (int) Math.max(0, limit - position);
        }
    }
}
