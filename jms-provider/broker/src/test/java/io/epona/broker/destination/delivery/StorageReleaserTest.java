package io.epona.broker.destination.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalReads;
import io.epona.journal.SegmentJournal;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The storage of a deleted queue is released in short tasks, none of which waits for the disk. */
class StorageReleaserTest implements BrokerEventLoop, DurabilityListener, JournalReads {
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int CHUNK_CAPACITY = 8;

    /** So long that every chunk spans segments, and has to be read. */
    private static final int LENGTH = SEGMENT_LENGTH / 3;

    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Queue<Runnable> hangingReads = new ArrayDeque<>();
    private final Queue<Runnable> parked = new ArrayDeque<>();
    private final JournalReferenceCounts references = new JournalReferenceCounts();
    private final QueueMemory memory =
            new QueueMemory(new QueueMemorySettings(CHUNK_CAPACITY, 0, SimulatedScratchFile::new));
    private final MessageQueue queue = MessageQueue.unserved(1, "orders", memory);
    private final StorageReleaser releaser = new StorageReleaser(references, null, this, this);
    private SegmentJournal journal;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        JournalConfig config = JournalConfig.builder(directory)
                .segmentLength(SEGMENT_LENGTH)
                .level(DurabilityLevel.OS)
                .build();
        journal = SegmentJournal.open(config, _ -> {}, this);
        references.open(journal);
        memory.pager().open(this);
    }

    @AfterEach
    void close() {
        journal.close();
    }

    /** The messages share a few records. */
    private void fill(int count) {
        long[] positions = new long[8];
        for (int i = 0; i < positions.length; i++) {
            journal.claim(1, 0, LENGTH);
            positions[i] = journal.commit(true);
        }
        int traits = QueueEntryAttributes.of(1, false, 0);
        for (int number = 1; number <= count; number++) {
            long position = positions[number % positions.length];
            queue.add(number, position, 100, 0, 0, 0, traits);
            references.retain(position, QueueEntryAttributes.share(100, traits));
        }
    }

    @Test
    void shouldReleaseASmallQueueAtOnce() {
        fill(3);

        releaser.releaseAll(queue);

        assertFalse(releaser.isPending());
        assertEquals(0, journal.liveLength());
    }

    @Test
    void shouldEmptyALargeQueueAtOnceAndReadItsPagesLater() {
        fill(10_000);

        releaser.releaseAll(queue);
        run(tasks);

        assertEquals(0, queue.messageCount());
        assertEquals(0, memory.pager().readCount());
        assertTrue(releaser.isPending());
        while (releaser.isPending()) {
            long before = memory.pager().readCount();
            run(hangingReads);
            (parked.isEmpty() ? tasks : parked).remove().run();
            assertTrue(memory.pager().readCount() - before <= 32);
        }
        assertEquals(0, journal.liveLength());
        assertEquals(0, memory.pager().heapBytes());
    }

    private static void run(Queue<Runnable> all) {
        while (!all.isEmpty()) {
            all.remove().run();
        }
    }

    @Override
    public Pending start(int length, Runnable read) {
        boolean[] hasEnded = {false};
        hangingReads.add(() -> {
            read.run();
            hasEnded[0] = true;
        });
        return () -> hasEnded[0];
    }

    @Override
    public void park(Runnable resume) {
        parked.add(resume);
    }

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        tasks.add(task);
        return () -> tasks.remove(task);
    }

    @Override
    public void requestCycle() {
        // There are no duty cycles.
    }

    @Override
    public void onDurable(long position) {
        // Nothing waits for it.
    }

    @Override
    public void onFailed(Throwable cause) {
        throw new AssertionError(cause);
    }
}
