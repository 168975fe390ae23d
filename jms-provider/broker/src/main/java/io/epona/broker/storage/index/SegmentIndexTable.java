package io.epona.broker.storage.index;

import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.disk.DiskFile;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * One table of an index file: entries sorted by key, in blocks, preceded by the first key of each block. An entry has
 * the key in its high half and the record's offset in the segment, in units of 8 bytes, in its low half. The index of a
 * large segment has several tables.
 * <pre>
 *  0  magic (8)         40  last number (8)        64  properties, comma-separated
 *  8  crc (4)           48  number of blocks (4)    ..  first keys (4 each)
 * 12  head length (4)   52  whether another         ..  blocks of 4096 bytes: crc (4), count (4), entries (8 each)
 * 16  journal id (8)        table follows (4)
 * 24  base (8)          56  created (8)
 * 32  end (8)
 * </pre>
 *
 * @param offset the table's offset in the file
 * @param recordsEnd the log position up to which records are indexed
 * @param lastNumber the highest message number added up to that position; set only in the last table
 * @param properties the indexed message properties
 */
record SegmentIndexTable(
        long offset,
        int headLength,
        boolean isLast,
        long recordsEnd,
        long lastNumber,
        List<String> properties,
        int[] firstKeys) {
    static final int BLOCK_LENGTH = 4096;

    private static final long MAGIC = 0x3158444941504F45L;
    private static final int CRC_OFFSET = 8;
    private static final int LENGTH_OFFSET = 12;
    private static final int JOURNAL_OFFSET = 16;
    private static final int BASE_OFFSET = 24;
    private static final int END_OFFSET = 32;
    private static final int NUMBER_OFFSET = 40;
    private static final int COUNT_OFFSET = 48;
    private static final int NEXT_OFFSET = 52;
    private static final int CREATED_OFFSET = 56;
    private static final int TEXT_OFFSET = 64;
    private static final int ENTRIES_PER_BLOCK = BLOCK_LENGTH / Long.BYTES - 1;
    private static final int UNIT_SHIFT = 3;
    private static final long UNSIGNED = 0xFFFF_FFFFL;

    /** Most table headers fit in one read of this size. */
    private static final int FIRST_READ = 8 * 1024;

    private static final int MAX_HEAD_LENGTH = 64 * 1024 * 1024;

    static long entry(int key, long offset) {
        return (long) key << Integer.SIZE | offset >>> UNIT_SHIFT;
    }

    /**
     * Encodes sorted entries.
     *
     * @param lastNumber the highest message number if this is the last table, otherwise negative
     */
    static ByteBuffer encode(
            SegmentRecords records, List<String> properties, long lastNumber, long[] entries, int count) {
        byte[] text = String.join(",", properties).getBytes(StandardCharsets.UTF_8);
        int blocks = (count + ENTRIES_PER_BLOCK - 1) / ENTRIES_PER_BLOCK;
        int keysOffset = TEXT_OFFSET + text.length;
        int headLength = keysOffset + blocks * Integer.BYTES;
        ByteBuffer table = allocate(headLength + blocks * BLOCK_LENGTH);
        table.putLong(0, MAGIC)
                .putInt(LENGTH_OFFSET, headLength)
                .putLong(JOURNAL_OFFSET, records.journalId())
                .putLong(BASE_OFFSET, records.segment().basePosition())
                .putLong(END_OFFSET, records.end())
                .putLong(NUMBER_OFFSET, lastNumber)
                .putInt(COUNT_OFFSET, blocks)
                .putInt(NEXT_OFFSET, lastNumber < 0 ? 1 : 0)
                .putLong(CREATED_OFFSET, records.segment().createdMs())
                .put(TEXT_OFFSET, text);
        for (int block = 0; block < blocks; block++) {
            int from = block * ENTRIES_PER_BLOCK;
            int to = Math.min(count, from + ENTRIES_PER_BLOCK);
            int start = headLength + block * BLOCK_LENGTH;
            table.putInt(keysOffset + block * Integer.BYTES, keyOf(entries[from]));
            table.putInt(start + Integer.BYTES, to - from);
            for (int i = from; i < to; i++) {
                table.putLong(start + (i - from + 1) * Long.BYTES, entries[i]);
            }
            table.putInt(start, checksum(table, start + Integer.BYTES, start + BLOCK_LENGTH));
        }
        return table.putInt(CRC_OFFSET, checksum(table, LENGTH_OFFSET, headLength));
    }

    private static ByteBuffer allocate(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
    }

    private static int checksum(ByteBuffer buffer, int from, int to) {
        CRC32C crc = new CRC32C();
        crc.update(buffer.array(), from, to - from);
        return (int) crc.getValue();
    }

    private static int keyOf(long entry) {
        return (int) (entry >> Integer.SIZE);
    }

    /**
     * Reads the header of a table.
     *
     * @param segment the segment that the table must belong to; null if that was already checked
     * @throws IOException also if the table is damaged or belongs to another segment
     */
    static SegmentIndexTable read(DiskFile file, long offset, SegmentRecords segment) throws IOException {
        ByteBuffer head = allocate(FIRST_READ);
        int length = file.read(offset, head);
        int headLength = head.getInt(LENGTH_OFFSET);
        if (length < TEXT_OFFSET
                || head.getLong(0) != MAGIC
                || headLength < TEXT_OFFSET
                || headLength > MAX_HEAD_LENGTH) {
            throw new IOException("not an index table: offset=" + offset);
        }
        if (headLength > FIRST_READ) {
            head = allocate(headLength);
            length = file.read(offset, head);
        }
        int blocks = head.getInt(COUNT_OFFSET);
        int keysOffset = headLength - blocks * Integer.BYTES;
        if (length < headLength || head.getInt(CRC_OFFSET) != checksum(head, LENGTH_OFFSET, headLength)) {
            throw new IOException("index is damaged: offset=" + offset);
        } else if (segment != null && !isOf(segment, head)) {
            throw new IOException("index belongs to another segment: offset=" + offset);
        }
        int[] firstKeys = new int[blocks];
        for (int i = 0; i < blocks; i++) {
            firstKeys[i] = head.getInt(keysOffset + i * Integer.BYTES);
        }
        String text = new String(head.array(), TEXT_OFFSET, keysOffset - TEXT_OFFSET, StandardCharsets.UTF_8);
        return new SegmentIndexTable(
                offset,
                headLength,
                head.getInt(NEXT_OFFSET) == 0,
                head.getLong(END_OFFSET),
                head.getLong(NUMBER_OFFSET),
                text.isEmpty() ? List.of() : List.of(text.split(",")),
                firstKeys);
    }

    private static boolean isOf(SegmentRecords records, ByteBuffer head) {
        JournalSegment segment = records.segment();
        return head.getLong(JOURNAL_OFFSET) == records.journalId()
                && head.getLong(BASE_OFFSET) == segment.basePosition()
                && head.getLong(END_OFFSET) == records.end()
                && head.getLong(CREATED_OFFSET) == segment.createdMs();
    }

    /** The file offset of the next table. */
    long end() {
        return offset + headLength + (long) firstKeys.length * BLOCK_LENGTH;
    }

    /** The number of blocks that may contain entries with a key. */
    int blocksOf(int key) {
        return lastBlock(key) - firstBlock(key) + 1;
    }

    /** The last block whose first key is lower: entries with the key may start in the middle of it. */
    private int firstBlock(int key) {
        int found = Arrays.binarySearch(firstKeys, key);
        int block = found < 0 ? -found - 1 : found;
        while (block > 0 && (block == firstKeys.length || firstKeys[block] >= key)) {
            block--;
        }
        return block;
    }

    private int lastBlock(int key) {
        int found = Arrays.binarySearch(firstKeys, key);
        int block = found < 0 ? -found - 2 : found;
        while (block + 1 < firstKeys.length && firstKeys[block + 1] == key) {
            block++;
        }
        return block;
    }

    /** Adds the positions of the records with a key. */
    void find(DiskFile file, int key, long base, LongArrayList positions) throws IOException {
        int first = firstBlock(key);
        int count = blocksOf(key);
        if (count <= 0) {
            return;
        }
        ByteBuffer blocks = allocate(count * BLOCK_LENGTH);
        int length = file.read(offset + headLength + (long) first * BLOCK_LENGTH, blocks);
        if (length < blocks.capacity()) {
            throw new IOException("index is truncated: offset=" + offset);
        }
        for (int start = 0; start < length; start += BLOCK_LENGTH) {
            if (blocks.getInt(start) != checksum(blocks, start + Integer.BYTES, start + BLOCK_LENGTH)) {
                throw new IOException("index is damaged: offset=" + (offset + start));
            }
            int entries = blocks.getInt(start + Integer.BYTES);
            for (int i = 1; i <= entries; i++) {
                long entry = blocks.getLong(start + i * Long.BYTES);
                if (keyOf(entry) == key) {
                    positions.addLong(base + ((entry & UNSIGNED) << UNIT_SHIFT));
                }
            }
        }
    }
}
