package io.epona.broker.destination.backlog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestinationRegistry;
import io.epona.broker.destination.SubscriptionFilter;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.message.queue.QueueMemorySettings;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.ReclaimedMessageLocks;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.storage.effect.GeneratedMessageEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.protocol.message.EncodedMessage;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Random changes to a wildcard subscription, compared with a plain list of its messages. */
class BacklogIndexTest {
    private static final List<String> TOPICS = List.of("t.keyed", "t.limited", "t.free");
    private static final long LATER_MS = 1L << 50;

    private enum State {
        NOT_DUE,
        READY,
        IN_FLIGHT,
        AWAITING_REDELIVERY
    }

    private static final class Entry {
        long number;
        String topic;
        String key;
        int priority;
        int length;
        State state;
        long arrival;
        boolean isReplaced;
    }

    @TestFactory
    Stream<DynamicTest> shouldCountOrderAndReplaceLikeAPlainList() {
        return SeedTests.of(Seeds.series(4, 4), seed -> new Trial(seed).run());
    }

    private static final class Trial implements BacklogIndex.BacklogMessageSource {
        private final Random random;
        private final DestinationPolicyResolver policies = new DestinationPolicyResolver(DestinationSettings.DEFAULT);
        private final SendDestinationRegistry sendDestinations = new SendDestinationRegistry(policies, () -> 0);
        private final BacklogIndexRegistry backlogs = sendDestinations.backlogs();
        private final GeneratedMessageEncoder encoder = new GeneratedMessageEncoder();
        private final List<Entry> entries = new ArrayList<>();
        private final Map<Long, Entry> byNumber = new HashMap<>();
        private final MessageQueue queue;
        private long lastNumber;

        Trial(long seed) {
            random = new Random(seed);
            DestinationRegistry destinations = new DestinationRegistry(
                    null,
                    _ -> {},
                    new DeadlineHeap<>(),
                    new QueueMemory(QueueMemorySettings.UNPAGED),
                    policies,
                    sendDestinations,
                    true);
            backlogs.begin(List.of(), destinations::queuesOf, this);
            queue = destinations.newVolatileQueue(QueueName.ofTopic("t.*"));
            destinations.tables().addTopic(1, "t.*", 0).add(queue, SubscriptionFilter.ALL);
            changeLimit("t.keyed");
            changeLimit("t.limited");
        }

        void run() {
            for (int step = 0; step < 2_000; step++) {
                int choice = random.nextInt(100);
                if (choice == 0) {
                    changeLimit(TOPICS.get(random.nextInt(2)));
                } else if (choice < 25 || entries.isEmpty()) {
                    for (int count = 1 + random.nextInt(4); count > 0; count--) {
                        add();
                    }
                } else {
                    change(entries.get(random.nextInt(entries.size())));
                }
                catchUp();
                TOPICS.subList(0, 2).forEach(this::compare);
                assertEquals(entries.size(), queue.messageCount());
            }
        }

        /** This also rebuilds the index. */
        private void changeLimit(String topic) {
            String key = topic.equals("t.keyed") ? "key" : "";
            Map<String, String> values =
                    Map.of("maxMessages", "" + ++lastNumber, "atLimit", "dropOldest", "lastValueKey", key);
            policies.set(topic, true, new DestinationProperties(new TreeMap<>(values)));
        }

        private void add() {
            Entry entry = new Entry();
            entry.number = ++lastNumber;
            entry.topic = TOPICS.get(random.nextInt(TOPICS.size()));
            entry.key = "" + random.nextInt(random.nextBoolean() ? 3 : 500);
            entry.priority = random.nextInt(3);
            entry.length = 1 + random.nextInt(100);
            entry.state = random.nextInt(5) == 0 ? State.NOT_DUE : State.READY;
            entries.add(entry);
            byNumber.put(entry.number, entry);
            long dueMs = entry.state == State.NOT_DUE ? LATER_MS : 0;
            queue.add(entry.number, -1, entry.length, entry.priority, 0, dueMs, QueueEntryAttributes.of(1, false, 0));
            if (dueMs == 0) {
                arrive(entry, entry.number);
            }
        }

        private void arrive(Entry entry, long arrival) {
            entry.arrival = arrival;
            for (Entry other : entries) {
                other.isReplaced |= other != entry
                        && other.state != State.NOT_DUE
                        && entry.topic.equals("t.keyed")
                        && other.topic.equals(entry.topic)
                        && other.key.equals(entry.key);
            }
        }

        private void change(Entry entry) {
            State former = entry.state;
            if (random.nextInt(5) < 3) {
                entries.remove(entry);
                apply(entry, queue::remove);
            } else if (former == State.READY) {
                entry.state = State.IN_FLIGHT;
                ReclaimedMessageLocks.lockHeld(
                        queue, entry.number, (chunk, index) -> chunk.setHistory(index, chunk.history(index) + 1));
            } else if (former == State.IN_FLIGHT && random.nextBoolean()) {
                entry.state = State.AWAITING_REDELIVERY;
                apply(entry, (chunk, index) -> queue.delay(chunk, index, LATER_MS));
            } else if (former == State.IN_FLIGHT) {
                entry.state = State.READY;
                apply(entry, queue::requeue);
            } else {
                entry.state = State.READY;
                if (former == State.NOT_DUE) {
                    arrive(entry, ++lastNumber);
                }
                apply(entry, (chunk, index) -> QueueEntryDeadlines.moveTo(queue, chunk, index, 0));
            }
        }

        private void apply(Entry entry, QueueEntryVisitor change) {
            queue.entries().visit(entry.number, entry.priority, change);
        }

        private void catchUp() {
            entries.removeIf(entry -> entry.isReplaced && entry.state != State.IN_FLIGHT);
            while (!backlogs.toCatchUp().isEmpty()) {
                BacklogIndex next = backlogs.toCatchUp().remove();
                if (next.isCurrent()) {
                    next.catchUp(1 + random.nextInt(20), (chunk, index) -> {
                        if (!chunk.isInFlight(index)) {
                            queue.remove(chunk, index);
                        }
                    });
                }
            }
            while (!backlogs.toTrim().isEmpty()) {
                DestinationBacklog backlog = backlogs.toTrim().remove();
                if (backlog.owner().isCurrent()) {
                    backlog.compact();
                    backlog.endTrim();
                }
            }
        }

        private void compare(String topic) {
            List<Entry> own =
                    entries.stream().filter(entry -> entry.topic.equals(topic)).toList();
            List<Entry> ready =
                    own.stream().filter(entry -> entry.state == State.READY).toList();
            BacklogIndex index = BacklogIndex.of(queue);
            DestinationBacklog backlog = index.backlog(topic);
            boolean hasOldest = backlog != null && backlog.findOldest();

            assertEquals(own.size(), index.messageCount(topic));
            assertEquals(own.stream().mapToLong(entry -> entry.length).sum(), index.byteCount(topic));
            assertEquals(ready.size(), backlog == null ? 0 : backlog.readyCount());
            assertEquals(
                    ready.stream()
                            .min(Comparator.comparingLong(entry -> entry.arrival))
                            .map(entry -> entry.number)
                            .orElse(0L),
                    hasOldest ? index.view().chunk().number(index.view().index()) : 0L);
        }

        @Override
        public boolean fetch(QueueEntryChunk chunk, int index) {
            return random.nextInt(8) != 0;
        }

        @Override
        public void park(Runnable resume) {
            resume.run();
        }

        @Override
        public EncodedMessage read(QueueEntryChunk chunk, int index) {
            Entry entry = byNumber.get(chunk.number(index));
            StoredMessage message = encoder.encode(
                    new GeneratedMessageEncoder.MessageContent(false, entry.topic, "", Map.of("key", entry.key), ""),
                    0);
            return EncodedMessage.of(message.buffer(), message.offset(), message.length());
        }

        @Override
        public long arrivalOnRelease(long dueMs) {
            return lastNumber;
        }

        @Override
        public long arrivalByHeaders(EncodedMessage message) {
            return 0;
        }
    }
}
