package io.epona.tools.inspect;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.storage.effect.EffectType;
import io.epona.tools.inspect.EffectRows.DestinationCreated;
import io.epona.tools.inspect.EffectRows.DestinationDeleted;
import io.epona.tools.inspect.EffectRows.MessagesRemoved;
import io.epona.tools.inspect.EffectRows.MessagesReturned;
import io.epona.tools.inspect.EffectRows.ProducerSequence;
import io.epona.tools.inspect.EffectRows.QueuedMessage;
import io.epona.tools.inspect.EffectRows.SubscriptionCreated;
import io.epona.tools.inspect.EffectRows.SubscriptionDeleted;
import io.epona.tools.inspect.EffectRows.Unknown;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compacted logs, in which a queue's definition may come late and a removal may name a message that is gone. */
class JournalContentSummaryTest {
    private static final long ORDERS = 1;
    private static final long BILLS = 2;
    private static final long TOPIC = 3;
    private static final long SUBSCRIPTION = 4;
    private static final int LENGTH = 100;

    private final JournalContentSummary content = new JournalContentSummary();
    private long position;

    private void add(EffectType type, EffectRow row) {
        position += LENGTH;
        content.add(new JournalEffectDescription(type, row), position, LENGTH);
    }

    private void addQueue(long number, String name) {
        add(EffectType.DESTINATION_CREATED, new DestinationCreated(number, "QUEUE", null, name, null));
    }

    private void addMessage(long number, String kind, String destination, Long... targets) {
        add(
                EffectType.MESSAGE_ADDED,
                new QueuedMessage(
                        number,
                        new ProducerSequence(0, 0),
                        false,
                        List.of(targets),
                        null,
                        null,
                        null,
                        sentTo(kind, destination)));
    }

    private static StoredMessageRow sentTo(String kind, String destination) {
        return new StoredMessageRow(kind, true, 4, null, destination, null, null, null, null, 0, null);
    }

    private void relocate(long number, List<Long> targets, List<Long> deliveryCounts) {
        add(
                EffectType.MESSAGE_RELOCATED,
                new QueuedMessage(number, null, false, targets, deliveryCounts, null, null, sentTo("QUEUE", "orders")));
    }

    @Test
    void shouldCountDeliveriesOfExistingMessages() {
        addQueue(1, "orders");
        addMessage(10, "QUEUE", "orders", 1L);
        add(EffectType.MESSAGES_RETURNED, new MessagesReturned(1L, List.of(10L, 11L), List.of(3L, 4L), null));
        add(EffectType.MESSAGES_RETURNED, new MessagesReturned(2L, List.of(10L), List.of(5L), null));

        assertEquals(3, content.queueByNumber(1).deliveryCount(10));
        assertEquals(0, content.queueByNumber(1).deliveryCount(11));
    }

    private void remove(long queue, Long... numbers) {
        add(EffectType.MESSAGES_REMOVED, new MessagesRemoved(queue, List.of(numbers)));
    }

    @Test
    void shouldCountMessagesOfAQueueDeclaredAfterThem() {
        addMessage(7, "QUEUE", "orders", ORDERS);
        addQueue(ORDERS, "orders");

        QueueContentSummary queue = content.queueByNumber(ORDERS);
        assertEquals("orders", queue.name());
        assertArrayEquals(new long[] {7}, queue.liveNumbers());
        assertEquals(LENGTH, content.liveLength());
    }

    @Test
    void shouldDeriveAMissingQueueNameFromItsMessages() {
        addMessage(7, "QUEUE", "orders", ORDERS);

        assertEquals("orders", content.nameOf(ORDERS));
        assertEquals("?9", content.nameOf(9));
    }

    @Test
    void shouldNotNameASubscriptionAfterItsMessages() {
        addMessage(7, "TOPIC", "prices", SUBSCRIPTION);

        assertEquals("?4 (topic prices)", content.nameOf(SUBSCRIPTION));
        assertNull(content.queueByNumber(SUBSCRIPTION).name());
    }

    @Test
    void shouldIgnoreRemovalsOfUnknownMessages() {
        remove(ORDERS, 1L, 2L);
        addQueue(ORDERS, "orders");
        addMessage(7, "QUEUE", "orders", ORDERS);
        remove(ORDERS, 3L, 7L, 7L);

        assertEquals(0, content.liveCount());
        assertEquals(0, content.liveLength());
        assertEquals(1, content.queueByNumber(ORDERS).removedCount());
    }

    @Test
    void shouldFindARelocatedMessage() {
        addQueue(ORDERS, "orders");
        addQueue(BILLS, "bills");
        addMessage(7, "QUEUE", "orders", ORDERS, BILLS);
        remove(BILLS, 7L);
        relocate(7, List.of(ORDERS), List.of(3L));

        assertEquals(position, content.positionOf(7));
        assertEquals(1, content.liveCount());
        assertEquals(LENGTH, content.liveLength());
        assertEquals(1, content.queueByNumber(ORDERS).addedCount());
        assertEquals(3, content.queueByNumber(ORDERS).deliveryCount(7));
        remove(ORDERS, 7L);
        assertEquals(JournalContentSummary.NOWHERE, content.positionOf(7));
        assertEquals(0, content.liveLength());
    }

    @Test
    void shouldLeaveAMessageInTheQueuesThatACopyDoesNotListAsRecoveryDoes() {
        addMessage(7, "QUEUE", "orders", ORDERS, BILLS);
        relocate(7, List.of(ORDERS), List.of(0L));

        assertEquals(1, content.queueByNumber(BILLS).liveCount());
        assertEquals(1, content.liveCount());
        assertEquals(LENGTH, content.liveLength());
        remove(ORDERS, 7L);
        assertEquals(1, content.liveCount());
        remove(BILLS, 7L);
        assertEquals(0, content.liveCount());
    }

    @Test
    void shouldAddACopyWhoseOriginalWasDropped() {
        relocate(7, List.of(ORDERS), List.of(0L));

        assertEquals(1, content.liveCount());
        assertEquals(1, content.queueByNumber(ORDERS).addedCount());
    }

    @Test
    void shouldForgetWhatOnlyADeletedSubscriptionHad() {
        add(EffectType.DESTINATION_CREATED, new DestinationCreated(TOPIC, "TOPIC", null, "prices", null));
        add(
                EffectType.SUBSCRIPTION_CREATED,
                new SubscriptionCreated(SUBSCRIPTION, TOPIC, false, false, "client", "ticker", "", null));
        addMessage(7, "TOPIC", "prices", SUBSCRIPTION);
        add(EffectType.SUBSCRIPTION_DELETED, new SubscriptionDeleted(SUBSCRIPTION));
        addMessage(8, "TOPIC", "prices", SUBSCRIPTION);

        assertEquals(0, content.liveCount());
        assertEquals("client/ticker (topic prices)", content.nameOf(SUBSCRIPTION));
        assertEquals(List.of(), content.queues());
    }

    @Test
    void shouldForgetWhatADeletedQueueHad() {
        add(EffectType.DESTINATION_CREATED, new DestinationCreated(TOPIC, "TOPIC", null, "prices", null));
        addQueue(ORDERS, "orders");
        addQueue(BILLS, "bills");
        addMessage(7, "QUEUE", "orders", ORDERS, BILLS);
        add(EffectType.DESTINATION_DELETED, new DestinationDeleted(ORDERS));
        add(EffectType.DESTINATION_DELETED, new DestinationDeleted(TOPIC));

        assertEquals(1, content.liveCount());
        assertEquals("orders", content.nameOf(ORDERS));
        assertEquals(1, content.queues().size());
        add(EffectType.DESTINATION_DELETED, new DestinationDeleted(BILLS));
        assertEquals(0, content.liveCount());
    }

    @Test
    void shouldCountUnknownEffects() {
        add(null, new Unknown(99, 8));

        assertEquals(1, content.unknownCount());
    }
}
