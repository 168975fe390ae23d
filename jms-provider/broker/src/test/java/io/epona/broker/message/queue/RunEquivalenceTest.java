package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** A queue whose messages share records must deliver exactly as one with a record, and so a run, for each message. */
class RunEquivalenceTest {
    private static final int SEEDS = 100;
    private static final int STEPS = 300;

    @TestFactory
    Stream<DynamicTest> shouldDeliverInRunsAsOneByOne() {
        return SeedTests.of(
                Seeds.series(50, SEEDS),
                seed -> assertEquals(new Scenario(seed, 1).run(), new Scenario(seed, 40).run()));
    }

    private static final class Scenario {
        private final Random random;
        private final int recordCount;
        private final MessageQueue queue;
        private final List<QueueConsumer> consumers = new ArrayList<>();
        private final List<String> events = new ArrayList<>();
        private final int groupCount;
        private long lastNumber;
        private long nowMs = 1_000;

        Scenario(long seed, int recordCount) {
            this.recordCount = recordCount;
            random = new Random(seed);
            groupCount = random.nextBoolean() ? 0 : 1 + random.nextInt(10);
            QueueMemory memory = new QueueMemory(QueueMemorySettings.UNPAGED);
            // A run does not foresee the room that its new groups will take.
            if (groupCount == 0 && random.nextBoolean()) {
                memory.deliveryBudget().setLimit(random.nextInt(5_000));
            }
            queue = new MessageQueue(1, QueueName.ofQueue("orders"), true, _ -> {}, new DeadlineHeap<>(), memory);
            for (int count = 1 + random.nextInt(3); count > 0; count--) {
                open();
            }
        }

        private void open() {
            int name = consumers.size();
            EntryByEntrySender sender = new EntryByEntrySender() {
                @Override
                public boolean isWritable() {
                    return true;
                }

                @Override
                public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
                    events.add("consumer=" + name + " id=" + deliveryId + " number=" + chunk.number(index) + " group="
                            + chunk.group(index));
                }
            };
            QueueConsumer consumer = new QueueConsumer(
                    queue, sender, random.nextInt(6) == 0 ? (chunk, index) -> chunk.number(index) % 3 != 0 : null);
            // The line is sorted by priority only between runs, and a group's owner may receive a run out of turn.
            consumer.setPriority(groupCount == 0 && random.nextInt(6) == 0 ? 1 : 0);
            consumer.configureGroups(random.nextInt(6) == 0, random.nextBoolean());
            consumer.limitInFlight(1 + random.nextInt(300));
            queue.attach(consumer);
            consumer.activate();
            consumers.add(consumer);
        }

        List<String> run() {
            for (int step = 0; step < STEPS; step++) {
                QueueConsumer consumer = consumers.get(random.nextInt(consumers.size()));
                switch (random.nextInt(5)) {
                    case 0 -> add();
                    case 1 -> consumer.addCredit(random.nextInt(60), random.nextInt(9_000));
                    case 2 -> consumer.takeInFlight(0, random.nextInt(3 * events.size() + 1), this::settle);
                    default -> dispatch();
                }
                if (random.nextInt(STEPS) == 0) {
                    open();
                }
            }
            return events;
        }

        private void add() {
            int priority = random.nextInt(5) == 0 ? 9 : 4;
            for (int count = random.nextInt(40); count > 0; count--) {
                lastNumber += random.nextInt(30) == 0 ? 2 : 1;
                long expirationMs = random.nextInt(30) == 0 ? nowMs + random.nextInt(5) : 0;
                int traits = QueueEntryAttributes.of(1, false, 0);
                queue.add(lastNumber, lastNumber / recordCount, random.nextInt(300), priority, expirationMs, 0, traits);
                long group = random.nextInt(groupCount + 1);
                if (group != 0) {
                    queue.setLastGroup(priority, MessageGroupKey.of(group << 40, random.nextInt(10) == 0));
                }
            }
        }

        private void settle(QueueEntryChunk chunk, int index) {
            if (random.nextInt(4) == 0) {
                chunk.setHistory(index, chunk.history(index) + 1);
                queue.requeue(chunk, index);
            } else {
                queue.remove(chunk, index);
            }
        }

        /**
         * The clock is fast enough for the consumers to count as slow, so that they take turns with single messages.
         */
        private void dispatch() {
            nowMs += random.nextInt(4) == 0 ? 10_000 : 0;
            long durableNumber = random.nextBoolean() ? Long.MAX_VALUE : lastNumber / 40 * 40;
            QueueEntryVisitor expire = (chunk, index) -> {
                events.add("expired=" + chunk.number(index));
                queue.remove(chunk, index);
            };
            QueueDispatchTurn turn = new QueueDispatchTurn();
            turn.begin(durableNumber / recordCount, nowMs, 1 + random.nextInt(100), 1, expire);
            events.add("stopped=" + queue.dispatch(turn));
        }
    }
}
