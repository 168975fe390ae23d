package io.epona.jms.receive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.testing.Seeds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PrefetchBufferTest {
    private static final int STEPS = 20_000;

    /** The consumers of a session share a table, so each must find its own entries regardless of the others. */
    @Test
    void shouldKeepTheOrderOfEachConsumer() {
        PrefetchSlotTable table = new PrefetchSlotTable();
        List<PrefetchBuffer> consumers = new ArrayList<>();
        List<Queue<Long>> expected = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            consumers.add(new PrefetchBuffer(table));
            expected.add(new ArrayDeque<>());
        }
        Random random = new Random(1);

        for (long id = 1; id <= STEPS; id++) {
            int each = random.nextInt(consumers.size());
            PrefetchBuffer waiting = consumers.get(each);
            Queue<Long> model = expected.get(each);
            int action = random.nextInt(100);
            if (action < 42) {
                DeliveryBatch batch = new DeliveryBatch(delivery(id));
                model.add(id);
                while (random.nextInt(4) == 0) {
                    batch.append(delivery(++id));
                    model.add(id);
                }
                waiting.add(batch);
            } else if (action < 99) {
                InboundDelivery next = waiting.poll();
                assertEquals(model.poll(), next == null ? null : next.id());
            } else {
                waiting.keepIf(delivery -> delivery.id() % 3 == 0);
                model.removeIf(kept -> kept % 3 != 0);
            }
            assertEquals(model.size(), waiting.count());
            assertEquals(model.size() * 10L, waiting.bytes());
        }

        for (int i = 0; i < consumers.size(); i++) {
            PrefetchBuffer waiting = consumers.get(i);
            assertEquals(
                    List.copyOf(expected.get(i)),
                    waiting.first(Integer.MAX_VALUE).stream()
                            .map(InboundDelivery::id)
                            .toList());
            waiting.keepIf(delivery -> false);
            assertNull(waiting.poll());
        }
    }

    @Test
    void shouldReturnHigherPrioritiesFirst() {
        long seed = Seeds.any();
        Random random = new Random(seed);
        PrefetchSlotTable table = new PrefetchSlotTable();
        PrefetchBuffer waiting = new PrefetchBuffer(table);
        PrefetchBuffer other = new PrefetchBuffer(table);
        TreeMap<Long, InboundDelivery> model = new TreeMap<>();

        for (long id = 1; id <= STEPS; id++) {
            int action = random.nextInt(100);
            if (action < 42) {
                int priority = random.nextInt(InboundDelivery.PRIORITIES);
                DeliveryBatch batch = new DeliveryBatch(delivery(id, priority));
                while (random.nextInt(4) == 0) {
                    batch.append(delivery(++id, priority));
                }
                waiting.add(batch);
                other.add(new DeliveryBatch(delivery(id, 0)));
                for (InboundDelivery delivery : batch.remaining()) {
                    model.put((InboundDelivery.PRIORITIES - priority) * 10L * STEPS + delivery.id(), delivery);
                }
            } else if (action < 99) {
                Map.Entry<Long, InboundDelivery> expected = model.pollFirstEntry();
                assertSame(expected == null ? null : expected.getValue(), waiting.poll(), "seed=" + seed);
                other.poll();
            } else {
                long divisor = 1 + random.nextInt(4);
                waiting.keepIf(delivery -> delivery.id() % divisor != 1);
                model.values().removeIf(delivery -> delivery.id() % divisor == 1);
            }
            assertEquals(model.size(), waiting.count(), "seed=" + seed);
        }

        assertEquals(List.copyOf(model.values()), waiting.first(Integer.MAX_VALUE), "seed=" + seed);
    }

    private static InboundDelivery delivery(long id) {
        return new InboundDelivery(id, id, 1, true, new byte[10]);
    }

    private static InboundDelivery delivery(long id, int priority) {
        byte[] message = new byte[20];
        message[Protocol.HEADER_LENGTH + MessageDecoder.priorityEncodingOffset()] = (byte) priority;
        return new InboundDelivery(id, id, 1, true, message);
    }
}
