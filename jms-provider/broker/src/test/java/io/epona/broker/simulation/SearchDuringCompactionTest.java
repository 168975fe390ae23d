package io.epona.broker.simulation;

import static io.epona.broker.simulation.FullDiskScenario.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.SimulatedReaders;
import io.epona.testing.Seeds;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Searches must find every queued message, whatever compaction does meanwhile. */
class SearchDuringCompactionTest {
    private static final ModelDestinationName KEPT = ModelDestinationName.queue("kept");
    private static final ModelDestinationName GARBAGE = ModelDestinationName.queue("garbage");
    private static final ModelDestinationName FILLING = ModelDestinationName.queue("filling");
    private static final int COUNT = 10;

    private FullDiskScenario disk;
    private SimulatedNode broker;
    private SimulatedReaders readers;
    private WireAdmin admin;
    private ModelMessage lastKept;

    private void start(int segments, boolean isCluster) {
        disk = new FullDiskScenario(Seeds.any(), segments, isCluster);
        broker = disk.simulation().broker;
        readers = broker.site().store().readers();
        admin = new WireAdmin(disk.simulation());
        disk.vary((_, message) -> {
            lastKept = message.destination().equals(KEPT) ? message : lastKept;
            return message;
        });
    }

    /** Failing reads keep compaction from starting until the cluster has stopped committing. */
    private void dropTheOriginalsBeforeTheCopiesAreDurable() {
        start(100, true);
        disk.send(List.of(KEPT), COUNT, 1_000);
        disk.store(List.of(GARBAGE), 5_000, 8L * SEGMENT_LENGTH);
        readers.fail(true);
        disk.delete(GARBAGE);
        broker.await(() -> readers.failedCount() > 0, "failed read");
        assertEquals(0, disk.journal().oldestPosition());
        broker.holdCommits(true);
        readers.fail(false);
        broker.await(() -> disk.journal().oldestPosition() > 0, "compaction");
    }

    @Test
    void shouldListMessagesWhoseCopiesAreNotDurable() {
        dropTheOriginalsBeforeTheCopiesAreDurable();

        List<String> cells = admin.readReport("pastMessages", "queue://kept 0 0");

        assertEquals(COUNT, Collections.frequency(cells, "queue://kept"), cells::toString);
    }

    @Test
    void shouldTraceAMessageWhoseCopyIsNotDurable() {
        dropTheOriginalsBeforeTheCopiesAreDurable();

        List<String> cells = admin.readReport("messageTrace", WireMessages.messageId(lastKept));

        assertTrue(cells.contains("kept"), cells::toString);
    }

    @Test
    void shouldFindAMessageIfAFullDiskDropsWhatTheSearchIsReading() {
        start(24, false);
        disk.store(List.of(GARBAGE), 5_000, 4L * SEGMENT_LENGTH);
        disk.send(List.of(KEPT), 1, 1_000);
        disk.fill(List.of(FILLING), 5_000);
        readers.hold(true);

        assertTrue(admin.isStored(lastKept, () -> {
            broker.idle(100);
            disk.delete(GARBAGE);
            broker.await(() -> disk.journal().oldestPosition() > 0, "compaction");
            readers.hold(false);
        }));
    }
}
