package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.page.SimulatedScratchFile;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Random work on a queue with groups against what must always hold; {@code -Depona.seed=n} repeats a trial. */
class GroupModelTest {
    private static final int RUNS = 300;
    private static final int STEPS = 3_000;

    @TestFactory
    Stream<DynamicTest> shouldKeepEachGroupExclusiveAndInOrder() {
        return SeedTests.of(Seeds.series(10, RUNS), seed -> new Trial(seed, false).run());
    }

    @TestFactory
    Stream<DynamicTest> shouldKeepAStickyGroupWithItsConsumer() {
        return SeedTests.of(Seeds.series(3, RUNS / 3), seed -> new Trial(seed, true).run());
    }

    /** A message's state: READY, DELAYED after a requeue, or LOCKED by a reader (null for a branch). */
    private record ModelEntry(int group, int priority, QueueEntryState state, Object holder) {
        ModelEntry now(QueueEntryState next, Object newHolder) {
            return new ModelEntry(group, priority, next, newHolder);
        }
    }

    private static final class Trial {
        private final Random random;
        private final DeadlineHeap<QueueEntryChunk> deadlines = new DeadlineHeap<>();
        private final SparseChunkCompactor compactor;
        private final MessageQueue queue;
        private final TreeMap<Long, ModelEntry> entries = new TreeMap<>();
        private final List<Reader> readers = new ArrayList<>();
        private final List<Runnable> branch = new ArrayList<>();
        private final Map<Integer, Reader> pins = new HashMap<>();
        private final boolean isSticky;
        private final int groupCount;
        private long lastNumber;
        /** Starts late enough that no due time is {@link QueueEntryDeadlines#DEAD_LETTER_DUE_MS}. */
        private long nowMs = 1_000;

        Trial(long seed, boolean isSticky) {
            this.isSticky = isSticky;
            random = new Random(seed);
            groupCount = 1 + random.nextInt(20);
            int chunkCapacity = random.nextBoolean() ? QueueEntryChunk.CAPACITY : 4 << random.nextInt(3);
            QueueMemory memory = new QueueMemory(
                    new QueueMemorySettings(chunkCapacity, 0, seed % 8 == 0 ? SimulatedScratchFile::new : null));
            compactor = memory.compactor();
            queue = new MessageQueue(1, QueueName.ofQueue("orders"), true, _ -> {}, deadlines, memory);
            queue.setStickyGroups(isSticky);
        }

        private final class Reader implements EntryByEntrySender {
            private final boolean isSelective = random.nextInt(4) == 0;
            private final int remainder = random.nextInt(3);
            private final Map<Long, Long> held = new TreeMap<>();
            private final QueueConsumer consumer = new QueueConsumer(
                    queue, this, isSelective ? (chunk, index) -> chunk.number(index) % 3 != remainder : null);

            void open() {
                queue.attach(consumer);
                consumer.activate();
                consumer.configureGroups(random.nextInt(6) == 0, random.nextBoolean());
            }

            @Override
            public boolean isWritable() {
                return true;
            }

            @Override
            public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
                long number = chunk.number(index);
                ModelEntry entry = entries.get(number);
                assertEquals(QueueEntryState.READY, entry.state(), "number=" + number);
                if (entry.group() != 0) {
                    check(number, entry);
                    boolean isClosing = MessageGroupKey.isClosing(chunk.group(index));
                    Reader pinned = pins.put(entry.group(), isClosing ? null : this);
                    assertFalse(isSticky && pinned != this && readers.contains(pinned), "moved: number=" + number);
                }
                held.put(deliveryId, number);
                entries.put(number, entry.now(QueueEntryState.LOCKED, this));
            }

            private void check(long number, ModelEntry entry) {
                entries.forEach((other, at) -> {
                    boolean isFree = at.group() != entry.group()
                            || at.state() == QueueEntryState.LOCKED && at.holder() == this
                            || at.state() == QueueEntryState.READY
                                    && (isSelective || other >= number || at.priority() != entry.priority());
                    if (!isFree) {
                        throw new AssertionError("number=" + number + " " + entry + " before=" + other + " " + at);
                    }
                });
            }

            void settle(int count) {
                for (long id : List.copyOf(held.keySet()).subList(0, Math.min(count, held.size()))) {
                    long number = held.remove(id);
                    int outcome = random.nextInt(20);
                    consumer.takeInFlight(id, id, (chunk, index) -> {
                        if (outcome == 0) {
                            chunk.holdGroup(index);
                            entries.put(number, entries.get(number).now(QueueEntryState.LOCKED, null));
                            int handle = chunk.handle(index);
                            branch.add(() -> end(chunk, chunk.resolve(handle), random.nextBoolean()));
                        } else {
                            end(chunk, index, true);
                        }
                    });
                }
            }

            void putBack() {
                held.clear();
                consumer.takeInFlight(Long.MIN_VALUE, Long.MAX_VALUE, (chunk, index) -> end(chunk, index, false));
            }
        }

        /** Consumes an in-flight message, or requeues it with or without a delay. */
        private void end(QueueEntryChunk chunk, int index, boolean isConsumed) {
            long number = chunk.number(index);
            if (isConsumed) {
                entries.remove(number);
                queue.remove(chunk, index);
            } else if (random.nextInt(3) == 0) {
                chunk.setHistory(index, chunk.history(index) + 1);
                entries.put(number, entries.get(number).now(QueueEntryState.DELAYED, null));
                queue.delay(chunk, index, nowMs + 1 + random.nextInt(50));
            } else {
                entries.put(number, entries.get(number).now(QueueEntryState.READY, null));
                queue.requeue(chunk, index);
            }
        }

        private void add() {
            int priority = random.nextInt(5) == 0 ? 9 : 4;
            int group = random.nextInt(groupCount + 1);
            lastNumber += 1 + random.nextInt(2);
            entries.put(lastNumber, new ModelEntry(group, priority, QueueEntryState.READY, null));
            queue.add(lastNumber, lastNumber / 16 * 8, 100, priority, 0, 0, QueueEntryAttributes.of(1, false, 0));
            if (group != 0) {
                queue.setLastGroup(priority, MessageGroupKey.of((long) group << 40, random.nextInt(10) == 0));
            }
        }

        private void dispatch() {
            QueueEntryVisitor nothingExpires = (chunk, index) -> {
                throw new AssertionError("expired: number=" + chunk.number(index));
            };
            for (QueueEntryChunk chunk = deadlines.pollDue(nowMs); chunk != null; chunk = deadlines.pollDue(nowMs)) {
                for (int i = 0; i < chunk.size(); i++) {
                    if (chunk.state(i) == QueueEntryState.DELAYED && chunk.dueMs(i) <= nowMs) {
                        entries.computeIfPresent(chunk.number(i), (_, entry) -> entry.now(QueueEntryState.READY, null));
                    }
                }
                QueueEntryDeadlines.onDeadline(queue, chunk, nowMs, nothingExpires, nothingExpires, nothingExpires);
            }
            QueueDispatchTurn turn = new QueueDispatchTurn();
            int left = 10_000;
            while (queue.dispatch(turn.begin(Long.MAX_VALUE, nowMs, 50, 1, nothingExpires))
                    == DispatchStopReason.LIMIT) {
                if (--left == 0) {
                    throw new AssertionError("dispatching does not end");
                }
            }
        }

        private void step() {
            int action = random.nextInt(100);
            Reader reader = readers.isEmpty() ? null : readers.get(random.nextInt(readers.size()));
            if (action < 40) {
                add();
            } else if (action < 42 || reader == null) {
                Reader opened = new Reader();
                readers.add(opened);
                opened.open();
            } else if (action < 44) {
                close(reader);
            } else if (action < 60) {
                reader.consumer.addCredit(random.nextInt(10), 1 << 20);
            } else if (action < 80) {
                reader.settle(random.nextInt(6));
            } else if (action < 85) {
                reader.putBack();
            } else if (action < 87) {
                reader.consumer.onStarved();
            } else if (action < 90) {
                branch.forEach(Runnable::run);
                branch.clear();
            } else if (action < 92) {
                removeAnyReady();
            } else if (action < 93 && isSticky) {
                reader.consumer.suspend(0);
                reader.putBack();
                pins.values().removeIf(reader::equals);
            } else {
                nowMs += random.nextInt(10);
            }
            compactor.run();
            if (random.nextInt(3) > 0) {
                dispatch();
            }
        }

        private void close(Reader reader) {
            queue.detach(reader.consumer);
            reader.putBack();
            readers.remove(reader);
        }

        /** As an administrator or expiry would. */
        private void removeAnyReady() {
            Map.Entry<Long, ModelEntry> any = entries.ceilingEntry((long) (random.nextDouble() * lastNumber));
            if (any != null && any.getValue().state() == QueueEntryState.READY) {
                entries.remove(any.getKey());
                queue.entries().visit(any.getKey(), any.getValue().priority(), queue::remove);
            }
        }

        void run() {
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            for (Reader reader : List.copyOf(readers)) {
                // It would keep the messages of its groups that it does not select.
                if (isSticky && reader.isSelective) {
                    close(reader);
                }
            }
            Reader last = new Reader();
            while (last.isSelective) {
                last = new Reader();
            }
            last.open();
            readers.add(last);
            for (int round = 0; !entries.isEmpty(); round++) {
                if (round == 10_000) {
                    throw new AssertionError("left: " + new HashMap<>(entries));
                }
                branch.forEach(Runnable::run);
                branch.clear();
                nowMs += 10;
                readers.forEach(each -> each.consumer.addCredit(100, 1 << 20));
                dispatch();
                readers.forEach(each -> each.settle(Integer.MAX_VALUE));
            }
            assertEquals(0, queue.messageCount());
        }
    }
}
