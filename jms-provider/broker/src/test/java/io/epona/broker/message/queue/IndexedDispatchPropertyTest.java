package io.epona.broker.message.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.SelectorQueueFixture.Delivery;
import io.epona.broker.message.selector.RandomSelectors;
import io.epona.broker.message.selector.SampleMessage;
import io.epona.buffer.NioBuffer;
import io.epona.testing.AlsoExtended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Applies the same random operations to a queue that indexes its selectors and keeps the progress of closed consumers,
 * and to one that only evaluates them.
 */
class IndexedDispatchPropertyTest {
    private static final int STEPS = 1_000;

    /** The scan budget always lasts here, so even the order of the consumers' turns must be the same. */
    @TestFactory
    @AlsoExtended
    Stream<DynamicTest> shouldDeliverEachMessageToTheSameConsumerInTheSameOrder() {
        return SeedTests.of(Seeds.series(2, 40), seed -> new Trial(seed, false).run());
    }

    /** Long messages exhaust the budgets at different points, so the consumers do not compete here. */
    @TestFactory
    @AlsoExtended
    Stream<DynamicTest> shouldKeepTheOrderOfEachConsumerWhileTheIndexLags() {
        return SeedTests.of(Seeds.series(2, 40), seed -> new Trial(seed, true).run());
    }

    private static final class Trial {
        private final SelectorQueueFixture indexed = new SelectorQueueFixture(true, 8);
        private final SelectorQueueFixture plain = new SelectorQueueFixture(false, 8);
        private final Random random;
        private final RandomSelectors draw;
        private final boolean isLagging;
        private final boolean hasGroups;
        private final int consumerPriorities;
        private final int messagePriorities;
        private final List<String> recurring;
        private long lastNumber;
        private long nowMs = 100;

        Trial(long seed, boolean isLagging) {
            this.isLagging = isLagging;
            random = new Random(new SplittableRandom(seed).nextLong());
            draw = new RandomSelectors(random);
            hasGroups = random.nextBoolean() && !isLagging;
            recurring = Stream.generate(draw::selector).limit(3).toList();
            consumerPriorities = draw.pick(List.of(1, 1, 1, 3));
            messagePriorities = draw.pick(List.of(1, 3));
            indexed.memory.keyIndexBudget().setLimit(draw.pick(List.of(0, 1_000, 1_000_000)));
            boolean isSticky = random.nextBoolean();
            both(each -> each.queue.setStickyGroups(isSticky));
        }

        private void both(Consumer<SelectorQueueFixture> operation) {
            operation.accept(indexed);
            operation.accept(plain);
        }

        void run() {
            long durable = 0;
            for (int step = 0; step < STEPS; step++) {
                operate();
                if (random.nextInt(isLagging ? 10 : 3) == 0) {
                    durable = Math.max(durable, lastNumber + 1 - random.nextInt(4));
                    nowMs++;
                    assertEquals(dispatch(plain, durable), dispatch(indexed, durable), "step=" + step);
                }
            }
            indexed.queue.retire();
            assertEquals(0, indexed.memory.keyIndexBudget().usedBytes());
        }

        private List<Delivery> dispatch(SelectorQueueFixture fixture, long durable) {
            List<Delivery> deliveries = new ArrayList<>(fixture.dispatch(durable, nowMs));
            if (isLagging) {
                deliveries.sort(Comparator.comparingLong(Delivery::consumer));
            }
            return deliveries;
        }

        private void operate() {
            int action = random.nextInt(100);
            if (action < 40) {
                addOrRemove();
            } else if (action < 41) {
                QueueEntryFilter filter = random.nextBoolean() ? null : (chunk, index) -> chunk.number(index) % 5 > 0;
                both(each -> each.queue.restrict(filter));
            } else if (plain.consumers.isEmpty() || action < 50 && plain.consumers.size() < 8) {
                open();
            } else {
                int who = random.nextInt(plain.consumers.size());
                int count = 1 + random.nextInt(5);
                both(each -> act(each, each.consumers.get(who), action, count));
            }
        }

        private void open() {
            String drawn = random.nextBoolean() ? draw.pick(recurring) : draw.selector();
            String selector = isLagging ? "a = " + random.nextInt(5) : random.nextInt(10) == 0 ? null : drawn;
            int priority = random.nextInt(consumerPriorities);
            int credit = random.nextInt(20);
            Stream<String> taken = indexed.consumers.stream()
                    .map(each -> each.filter().selector().text());
            if (!isLagging || taken.noneMatch(selector::equals)) {
                both(each -> each.open(selector, priority, credit));
            }
        }

        private void act(SelectorQueueFixture fixture, QueueConsumer consumer, int action, int count) {
            MessageQueue queue = fixture.queue;
            if (action < 55) {
                fixture.close(consumer);
            } else if (action < 75) {
                consumer.addCredit(count, Integer.MAX_VALUE);
            } else if (action < 90) {
                consumer.takeInFlight(0, Long.MAX_VALUE, queue::remove);
            } else if (action < 96) {
                consumer.takeInFlight(consumer.lastDeliveryId() - count, Long.MAX_VALUE, queue::requeue);
            } else {
                consumer.takeInFlight(0, Long.MAX_VALUE, (chunk, index) -> {
                    chunk.setHistory(index, chunk.history(index) + 1);
                    queue.delay(chunk, index, nowMs + count);
                });
            }
        }

        private void addOrRemove() {
            if (plain.queue.readyCount() > 50) {
                List<Long> waiting = new ArrayList<>();
                plain.queue
                        .entries()
                        .forEach((chunk, index) -> waiting.add(chunk.isInFlight(index) ? 0 : chunk.number(index)));
                long number = draw.pick(waiting);
                both(each -> IntStream.range(0, messagePriorities)
                        .forEach(priority -> each.queue.entries().visit(number, priority, each.queue::remove)));
                return;
            }
            lastNumber += 1 + random.nextInt(2);
            NioBuffer message = isLagging
                    ? RandomSelectors.encode(new SampleMessage().with("a", random.nextInt(6)))
                    : draw.message();
            int length = isLagging ? random.nextInt(6 << 20) : 100;
            int priority = random.nextInt(messagePriorities);
            long dueMs = random.nextInt(8) == 0 ? nowMs + 30 : 0;
            both(each -> each.add(lastNumber, message, length, priority, dueMs));
            if (hasGroups && random.nextBoolean()) {
                long group = MessageGroupKey.of((long) random.nextInt(4) << 60, random.nextInt(10) == 0);
                both(each -> each.queue.setLastGroup(priority, group));
            }
        }
    }
}
