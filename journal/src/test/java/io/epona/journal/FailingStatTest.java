package io.epona.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.SegmentHeader;
import io.epona.testing.FailingStat;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A journal whose files cannot be examined does not open without them. */
class FailingStatTest {
    private static List<ExpectedRecord> fill(TestJournal journal) {
        try (journal) {
            for (int i = 0; i < 8; i++) {
                journal.appendGroup(20_000);
                journal.flushAndAwait();
            }
            return journal.all();
        }
    }

    @Test
    void shouldRefuseToOpenUntilEverySegmentCanBeExamined(@TempDir Path root) throws Exception {
        Path directory = root.resolve("journal");
        JournalConfig config = JournalConfig.builder(directory)
                .segmentLength(TestJournal.SEGMENT_LENGTH)
                .writeBufferLength(4096)
                .hotTailLength(0)
                .build();
        List<ExpectedRecord> confirmed = fill(TestJournal.open(config));
        List<Path> segments;
        try (Stream<Path> files = Files.list(directory)) {
            segments = files.filter(
                            file -> SegmentHeader.isFileName(file.getFileName().toString()))
                    .toList();
        }

        for (Path segment : segments) {
            FailingStat failure = new FailingStat(segment, root);
            try (failure) {
                Exception refusal = assertThrows(
                        JournalOpenException.class,
                        () -> TestJournal.open(config).close());
                assertTrue(refusal.getMessage().contains("file=" + segment), refusal::getMessage);
            }
        }

        try (TestJournal journal = TestJournal.open(config)) {
            assertEquals(confirmed, journal.recovered);
        }
    }

    @Test
    void shouldLoseNothingWhicheverListingOfARecoveryFails() throws Exception {
        SimulatedDisk disk = new SimulatedDisk();
        List<ExpectedRecord> confirmed = fill(TestJournal.open(disk));
        AtomicInteger remaining = new AtomicInteger();
        StorageDirectory failingDisk = (StorageDirectory) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StorageDirectory.class}, (_, method, arguments) -> {
                    if (method.getName().equals("list") && remaining.decrementAndGet() == 0) {
                        throw new IOException("Input/output error");
                    }
                    try {
                        return method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });

        for (int failing = 1; remaining.get() <= 0; failing++) {
            remaining.set(failing);
            try {
                assertEquals(confirmed, TestJournal.recover(failingDisk));
            } catch (IOException e) {
                assertTrue(remaining.get() <= 0, e::toString);
            }
        }
    }
}
