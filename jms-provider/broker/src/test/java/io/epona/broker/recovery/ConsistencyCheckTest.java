package io.epona.broker.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.ReclaimedMessageLocks;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.users.Users;
import io.epona.buffer.NioBuffer;
import io.epona.journal.SimulatedJournal;
import io.epona.protocol.Durability;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The audit finds planted faults, and stale references throw. */
class ConsistencyCheckTest {
    private static final int LENGTH = 100;
    private static final int TRAITS = QueueEntryAttributes.of(1, false, 0);
    private static final int SHARE = QueueEntryAttributes.share(LENGTH, TRAITS);

    private final SimulatedJournal journal = new SimulatedJournal(new Random(1), () -> 1);
    private final NioBuffer body = NioBuffer.growable(LENGTH);
    private BrokerState state;
    private InMemoryMessageStore memory;
    private MessageQueue queue;
    private QueueEntryChunk chunk;
    private long position;
    private long slot;

    /** A queue with one message in the journal, at index 0, and one in memory. */
    @BeforeEach
    void fill() throws Exception {
        CoreSettings settings = new CoreSettings(
                Limits.defaults(),
                0,
                true,
                Durability.FSYNC,
                DestinationSettings.DEFAULT,
                Users.none(),
                CoreSettings.XaSettings.DEFAULT);
        state = BrokerState.empty(
                settings,
                new DestinationPolicyResolver(settings.destinations()),
                new DeadlineHeap<>(),
                _ -> {},
                () -> 1);
        state.open(journal);
        memory = state.memory();
        queue = state.destinations().createQueue("orders");
        position = append(LENGTH);
        journal.retain(position, SHARE);
        queue.add(1, position, LENGTH, 0, 0, 0, TRAITS);
        slot = memory.store(new StoredMessage(body, 0, LENGTH));
        queue.add(2, ~slot, LENGTH, 0, 0, 0, TRAITS);
        chunk = queue.entries().chunkAfter(0, 0);
        assertEquals(List.of(), audit(_ -> {}));
    }

    private long append(int length) {
        journal.claim(1, 0, length);
        return journal.commit(true);
    }

    private long appendToNextSegment() {
        append(journal.segmentLength());
        return append(LENGTH);
    }

    private List<String> audit(Consumer<ReferenceCountCheck> clients) {
        return new ConsistencyCheck(state, journal, List.of()).run(clients);
    }

    private void assertFinds(String problem) {
        assertFinds(problem, _ -> {});
    }

    private void assertFinds(String problem, Consumer<ReferenceCountCheck> clients) {
        List<String> found = audit(clients);
        assertTrue(found.stream().anyMatch(line -> line.startsWith(problem)), found::toString);
    }

    @Test
    void shouldFindAMissingSegmentReference() {
        journal.release(position, 0);
        assertFinds("segment references differ: position=64 live=0 recomputed=1");
    }

    @Test
    void shouldFindAReferenceCountedInTheWrongSegment() {
        journal.release(position, SHARE);
        journal.retain(appendToNextSegment(), SHARE);
        assertEquals(2, audit(_ -> {}).size());
    }

    @Test
    void shouldFindAMessageInADroppedSegment() {
        journal.release(position, SHARE);
        journal.dropBefore(appendToNextSegment());
        assertFinds("message is outside the log: queue=orders number=1");
    }

    @Test
    void shouldFindALeakedSlot() {
        memory.store(new StoredMessage(body, 0, LENGTH));
        assertFinds("memory slot references differ: slot=1 live=1 recomputed=0");
    }

    @Test
    void shouldFindAnEntryWhoseSlotWasReused() {
        memory.release(slot);
        long next = memory.store(new StoredMessage(body, 0, LENGTH));
        assertFinds("stale reference to a released memory slot", check -> check.addSlot(next));
    }

    @Test
    void shouldFindAMessageInFlightThatNobodyHolds() {
        ReclaimedMessageLocks.lockNumber(queue, 1, (_, _) -> {});
        assertFinds("count of held messages differs: queue=orders");
        assertEquals(List.of(), audit(check -> check.addInFlight(chunk, 0)));
    }

    @Test
    void shouldFindAMessageWithTwoHolders() {
        ReclaimedMessageLocks.lockNumber(queue, 1, (_, _) -> {});
        assertFinds("message has two holders", check -> {
            check.addInFlight(chunk, 0);
            check.addInFlight(chunk, 0);
        });
    }

    @Test
    void shouldFindAWrongCounter() {
        // Counts a delayed message that is not delayed once recovery has replaced it.
        queue.delay(chunk, 0, 1_000);
        queue.recovery().restoreRequeued(1, 1, 0);
        assertFinds("delayed count differs: queue=orders live=1 recomputed=0");
    }

    @Test
    void shouldFindAConsumerThatItsQueueDoesNotCount() {
        assertFinds("consumer count differs: queue=orders live=0 recomputed=1", check -> check.addConsumer(queue));
    }

    @Test
    void shouldFindADeletedQueueThatIsStillRegistered() {
        queue.retire();
        assertFinds("deleted queue is still registered: queue=orders");
    }

    @Test
    void shouldRejectAStaleSlotHandle() {
        memory.release(slot);
        long next = memory.store(new StoredMessage(body, 0, 1));

        assertEquals((int) slot, (int) next, "the slot is reused");
        assertThrows(IllegalStateException.class, () -> memory.message(slot, new NioBuffer()));
        assertThrows(IllegalStateException.class, () -> memory.retain(slot, 1));
        assertThrows(IllegalStateException.class, () -> memory.release(slot));
        assertEquals(1, memory.length(next));
    }

    @Test
    void shouldRejectAStaleEntryHandle() {
        int handle = chunk.handle(0);
        queue.recovery().removeNumber(1);
        assertThrows(IllegalStateException.class, () -> chunk.resolve(handle));
        queue.recovery().removeNumber(2);
        queue.add(3, position, LENGTH, 0, 0, 0, TRAITS);

        assertEquals(3, chunk.number(chunk.resolve(chunk.handle(0))), "the index is reused");
        assertThrows(IllegalStateException.class, () -> chunk.resolve(handle));
    }

    @Test
    void shouldRejectAStaleQueue() {
        int handle = chunk.handle(0);
        state.destinations().deleteQueue(queue);

        assertThrows(IllegalStateException.class, () -> chunk.resolve(handle));
        assertThrows(IllegalStateException.class, () -> queue.add(3, position, LENGTH, 0, 0, 0, TRAITS));
    }
}
