package io.epona.broker.destination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.message.selector.RandomSelectors;
import io.epona.broker.message.selector.SampleMessage;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which subscriptions a topic has, whatever comes first: the topic, the pattern, or the subscription. */
class TopicRegistryTest {
    /** With so many subscriptions in all, the check of the limit takes no shortcut. */
    private static final int ANY_COUNT = Integer.MAX_VALUE;

    private final TopicRegistry topics = new TopicRegistry();
    private int lastNumber;

    private Topic topic(String name) {
        return topics.add(++lastNumber, name);
    }

    private MessageQueue subscribe(Topic topic, SubscriptionFilter filter) {
        MessageQueue queue = new MessageQueue(++lastNumber, topic.name(), true, _ -> {});
        topic.add(queue, filter);
        return queue;
    }

    private static List<MessageQueue> selected(Topic topic, SampleMessage message) {
        NioBuffer encoded = RandomSelectors.encode(message);
        StoredMessage stored = new StoredMessage(encoded, 0, encoded.capacity());
        return SendDestination.of(topic).selected(stored, null, new ArrayList<>());
    }

    @Test
    void shouldReturnOnlyMatchingPatternSubscriptions() {
        Topic early = topic("a.b");
        Topic pattern = topic("a.*");
        for (int i = 0; i < 100; i++) {
            subscribe(topic("other.*." + i), SubscriptionFilter.ALL);
        }
        MessageQueue own = subscribe(early, SubscriptionFilter.ALL);
        MessageQueue matching = subscribe(pattern, SubscriptionFilter.ALL);
        Topic late = topic("a.c");

        assertEquals(List.of(own, matching), early.subscriptions());
        assertEquals(List.of(matching), late.subscriptions());
        assertSame(early.subscriptions(), topics.subscriptions("a.b"), "known, so nothing is looked for");
        assertEquals(List.of(matching), topics.subscriptions("a.unknown"));
        assertEquals(List.of(), topics.subscriptions("unknown"));
    }

    @Test
    void shouldReturnPatternSubscriptionsWithTheirSelectors() throws Exception {
        SubscriptionFilter some = new SubscriptionFilter(MessageSelector.parse("store = 9"), null);
        Topic early = topic("a.b");
        Topic pattern = topic("#");
        MessageQueue subscription = subscribe(pattern, some);
        Topic late = topic("c");

        for (Topic topic : List.of(early, late)) {
            assertEquals(List.of(subscription), selected(topic, new SampleMessage().with("store", 9)));
            assertEquals(List.of(), selected(topic, new SampleMessage().with("store", 8)));
        }
    }

    @Test
    void shouldKeepMessagesOfDeletedTopicsInPatternSubscriptions() {
        Topic gone = topic("a.b");
        Topic pattern = topic("a.*");
        MessageQueue subscription = subscribe(pattern, SubscriptionFilter.ALL);
        topics.remove(gone);
        assertNull(topics.get("a.b"));

        MessageQueue later = subscribe(pattern, SubscriptionFilter.ALL);

        assertEquals(List.of(subscription, later), topic("a.b").subscriptions());
    }

    @Test
    void shouldLimitPatternSubscriptionsThatOneFutureTopicCouldMatch() throws Exception {
        Topic first = topic("a.*");
        Topic second = topic("*.b");
        MessageQueue subscription = subscribe(first, SubscriptionFilter.ALL);
        for (int i = 2; i < Topic.MAX_SUBSCRIPTIONS; i++) {
            (i % 2 == 0 ? first : second).add(subscription, SubscriptionFilter.ALL);
        }
        topics.checkRoom(second, ANY_COUNT);
        subscribe(second, SubscriptionFilter.ALL);

        assertThrows(RequestRejectedException.class, () -> topics.checkRoom(first, ANY_COUNT));
        assertThrows(RequestRejectedException.class, () -> topics.checkRoom(topic("a.b"), ANY_COUNT));
        topics.checkRoom(topic("other.c.*"), ANY_COUNT);
    }

    @Test
    void shouldRejectAWildcardSubscriptionIfAMatchingTopicIsFull() throws Exception {
        Topic full = topic("a.b");
        MessageQueue subscription = subscribe(topic("a.#"), SubscriptionFilter.ALL);
        for (int i = 2; i < Topic.MAX_SUBSCRIPTIONS; i++) {
            full.add(subscription, SubscriptionFilter.ALL);
        }
        Topic wildcard = topic("*.b");
        topics.checkRoom(wildcard, ANY_COUNT);

        subscribe(full, SubscriptionFilter.ALL);

        assertThrows(RequestRejectedException.class, () -> topics.checkRoom(wildcard, ANY_COUNT));
        topics.checkRoom(topic("*.c"), ANY_COUNT);
    }

    @Test
    void shouldFindTheSubscriptionsOfMoreWildcardsThanATopicRemembers() {
        Topic topic = topic("a");
        List<MessageQueue> expected = new ArrayList<>();
        for (int count = 1; count <= 40; count++) {
            Topic wildcard = topic("a" + ".#".repeat(count));
            for (int i = 0; i < count % 3; i++) {
                expected.add(subscribe(wildcard, SubscriptionFilter.ALL));
            }
            expected.add(subscribe(wildcard, SubscriptionFilter.ALL));

            assertEquals(expected, topic.subscriptions());
        }
    }

    @Test
    void shouldRemoveEndedSubscriptions() {
        Topic early = topic("a.b");
        Topic first = topic("a.#");
        Topic second = topic("#.b");
        MessageQueue ending = subscribe(first, SubscriptionFilter.ALL);
        MessageQueue staying = subscribe(second, SubscriptionFilter.ALL);

        first.remove(ending);

        assertEquals(List.of(staying), early.subscriptions());
        assertEquals(List.of(), topic("a.c").subscriptions());
        assertEquals(List.of(staying), topic("x.b").subscriptions());
    }
}
