package io.epona.broker.message.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.JournalReads;
import io.epona.testing.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PageFileTest {
    private static final int PAGE = 4096;

    private final SimulatedScratchFile disk = new SimulatedScratchFile();
    private final PageFile file = new PageFile(disk);

    private record Written(PageFile.Page page, byte[] bytes) {}

    private PageFile.Page write() throws IOException {
        return file.write(new byte[PAGE], PAGE);
    }

    @Test
    void shouldKeepPagesOfAnySizeAndLeaveNoFile(@TempDir Path directory) throws IOException {
        long seed = Seeds.any();
        Random random = new Random(seed);
        List<Written> written = new ArrayList<>();
        try (TemporaryScratchFile real = new TemporaryScratchFile(directory)) {
            PageFile pages = new PageFile(real);
            for (int step = 0; step < 5_000; step++) {
                if (written.isEmpty() || random.nextInt(100) < (step < 2_500 ? 60 : 40)) {
                    byte[] bytes = new byte[1 + random.nextInt(1 << random.nextInt(15))];
                    random.nextBytes(bytes);
                    written.add(new Written(pages.write(bytes, bytes.length), bytes));
                } else {
                    Written one = written.remove(random.nextInt(written.size()));
                    assertEquals(ByteBuffer.wrap(one.bytes()), pages.read(one.page()), "seed=" + seed);
                    pages.free(one.page());
                }
            }
            assertEquals(written.size(), pages.pageCount(), "seed=" + seed);
        }

        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(), files.toList());
        }
    }

    @Test
    void shouldReuseTheSpaceOfAMovingBacklog() throws IOException {
        Queue<PageFile.Page> pages = new ArrayDeque<>();
        for (int i = 0; i < 10_000; i++) {
            pages.add(write());
            if (pages.size() > 100) {
                file.free(pages.remove());
            }
        }

        assertTrue(disk.length() <= 2 * 102 * PAGE, "length=" + disk.length());
    }

    @Test
    void shouldShrinkToThePagesThatRemain() throws IOException {
        PageFile.Page first = write();
        List<PageFile.Page> later = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            later.add(write());
        }

        later.forEach(file::free);

        assertEquals(PAGE, disk.length());
        assertEquals(PAGE, file.read(first).remaining());
    }

    @Test
    void shouldFillGapsOnAFullDisk() throws IOException {
        disk.setSpace(4 * PAGE + PAGE / 2);
        List<PageFile.Page> pages = List.of(write(), write(), write(), write());
        assertThrows(IOException.class, this::write);

        file.free(pages.get(1));

        assertEquals(pages.get(1).block(), write().block());
        assertEquals(4, file.pageCount());
    }

    @Test
    void shouldRejectADamagedPage() throws IOException {
        PageFile.Page page = write();
        disk.flipBit(PAGE - 1);

        Exception error = assertThrows(UncheckedIOException.class, () -> file.read(page));

        assertTrue(error.getMessage().contains("checksum does not match"), error::getMessage);
    }

    @Test
    void shouldIgnoreTheReadOfAPageThatWasFreedAndOverwritten() throws IOException {
        List<Runnable> reads = deferReads();
        disk.setSpace(PAGE);
        PageFile.Page freed = write();
        assertFalse(file.fetch(freed));
        reads.get(0).run();

        file.free(freed);
        PageFile.Page successor = file.write(new byte[] {1}, 1);

        assertEquals(freed.block(), successor.block());
        assertFalse(file.fetch(successor));
        reads.get(1).run();
        reads.clear();
        disk.truncate(0);
        assertTrue(file.fetch(successor));
        assertEquals(ByteBuffer.wrap(new byte[] {1}), file.read(successor));
    }

    @Test
    void shouldServeMoreWaitingReadersThanItKeepsPages() throws IOException {
        List<Runnable> reads = deferReads();
        List<PageFile.Page> pages = new ArrayList<>();
        for (int i = 0; i <= PageLoads.MAX_COUNT; i++) {
            pages.add(write());
            assertFalse(file.fetch(pages.get(i)));
        }

        reads.forEach(Runnable::run);
        reads.clear();

        for (PageFile.Page page : pages) {
            assertTrue(file.fetch(page));
            assertEquals(PAGE, file.read(page).remaining());
        }
    }

    /** A read counts as ended once it is removed from the list. */
    private List<Runnable> deferReads() {
        List<Runnable> reads = new ArrayList<>();
        file.open(new JournalReads() {
            @Override
            public Pending start(int length, Runnable read) {
                reads.add(read);
                return () -> !reads.contains(read);
            }
        });
        return reads;
    }
}
