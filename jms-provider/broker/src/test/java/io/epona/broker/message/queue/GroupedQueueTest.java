package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that belong to groups. */
class GroupedQueueTest {
    private static final long ALL_DURABLE = Long.MAX_VALUE;
    private static final int PRIORITY = 4;
    private static final boolean LAST = true;

    private final DeadlineHeap<QueueEntryChunk> deadlines = new DeadlineHeap<>();
    private final MessageQueue queue = new MessageQueue(
            1, QueueName.ofQueue("orders"), true, _ -> {}, deadlines, new QueueMemory(QueueMemorySettings.UNPAGED));
    private long lastNumber;

    /** A consumer and its in-flight messages, by delivery id. */
    private final class Reader implements EntryByEntrySender {
        private final TreeMap<Long, Long> held = new TreeMap<>();
        private final List<Long> firsts = new ArrayList<>();
        private final Object session;
        private final QueueConsumer consumer;

        Reader(int credit) {
            this(credit, new Object(), null);
        }

        Reader(int credit, Object session, QueueEntryFilter filter) {
            this.session = session;
            consumer = new QueueConsumer(queue, this, filter);
            queue.attach(consumer);
            consumer.activate();
            consumer.addCredit(credit, 1 << 30);
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public Object session() {
            return session;
        }

        @Override
        public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
            held.put(deliveryId, chunk.number(index));
            if (MessageGroupKey.isFirst(chunk.group(index))) {
                firsts.add(chunk.number(index));
            }
        }

        List<Long> numbers() {
            return List.copyOf(held.values());
        }

        void acknowledge(int count) {
            for (int i = 0; i < count; i++) {
                long id = held.pollFirstEntry().getKey();
                consumer.takeInFlight(id, id, queue::remove);
            }
        }

        /** Requeues everything. The first message is delayed until {@code dueMs} unless that is 0. */
        void putBack(long dueMs) {
            boolean[] isFirst = {true};
            consumer.takeInFlight(Long.MIN_VALUE, Long.MAX_VALUE, (chunk, index) -> {
                if (isFirst[0] && dueMs != 0) {
                    chunk.setHistory(index, chunk.history(index) + 1);
                    queue.delay(chunk, index, dueMs);
                } else {
                    queue.requeue(chunk, index);
                }
                isFirst[0] = false;
            });
            held.clear();
        }
    }

    private void add(int... groups) {
        for (int group : groups) {
            add(group, false);
        }
    }

    private void add(int group, boolean isClosing) {
        add(group, isClosing, PRIORITY);
    }

    private void add(int group, boolean isClosing, int priority) {
        lastNumber++;
        queue.add(lastNumber, lastNumber * 8, 100, priority, 0, 0, QueueEntryAttributes.of(1, false, 0));
        if (group != 0) {
            queue.setLastGroup(priority, MessageGroupKey.of((long) group << 40, isClosing));
        }
    }

    private void dispatch(long nowMs) {
        for (QueueEntryChunk chunk = deadlines.pollDue(nowMs); chunk != null; chunk = deadlines.pollDue(nowMs)) {
            QueueEntryDeadlines.onDeadline(queue, chunk, nowMs, queue::remove, queue::remove, queue::remove);
        }
        QueueDispatchTurn turn = new QueueDispatchTurn();
        int left = 100_000;
        while (queue.dispatch(turn.begin(ALL_DURABLE, nowMs, 256, 1, queue::remove)) == DispatchStopReason.LIMIT) {
            assertTrue(--left > 0, "dispatching does not end");
        }
    }

    @Test
    void shouldGiveEachGroupToOneConsumerInOrder() {
        Reader first = new Reader(10);
        Reader second = new Reader(10);
        add(1, 2, 1, 1, 2, 0, 0);

        dispatch(0);

        assertEquals(List.of(1L, 3L, 4L, 6L), first.numbers());
        assertEquals(List.of(2L, 5L, 7L), second.numbers());
    }

    @Test
    void shouldLetOtherGroupsPassAGroupWhoseConsumerIsFull() {
        Reader first = new Reader(1);
        add(1, 1, 1, 2, 0);
        Reader second = new Reader(10);

        dispatch(0);
        assertEquals(List.of(1L), first.numbers());
        assertEquals(List.of(4L, 5L), second.numbers());

        first.consumer.addCredit(1, 1 << 20);
        dispatch(0);
        assertEquals(List.of(1L, 2L), first.numbers());

        first.acknowledge(2);
        dispatch(0);
        assertEquals(List.of(3L, 4L, 5L), second.numbers().stream().sorted().toList());
    }

    @Test
    void shouldBlockOnlyTheGroupOfADelayedMessage() {
        Reader reader = new Reader(2);
        add(1, 1);
        dispatch(0);
        reader.putBack(50);
        add(1, 2, 0);
        reader.consumer.addCredit(10, 1 << 20);

        dispatch(49);
        assertEquals(List.of(4L, 5L), reader.numbers());

        dispatch(50);
        assertEquals(List.of(4L, 5L, 1L, 2L, 3L), reader.numbers());
    }

    @Test
    void shouldNotWaitForAMessageThatExpiresBeforeItsNextDelivery() {
        queue.add(++lastNumber, 8, 100, PRIORITY, 40, 0, QueueEntryAttributes.of(1, false, 0));
        queue.setLastGroup(PRIORITY, MessageGroupKey.of(1L << 40, false));
        add(1);
        Reader reader = new Reader(1);
        dispatch(0);

        reader.putBack(50);
        reader.consumer.addCredit(1, 1 << 20);
        dispatch(0);

        assertEquals(List.of(2L), reader.numbers());
    }

    @Test
    void shouldRebalanceBusyGroupsOnceSettledAfterAConsumerJoins() {
        Reader first = new Reader(10);
        first.consumer.configureGroups(false, true);
        add(1, 2);
        dispatch(0);
        Reader second = new Reader(10);
        add(1, 2, 3);

        dispatch(0);
        assertEquals(List.of(1L, 2L, 5L), first.numbers());
        assertEquals(List.of(), second.numbers());

        first.acknowledge(2);
        dispatch(0);
        assertEquals(List.of(5L, 4L), first.numbers());
        assertEquals(List.of(3L), second.numbers());
    }

    @Test
    void shouldKeepTheOrderOfAnExclusiveConsumerWhenAStandbyJoins() {
        queue.setExclusive(true);
        Reader active = new Reader(10);
        active.consumer.configureGroups(false, true);
        add(1);
        dispatch(0);
        new Reader(10);
        add(1, 2);

        dispatch(0);

        assertEquals(List.of(1L, 2L, 3L), active.numbers());
    }

    @Test
    void shouldDeliverTheSkippedMessagesOfAGroupByPriority() {
        Reader first = new Reader(10);
        first.consumer.configureGroups(false, true);
        add(1);
        dispatch(0);
        Reader second = new Reader(10);
        for (int priority : new int[] {1, 6, 9, 9}) {
            add(1, false, priority);
        }
        dispatch(0);
        queue.detach(second.consumer);

        dispatch(0);

        assertEquals(List.of(1L, 4L, 5L, 3L, 2L), first.numbers());
    }

    @Test
    void shouldStopHoldingAGroupBackWhenTheConsumerThatJoinedHasLeft() {
        Reader first = new Reader(10);
        first.consumer.configureGroups(false, true);
        add(1);
        dispatch(0);
        Reader second = new Reader(10);
        add(1);
        dispatch(0);
        queue.detach(second.consumer);
        add(2, 1);

        dispatch(0);

        assertEquals(List.of(1L, 2L, 3L, 4L), first.numbers());
    }

    @Test
    void shouldNotWithholdMessagesThatATransactionNeedsToFinish() {
        Reader first = new Reader(2);
        first.consumer.configureGroups(false, true);
        add(1, 1, 1);
        dispatch(0);
        new Reader(10);
        first.consumer.addCredit(10, 1 << 20);
        dispatch(0);
        assertEquals(List.of(1L, 2L), first.numbers());

        first.consumer.onStarved();
        dispatch(0);

        assertEquals(List.of(1L, 2L, 3L), first.numbers());
    }

    @Test
    void shouldLetASessionContinueAGroupAfterClosingItsConsumer() {
        Object session = new Object();
        Reader closed = new Reader(1, session, null);
        add(1, 1);
        dispatch(0);
        queue.detach(closed.consumer);

        Reader other = new Reader(10);
        dispatch(0);
        assertEquals(List.of(), other.numbers());

        Reader next = new Reader(10, session, null);
        dispatch(0);
        assertEquals(List.of(2L), next.numbers());
    }

    @Test
    void shouldLetASessionContinueAGroupAfterAConsumerThatReceivedNothing() {
        Object session = new Object();
        Reader closed = new Reader(10, session, null);
        add(1);
        dispatch(0);
        queue.detach(closed.consumer);
        queue.detach(new Reader(10, session, null).consumer);
        add(1);

        Reader other = new Reader(10);
        dispatch(0);
        assertEquals(List.of(), other.numbers());

        Reader next = new Reader(10, session, null);
        dispatch(0);
        assertEquals(List.of(2L), next.numbers());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMarkTheFirstMessageOfAnInheritedGroupOnlyIfTheGroupWasClosed(boolean isClosing) {
        Object session = new Object();
        Reader closed = new Reader(10, session, null);
        add(1, isClosing);
        dispatch(0);
        queue.detach(closed.consumer);
        Reader heir = new Reader(10, session, null);

        add(1);
        dispatch(0);

        assertEquals(List.of(2L), heir.numbers());
        assertEquals(isClosing ? List.of(2L) : List.of(), heir.firsts);
    }

    @Test
    void shouldLeaveAnInheritedGroupWithItsOpenConsumer() {
        Object session = new Object();
        Reader closed = new Reader(10, session, null);
        add(1);
        dispatch(0);
        queue.detach(closed.consumer);
        Reader heir = new Reader(10, session, null);
        Reader later = new Reader(10, session, null);

        add(1);
        dispatch(0);

        assertEquals(List.of(2L), heir.numbers());
        assertEquals(List.of(), later.numbers());
    }

    @Test
    void shouldLetAGroupWaitForTheBranchThatHasConsumedOneOfItsMessages() {
        Reader reader = new Reader(1);
        add(1, 1, 2);
        dispatch(0);
        List<Runnable> branch = new ArrayList<>();
        reader.consumer.takeInFlight(1, 1, (chunk, index) -> {
            chunk.holdGroup(index);
            branch.add(() -> queue.requeue(chunk, index));
        });
        reader.held.clear();
        reader.consumer.addCredit(10, 1 << 20);

        dispatch(0);
        assertEquals(List.of(3L), reader.numbers());

        branch.forEach(Runnable::run);
        dispatch(0);
        assertEquals(List.of(3L, 1L, 2L), reader.numbers());
    }

    @Test
    void shouldMarkTheFirstMessageOfAGroupAtAConsumer() {
        Reader reader = new Reader(10);
        add(1, 1);
        add(1, LAST);
        add(1, 0);
        dispatch(0);
        assertEquals(List.of(1L, 4L), reader.firsts);

        reader.putBack(0);
        reader.firsts.clear();
        dispatch(0);
        reader.consumer.addCredit(10, 1 << 20);
        dispatch(0);

        assertEquals(List.of(1L, 4L), reader.firsts);
    }

    @Test
    void shouldGiveAConnectionConsumerOneMessageOfAGroupAtATime() {
        Reader reader = new Reader(10);
        reader.consumer.configureGroups(true, true);
        add(1, 1, 2);

        dispatch(0);
        assertEquals(List.of(1L, 3L), reader.numbers());

        reader.acknowledge(1);
        dispatch(0);
        assertEquals(List.of(3L, 2L), reader.numbers());
    }

    @Test
    void shouldLetConsumersWithSelectorsTakeTurnsInAGroup() {
        Reader odd = new Reader(10, new Object(), (chunk, index) -> chunk.number(index) % 2 == 1);
        Reader even = new Reader(10, new Object(), (chunk, index) -> chunk.number(index) % 2 == 0);
        add(1, 1, 1, 1);

        dispatch(0);
        assertEquals(List.of(1L, 3L), odd.numbers());
        assertEquals(List.of(), even.numbers());

        odd.acknowledge(2);
        dispatch(0);
        assertEquals(List.of(2L, 4L), even.numbers());
    }

    /** Returns a consumer without credit that has received one message of the sticky group 1. */
    private Reader stickyOwner(boolean isClosing) {
        queue.setStickyGroups(true);
        Reader owner = new Reader(1);
        add(1, isClosing);
        dispatch(0);
        return owner;
    }

    @ParameterizedTest
    @ValueSource(strings = {"close", "timeout", "setting"})
    void shouldKeepAStickyGroupFromOtherConsumersUntilItIsPassedOn(String cause) {
        Reader owner = stickyOwner(false);
        owner.acknowledge(1);
        Reader other = new Reader(10);
        add(1, 2, 1);
        dispatch(0);
        assertEquals(List.of(3L), other.numbers());

        switch (cause) {
            case "close" -> queue.detach(owner.consumer);
            case "timeout" -> owner.consumer.suspend(0);
            default -> queue.setStickyGroups(false);
        }
        dispatch(0);

        assertEquals(List.of(3L, 2L, 4L), other.numbers());
        assertEquals(List.of(3L, 2L), other.firsts);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "true, 0", "false, 100", "true, 100"})
    void shouldRedeliverAStickyGroupToItsConsumer(boolean isClosing, long dueMs) {
        Reader owner = stickyOwner(isClosing);
        new Reader(10);

        owner.putBack(dueMs);
        dispatch(dueMs);
        owner.consumer.addCredit(1, 1 << 20);
        dispatch(dueMs);

        assertEquals(List.of(1L), owner.numbers());
    }

    @Test
    void shouldPassOnTheLastMessageOfAStickyGroupAtATimeout() {
        Reader owner = stickyOwner(LAST);
        Reader other = new Reader(10);

        owner.consumer.suspend(0);
        owner.putBack(0);
        dispatch(0);

        assertEquals(List.of(1L), other.numbers());
    }

    @Test
    void shouldAssignAStickyGroupAgainOnceItsLastMessageIsConsumed() {
        stickyOwner(LAST).acknowledge(1);
        Reader other = new Reader(10);

        add(1);
        dispatch(0);

        assertEquals(List.of(2L), other.numbers());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldUnpinTheLeastRecentlyUsedGroupsOnlyBeyondTheBudget(boolean hasRoom) {
        queue.memory.pinBudget().setLimit(hasRoom ? 1 << 20 : 0);
        stickyOwner(false).acknowledge(1);
        add(1);
        Reader other = new Reader(0);
        int newGroups = 5 * GroupPinBudget.GUARANTEED_COUNT;

        for (int i = 1; i <= newGroups; i++) {
            other.consumer.addCredit(3, 1 << 20);
            add(2, 2 + i * 1_000_003);
            dispatch(0);
            other.acknowledge(other.held.size());
        }

        assertEquals(hasRoom ? 1 : 0, queue.messageCount(), "messages that wait for the first consumer");
        assertEquals(newGroups + (hasRoom ? 1 : 2), other.firsts.size(), "group 2 is assigned only once");
        assertEquals(hasRoom, queue.dispatcher().groups().spareBytes() > 100_000);
    }

    @Test
    void shouldForgetGroupsWithTheLastConsumerOfAnEmptyQueue() {
        Reader reader = new Reader(10);
        add(1);
        dispatch(0);
        reader.acknowledge(1);

        queue.detach(reader.consumer);

        add(0);
        Reader other = new Reader(10);
        dispatch(0);
        assertEquals(List.of(2L), other.numbers());
        assertFalse(queue.isIdle());
    }
}
