package io.epona.broker.destination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.RandomSelectors;
import io.epona.broker.message.selector.SampleMessage;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The index of a topic's selectors, against the evaluation of each. */
class TopicSelectorIndexTest {
    private final TopicRegistry topics = new TopicRegistry();
    private final Topic topic = topics.add(1, "a.b");

    private static MessageQueue subscribe(Topic target, String selector) {
        MessageQueue queue = new MessageQueue(0, target.name(), true, _ -> {});
        target.add(queue, new SubscriptionFilter(selector == null ? null : RandomSelectors.parse(selector), null));
        return queue;
    }

    private static StoredMessage stored(NioBuffer encoded) {
        return new StoredMessage(encoded, 0, encoded.capacity());
    }

    private List<MessageQueue> candidates(SampleMessage message) {
        return topic.own().candidates(stored(RandomSelectors.encode(message)));
    }

    @Test
    void shouldSelectWhatPlainEvaluationDoes() {
        Random random = new Random(Seeds.any());
        RandomSelectors draw = new RandomSelectors(random);
        Topic wildcard = topics.add(2, "a.*");
        SendDestination destination = SendDestination.of(topic);
        for (int step = 0; step < 1_500; step++) {
            Topic target = random.nextBoolean() ? topic : wildcard;
            if (random.nextInt(1 + step % 300 / 5) < target.ownSubscriptions().size()) {
                target.remove(draw.pick(target.ownSubscriptions()));
            } else {
                subscribe(target, random.nextInt(10) == 0 ? null : draw.selector());
            }
            StoredMessage message = stored(draw.message());

            List<MessageQueue> expected = new ArrayList<>();
            for (Topic each : List.of(topic, wildcard)) {
                each.ownSubscriptions().stream()
                        .filter(queue -> each.own().filterOf(queue).admits(message, null))
                        .forEach(expected::add);
            }

            List<MessageQueue> selected = destination.selected(message, null, new ArrayList<>());

            assertEquals(Set.copyOf(expected), Set.copyOf(selected), "step=" + step);
            assertEquals(expected.size(), selected.size(), "step=" + step);
            assertTrue(expected.size() <= destination.maxFanOut(), "step=" + step);
        }
    }

    @Test
    void shouldIndexByTheConditionThatTellsSubscriptionsApart() {
        for (int i = 0; i < 100; i++) {
            subscribe(topic, "kind = 'order' AND store = " + i);
        }

        assertEquals(
                List.of(topic.subscriptions().get(0), topic.subscriptions().get(7)),
                candidates(new SampleMessage().with("kind", "order").with("store", 7)));
        assertEquals(2, topic.own().maxFanOut());
    }

    @Test
    void shouldIndexASubscriptionOnceItHasCaughtUp() {
        MessageQueue late = subscribe(topic, "store = 1");
        SubscriptionFilter filter = topic.withhold(late);
        MessageQueue other = subscribe(topic, "store = 2");

        topic.admit(late, filter);

        assertEquals(List.of(late), candidates(new SampleMessage().with("store", 1)));
        assertEquals(List.of(other), candidates(new SampleMessage().with("store", 2)));
    }

    @Test
    void shouldEvaluateSelectorsBeyondTheLimitsOnEveryMessage() {
        subscribe(topic, "p0 IN ('x'" + ", 'x'".repeat(255) + ")");
        MessageQueue manyValues = subscribe(topic, "p0 IN ('x'" + ", 'x'".repeat(256) + ")");
        for (int i = 1; i < 16; i++) {
            subscribe(topic, "p" + i + " = 1");
        }
        MessageQueue manyFields = subscribe(topic, "p16 = 1");

        assertEquals(List.of(manyValues, manyFields), candidates(new SampleMessage()));
    }
}
