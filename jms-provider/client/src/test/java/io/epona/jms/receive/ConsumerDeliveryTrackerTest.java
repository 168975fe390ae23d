package io.epona.jms.receive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.MessageDecoder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConsumerDeliveryTrackerTest {
    private final ConsumerDeliveryTracker deliveries = new ConsumerDeliveryTracker(new PrefetchSlotTable());

    private void add(long... ids) {
        for (long id : ids) {
            deliveries.add(new DeliveryBatch(new InboundDelivery(id, 100 + id, 1, true, new byte[10])));
        }
    }

    private List<Long> held() {
        List<Long> ids = new ArrayList<>();
        DeliveriesReclaimedOnResume held = deliveries.toReclaim();
        for (int i = 0; i < held.count(); i++) {
            ids.add(held.id(i));
            assertEquals(100 + held.id(i), held.messageNumber(i));
        }
        return ids;
    }

    private void addWithPriority(long id, int priority) {
        byte[] message = new byte[20];
        message[Protocol.HEADER_LENGTH + MessageDecoder.priorityEncodingOffset()] = (byte) priority;
        deliveries.add(new DeliveryBatch(new InboundDelivery(id, 100 + id, 1, true, message)));
    }

    private void show(int count) {
        for (int i = 0; i < count; i++) {
            deliveries.deliverNext();
        }
    }

    /** The ranges sent to the broker now, as {@code from-to}. */
    private List<String> sent() {
        List<String> ranges = new ArrayList<>();
        deliveries.sendAcknowledgements((from, to) -> ranges.add(from + "-" + to));
        assertFalse(deliveries.hasUnsentAcknowledgement());
        return ranges;
    }

    @Test
    void shouldKeepUnconfirmedDeliveries() {
        add(1, 2, 3);
        show(2);
        deliveries.acknowledge(1);
        assertEquals(List.of(1L, 2L, 3L), held());
        assertEquals(1, deliveries.unconfirmedCount());

        deliveries.confirm(1, 1);

        assertEquals(List.of(2L, 3L), held());
        assertEquals(0, deliveries.unconfirmedCount());
        assertEquals(4, deliveries.nextId());
        assertTrue(deliveries.hasUnacknowledged());
    }

    @Test
    void shouldSendEachAcknowledgementOnce() {
        add(1, 2, 3, 4);
        show(2);
        deliveries.acknowledge(1);
        deliveries.acknowledge(2);
        deliveries.acknowledge(2);

        assertEquals(List.of("1-2"), sent());
        assertEquals(List.of(), sent());

        show(2);
        deliveries.acknowledgeDelivered();
        assertEquals(List.of("3-4"), sent());
    }

    @Test
    void shouldAcknowledgeOneRangeAcrossGaps() {
        add(1, 2, 5, 9);
        show(3);

        deliveries.acknowledgeDelivered();

        assertEquals(List.of("1-5"), sent());
    }

    @Test
    void shouldNotAcknowledgeWhatHigherPrioritiesHaveOvertaken() {
        addWithPriority(1, 4);
        addWithPriority(2, 4);
        addWithPriority(3, 4);
        show(1);
        addWithPriority(4, 9);
        addWithPriority(5, 9);
        show(2);
        assertEquals(5, deliveries.deliveredTo());

        deliveries.acknowledgeDelivered();

        assertEquals(List.of("1-1", "4-5"), sent());
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), held());
        DeliveryIdRanges waiting = deliveries.prefetchedRanges();
        assertEquals("2-3", waiting.from(0) + "-" + waiting.to(0));

        assertEquals(2, deliveries.deliverNext().id());
        deliveries.acknowledge(2);
        assertEquals(List.of("2-2"), sent());
    }

    @Test
    void shouldForgetReleasedDeliveries() {
        add(1, 2, 3);
        show(2);
        deliveries.acknowledge(1);
        sent();

        deliveries.releaseUnacknowledged();

        assertEquals(List.of(1L), held());
        assertNull(deliveries.deliverNext());
        deliveries.acknowledge(2);
        assertFalse(deliveries.hasUnsentAcknowledgement());
    }

    @Test
    void shouldReportWhichRejectedDeliveriesTheApplicationSaw() {
        add(1, 2, 3, 4, 5);
        show(3);
        deliveries.acknowledge(1);
        List<String> seen = new ArrayList<>();

        deliveries.markLost(Set.of(1L, 2L, 4L), (id, wasAcknowledged) -> seen.add(id + " " + wasAcknowledged));

        Collections.sort(seen);
        assertEquals(List.of("1 true", "2 false"), seen);
        assertEquals(List.of(3L, 5L), held());
        assertEquals(10, deliveries.prefetchedBytes());
        assertTrue(deliveries.takeLost(2), "who acknowledges it must be told");
        assertFalse(deliveries.takeLost(2));
        assertFalse(deliveries.takeLost(1));
    }

    @Test
    void shouldLoseAllWithTheSubscription() {
        add(1, 2, 3);
        show(2);
        List<Long> seen = new ArrayList<>();

        deliveries.markAllLost((id, wasAcknowledged) -> seen.add(id));

        assertEquals(Set.of(1L, 2L), Set.copyOf(seen));
        assertEquals(List.of(), held());
        assertEquals(0, deliveries.prefetchedBytes());
    }

    @Test
    void shouldDropNonPersistentDeliveriesThatTheBrokerLost() {
        InboundDelivery shown = new InboundDelivery(1, 101, 1, false, new byte[10]);
        deliveries.add(new DeliveryBatch(shown));
        deliveries.add(new DeliveryBatch(new InboundDelivery(2, 102, 1, false, new byte[10])));
        deliveries.add(new DeliveryBatch(new InboundDelivery(3, 103, 1, true, new byte[5])));
        deliveries.deliverNext();

        deliveries.loseNonPersistent();

        assertEquals(List.of(3L), held());
        assertEquals(5, deliveries.prefetchedBytes());
        assertTrue(deliveries.wasDelivered(shown), "the application may acknowledge it all the same");
    }
}
