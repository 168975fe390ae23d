package io.epona.broker.simulation;

import static io.epona.broker.simulation.FullDiskScenario.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.SimulatedReaders;
import io.epona.testing.Seeds;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Compaction drops a segment before the copies of its messages are durable. Searches must find those messages. */
class SearchDuringCompactionTest {
    private static final ModelDestinationName KEPT = ModelDestinationName.queue("kept");
    private static final ModelDestinationName GARBAGE = ModelDestinationName.queue("garbage");
    private static final int COUNT = 10;

    private final FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 100, true);
    private final SimulatedNode broker = disk.simulation().broker;
    private final List<ModelMessage> sent = new ArrayList<>();
    private WireAdmin admin;

    /** Failing reads keep compaction from starting until the cluster has stopped committing. */
    @BeforeEach
    void dropTheOriginalsWhileCommitsAreHeld() {
        admin = new WireAdmin(disk.simulation());
        disk.vary((index, message) -> {
            sent.add(message);
            return message;
        });
        disk.send(List.of(KEPT), COUNT, 1_000);
        disk.store(List.of(GARBAGE), 5_000, 8L * SEGMENT_LENGTH);
        SimulatedReaders readers = broker.site().store().readers();
        readers.fail(true);
        disk.delete(GARBAGE);
        broker.await(() -> readers.failedCount() > 0, "failed read");
        assertEquals(0, disk.journal().oldestPosition());
        broker.holdCommits(true);
        readers.fail(false);
        broker.await(() -> disk.journal().oldestPosition() > 0, "compaction");
    }

    @Test
    void shouldListEveryMessage() {
        List<String> cells = admin.readReport("pastMessages", "queue://kept 0 0");

        assertEquals(COUNT, Collections.frequency(cells, "queue://kept"), cells::toString);
    }

    @Test
    void shouldTraceAMessage() {
        List<String> cells = admin.readReport("messageTrace", WireMessages.messageId(sent.get(0)));

        assertTrue(cells.contains("kept"), cells::toString);
    }
}
