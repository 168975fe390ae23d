package io.epona.broker.queue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How much memory groups take is counted, not measured: the arrays that a queue and its consumer refer to. */
class GroupFootprintTest {
    private static final int MOST_BYTES = 100;
    private static final int REFERENCE_BYTES = 4;
    private static final Map<Class<?>, Integer> BYTES =
            Map.of(long.class, 8, int.class, 4, short.class, 2, byte.class, 1, boolean.class, 1);

    private final MessageQueue queue = new MessageQueue(1, "orders", true, work -> {});
    private final QueueDispatchTurn turn = new QueueDispatchTurn();
    private final Random random = new Random(1);
    private long lastNumber;

    private final QueueConsumer consumer = new QueueConsumer(queue, new ConsumerDeliverySender() {
        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public Object session() {
            return queue;
        }

        @Override
        public void deliver(long deliveryId, QueueEntryChunk chunk, int index) {
            // The message stays in flight.
        }
    });

    private void handOut(int count) {
        for (int i = 0; i < count; i++) {
            lastNumber++;
            queue.add(lastNumber, lastNumber * 8, 1, 4, 0, 0, QueueEntryAttributes.of(1, false, 0));
            queue.setLastGroup(4, MessageGroupKey.of(random.nextLong(), false));
            queue.dispatch(turn.begin(Long.MAX_VALUE, 0, 256, 1, queue::remove));
        }
    }

    @Test
    void shouldStayWithinTheDocumentedMemoryPerActiveGroup() throws IllegalAccessException {
        queue.attach(consumer);
        consumer.limitInFlight(Integer.MAX_VALUE);
        consumer.activate();
        consumer.addCredit(Integer.MAX_VALUE, Integer.MAX_VALUE);
        // A structure that has just grown is emptier than usual, so measure repeatedly.
        handOut(100_000);
        while (lastNumber < 600_000) {
            handOut((int) lastNumber / 20);
            long bytes = arrayBytes();
            assertTrue(bytes <= MOST_BYTES * lastNumber, "groups=" + lastNumber + " bytes=" + bytes);
        }
        assertEquals(lastNumber, consumer.inFlightCount());
    }

    private long arrayBytes() throws IllegalAccessException {
        Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        Deque<Object> open = new ArrayDeque<>();
        open.add(queue);
        open.add(consumer);
        long sum = 0;
        while (!open.isEmpty()) {
            Object next = open.remove();
            if (!seen.add(next)) {
                continue;
            } else if (next.getClass().isArray()) {
                Class<?> type = next.getClass().getComponentType();
                sum += (long) BYTES.getOrDefault(type, REFERENCE_BYTES) * Array.getLength(next);
                if (next instanceof QueuePriorityLane[] lanes) {
                    Arrays.stream(lanes).filter(Objects::nonNull).forEach(open::add);
                }
            } else if (next instanceof Collection<?> collection) {
                sum += (long) REFERENCE_BYTES * collection.size();
                open.addAll(collection);
            } else if (next.getClass().getPackage() == MessageQueue.class.getPackage()) {
                addFields(next, open);
            }
        }
        return sum;
    }

    private static void addFields(Object holder, Deque<Object> open) throws IllegalAccessException {
        for (Field field : holder.getClass().getDeclaredFields()) {
            if (!field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
                field.setAccessible(true);
                Object value = field.get(holder);
                if (value != null && !value.getClass().isHidden()) {
                    open.add(value);
                }
            }
        }
    }
}
