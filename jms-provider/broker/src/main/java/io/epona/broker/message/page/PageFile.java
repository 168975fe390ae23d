package io.epona.broker.message.page;

import io.epona.journal.JournalReads;
import io.epona.logging.AsyncLogger;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * Stores checksummed pages of any size in a {@link ScratchFile}. A page takes consecutive blocks, which are found by
 * next fit; the search starts over once half of the file is free. Writes block on the file, and so does the read of a
 * page that was not fetched. Not thread-safe.
 */
public final class PageFile {
    private static final AsyncLogger LOGGER = AsyncLogger.of(PageFile.class);

    private static final int BLOCK = 256;

    /**
     * Freeing a file's space delays the journal's fsyncs, so the file shrinks only in steps of this many blocks or
     * more.
     */
    private static final int MIN_TRUNCATED_BLOCKS = 16 * 1024 * 1024 / BLOCK;

    private final ScratchFile file;
    private final BitSet used = new BitSet();
    private final CRC32C checksum = new CRC32C();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private int usedBlocks;
    private int fileBlocks;
    private int searchStart;
    private int pageCount;
    /** Null while all reads block. */
    private PageLoads loads;

    /** The address of a page, and the checksum of its content. */
    public record Page(int block, int length, int checksum) {
        long offset() {
            return (long) block * BLOCK;
        }
    }

    public PageFile(ScratchFile file) {
        this.file = file;
    }

    /** From now on, pages can be fetched. */
    public void open(JournalReads reads) {
        loads = new PageLoads(file, reads);
    }

    /**
     * Whether {@link #read} would not wait for the disk. If not, the caller may {@linkplain JournalReads#park park}.
     */
    public boolean fetch(Page page) {
        return loads == null || loads.fetch(page);
    }

    /** Starts to load a page that will soon be fetched. */
    public void readAhead(Page page) {
        if (loads != null) {
            loads.readAhead(page);
        }
    }

    /** The size of the file. */
    public long length() {
        return (long) fileBlocks * BLOCK;
    }

    /** The number of pages that have not been freed. */
    public int pageCount() {
        return pageCount;
    }

    /**
     * Stores the first bytes of an array, at least one.
     *
     * @throws IOException if the disk is full or fails; all other pages stay valid
     */
    public Page write(byte[] bytes, int length) throws IOException {
        int count = blocksOf(length);
        int block = findFree(searchStart, count);
        if (block + count > fileBlocks && usedBlocks < fileBlocks / 2) {
            block = findFree(0, count);
        }
        try {
            write(block, bytes, length);
        } catch (IOException e) {
            // A full disk may still have room for the page in a gap of the file.
            int gap = findFree(0, count);
            if (gap == block) {
                throw e;
            }
            block = gap;
            write(block, bytes, length);
        }
        used.set(block, block + count);
        usedBlocks += count;
        searchStart = block + count;
        fileBlocks = Math.max(fileBlocks, searchStart);
        pageCount++;
        return new Page(block, length, checksumOf(bytes, length));
    }

    private void write(int block, byte[] bytes, int length) throws IOException {
        file.write((long) block * BLOCK, ByteBuffer.wrap(bytes, 0, length));
    }

    private int findFree(int from, int count) {
        int start = used.nextClearBit(from);
        for (int end = used.nextSetBit(start); end >= 0 && end - start < count; end = used.nextSetBit(start)) {
            start = used.nextClearBit(end);
        }
        return start;
    }

    /**
     * Reads a page into a heap buffer, which is valid until the next call.
     *
     * @throws UncheckedIOException if the page cannot be read or is damaged
     */
    public ByteBuffer read(Page page) {
        if (buffer.capacity() < page.length()) {
            buffer = ByteBuffer.allocate(page.length());
        }
        long offset = page.offset();
        try {
            buffer.clear().limit(page.length());
            if (loads == null || !loads.copy(page, buffer)) {
                file.read(offset, buffer);
            }
            if (checksumOf(buffer.array(), page.length()) != page.checksum()) {
                throw new IOException("checksum does not match");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "queue page cannot be read, a restart rebuilds it from the journal: offset=" + offset + " cause="
                            + FileErrors.describe(e),
                    e);
        }
        return buffer.flip();
    }

    /** Makes the space of a page reusable. */
    public void free(Page page) {
        assert used.get(page.block()) : "page was freed twice";
        if (loads != null) {
            loads.forget(page);
        }
        int count = blocksOf(page.length());
        used.clear(page.block(), page.block() + count);
        usedBlocks -= count;
        pageCount--;
        if (fileBlocks - used.length() >= Math.max(MIN_TRUNCATED_BLOCKS, fileBlocks / 2)) {
            truncate();
        }
    }

    private void truncate() {
        fileBlocks = used.length();
        searchStart = 0;
        try {
            file.truncate(length());
        } catch (IOException e) {
            LOGGER.warn("page file cannot be shortened: cause={}", FileErrors.describe(e));
        }
    }

    private static int blocksOf(int length) {
        return (length + BLOCK - 1) / BLOCK;
    }

    private int checksumOf(byte[] bytes, int length) {
        checksum.reset();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }
}
