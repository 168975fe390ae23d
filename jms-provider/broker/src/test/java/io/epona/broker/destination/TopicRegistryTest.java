package io.epona.broker.destination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.RequestRejectedException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which subscriptions a topic has, whatever comes first: the topic, the pattern, or the subscription. */
class TopicRegistryTest {
    private final TopicRegistry topics = new TopicRegistry();
    private int lastNumber;

    private Topic topic(String name) {
        Topic topic = new Topic(++lastNumber, name);
        topics.add(topic);
        return topic;
    }

    private MessageQueue subscribe(Topic topic, SubscriptionFilter filter) {
        MessageQueue queue = new MessageQueue(++lastNumber, topic.name(), true, work -> {});
        topic.add(queue, filter);
        return queue;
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
        SubscriptionFilter some = new SubscriptionFilter(MessageSelector.parse("JMSPriority = 9"), null);
        Topic early = topic("a.b");
        Topic pattern = topic("#");
        MessageQueue subscription = subscribe(pattern, some);
        Topic late = topic("c");

        assertEquals(Map.of(subscription, some), early.admissions());
        assertEquals(Map.of(subscription, some), late.admissions());
    }

    @Test
    void shouldKeepMessagesOfDeletedTopicsInPatternSubscriptions() {
        Topic gone = topic("a.b");
        Topic pattern = topic("a.*");
        MessageQueue subscription = subscribe(pattern, SubscriptionFilter.ALL);
        topics.remove(gone);
        assertNull(topics.get("a.b"));

        MessageQueue later = subscribe(pattern, SubscriptionFilter.ALL);

        assertEquals(List.of(subscription), gone.subscriptions(), "what is gone hears of nothing");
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
        topics.checkRoom(second);
        subscribe(second, SubscriptionFilter.ALL);

        assertThrows(RequestRejectedException.class, () -> topics.checkRoom(first));
        assertThrows(RequestRejectedException.class, () -> topics.checkRoom(topic("a.b")));
        topics.checkRoom(topic("other.c.*"));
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
