package io.epona.tools.inspect;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.storage.effect.EffectType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

    private void add(EffectType type, Map<String, Object> fields) {
        position += LENGTH;
        content.add(new JournalEffectDescription(type, fields), position, LENGTH);
    }

    private void addQueue(long number, String name) {
        add(EffectType.DESTINATION_CREATED, Map.of("destination", number, "kind", "QUEUE", "name", name));
    }

    private void addMessage(long number, String kind, String destination, Long... targets) {
        add(
                EffectType.MESSAGE_ADDED,
                Map.of(
                        "number",
                        number,
                        "producer",
                        "0",
                        "sequence",
                        0L,
                        "spilled",
                        false,
                        "targets",
                        List.of(targets),
                        "message",
                        Map.of("destinationKind", kind, "destination", destination)));
    }

    private void relocate(long number, List<Long> targets, List<Long> deliveryCounts) {
        Map<String, Object> fields = new HashMap<>();
        fields.put("number", number);
        fields.put("spilled", false);
        fields.put("targets", targets);
        fields.put("deliveryCounts", deliveryCounts);
        fields.put("message", Map.of("destinationKind", "QUEUE", "destination", "orders"));
        add(EffectType.MESSAGE_RELOCATED, fields);
    }

    @Test
    void shouldCountDeliveriesOfExistingMessages() {
        addQueue(1, "orders");
        addMessage(10, "QUEUE", "orders", 1L);
        add(
                EffectType.MESSAGES_RETURNED,
                Map.of("queue", 1L, "numbers", List.of(10L, 11L), "deliveryCounts", List.of(3L, 4L)));
        add(EffectType.MESSAGES_RETURNED, Map.of("queue", 2L, "numbers", List.of(10L), "deliveryCounts", List.of(5L)));

        assertEquals(3, content.queueByNumber(1).deliveryCount(10));
        assertEquals(0, content.queueByNumber(1).deliveryCount(11));
    }

    private void remove(long queue, Long... numbers) {
        add(EffectType.MESSAGES_REMOVED, Map.of("queue", queue, "numbers", List.of(numbers)));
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
        add(EffectType.DESTINATION_CREATED, Map.of("destination", TOPIC, "kind", "TOPIC", "name", "prices"));
        add(
                EffectType.SUBSCRIPTION_CREATED,
                Map.of("queue", SUBSCRIPTION, "topic", TOPIC, "clientId", "client", "name", "ticker"));
        addMessage(7, "TOPIC", "prices", SUBSCRIPTION);
        add(EffectType.SUBSCRIPTION_DELETED, Map.of("queue", SUBSCRIPTION));
        addMessage(8, "TOPIC", "prices", SUBSCRIPTION);

        assertEquals(0, content.liveCount());
        assertEquals("client/ticker (topic prices)", content.nameOf(SUBSCRIPTION));
        assertEquals(List.of(), content.queues());
    }

    @Test
    void shouldForgetWhatADeletedQueueHad() {
        add(EffectType.DESTINATION_CREATED, Map.of("destination", TOPIC, "kind", "TOPIC", "name", "prices"));
        addQueue(ORDERS, "orders");
        addQueue(BILLS, "bills");
        addMessage(7, "QUEUE", "orders", ORDERS, BILLS);
        add(EffectType.DESTINATION_DELETED, Map.of("destination", ORDERS));
        add(EffectType.DESTINATION_DELETED, Map.of("destination", TOPIC));

        assertEquals(1, content.liveCount());
        assertEquals("orders", content.nameOf(ORDERS));
        assertEquals(1, content.queues().size());
        add(EffectType.DESTINATION_DELETED, Map.of("destination", BILLS));
        assertEquals(0, content.liveCount());
    }

    @Test
    void shouldCountUnknownEffects() {
        add(null, Map.of("recordType", 99L, "length", 8L));

        assertEquals(1, content.unknownCount());
    }
}
