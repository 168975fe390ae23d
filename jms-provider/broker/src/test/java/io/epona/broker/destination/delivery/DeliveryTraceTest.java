package io.epona.broker.destination.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.destination.delivery.DeliveryTrace.DeliveryTraceDetail;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Retention;
import io.epona.broker.settings.Tracking;
import io.epona.broker.settings.Tracking.Trace;
import io.epona.journal.DurabilityListener;
import io.epona.journal.VolatileJournal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What is remembered of deliveries, and for how long. */
class DeliveryTraceTest implements DurabilityListener {
    private static final int LIMIT = 10_000;
    private static final int MANY = 100_000;

    private final MessageQueue orders = new MessageQueue(1, "orders", true, _ -> {});

    @Override
    public void onDurable(long position) {
        // The test does not depend on durability.
    }

    @Override
    public void onFailed(Throwable cause) {
        throw new AssertionError(cause);
    }

    private DeliveryTrace history(Trace trace) {
        DestinationSettings settings = DestinationSettings.DEFAULT.with(
                "orders",
                DeliveryPolicy.DEFAULT,
                DestinationLimits.NONE,
                Retention.NONE,
                new Tracking(List.of(), trace));
        return new DeliveryTrace(new VolatileJournal(this), () -> 1, new DestinationPolicyResolver(settings), LIMIT);
    }

    private DeliveryTraceDetail consumer(String name) {
        return new DeliveryTraceDetail(orders.fullName(), DeliveryTrace.DELIVERED, name);
    }

    private static List<String> details(DeliveryTrace history, long number) {
        return history.of(number).stream()
                .map(memory -> memory.deliveryTraceDetail().name() + " "
                        + memory.deliveryTraceDetail().detail())
                .toList();
    }

    @Test
    void shouldEvictTheOldest() {
        DeliveryTrace history = history(Trace.ON);
        history.begin(orders, 1);
        for (int number = 1; number <= MANY; number++) {
            history.onDelivered(number, 1, consumer("c" + number), DeliveryTrace.NOWHERE);
        }
        history.onLeft(orders, MANY, "expired");

        assertEquals(List.of(), details(history, 1));
        assertEquals(List.of("delivered c" + MANY, "expired "), details(history, MANY));
    }

    @Test
    void shouldRememberManyDeliveriesSettledTogether() {
        DeliveryTrace history = history(Trace.ON);
        DeliveryTraceDetail first = consumer("first");
        int slot = DeliveryTrace.NOWHERE;
        for (int number = 1; number <= MANY; number++) {
            history.begin(orders, 1 + number / 1_000);
            slot = history.onDelivered(number, 1, first, slot);
        }
        history.onDelivered(MANY / 2, 1, consumer("second"), DeliveryTrace.NOWHERE);

        assertEquals(List.of("delivered first"), details(history, 1));
        assertEquals(List.of("delivered first", "delivered second"), details(history, MANY / 2));
        assertEquals(List.of(), details(history, MANY + 1));
    }

    @Test
    void shouldDistinguishConsumersWhoseHistoryWasEvicted() {
        DeliveryTrace history = history(Trace.ON);
        history.begin(orders, 1);
        List<DeliveryTraceDetail> consumers =
                IntStream.range(0, 1_000).mapToObj(i -> consumer("c" + i)).toList();
        int[] slots = new int[consumers.size()];
        Arrays.fill(slots, DeliveryTrace.NOWHERE);
        for (int number = 1; number <= MANY; number++) {
            int consumer = number * 7 % 1_000;
            slots[consumer] = history.onDelivered(number, 1, consumers.get(consumer), slots[consumer]);
        }

        assertEquals(List.of("delivered c" + MANY * 7 % 1_000), details(history, MANY));
        assertEquals(List.of("delivered c" + (MANY - 1) * 7 % 1_000), details(history, MANY - 1));
        assertEquals(List.of(), details(history, 1));
    }

    @Test
    void shouldTraceEachMessageOfARunOrItsSamples() {
        for (Trace trace : List.of(Trace.ON, Trace.SAMPLED)) {
            DeliveryTrace history = history(trace);
            history.begin(orders, 1);
            history.onDelivered(50, 151, consumer(""), DeliveryTrace.NOWHERE);

            int count = 0;
            for (int number = 1; number <= 300; number++) {
                count += history.of(number).size();
            }
            assertEquals(trace == Trace.ON ? 151 : 2, count, trace.label());
            assertEquals(1, history.of(200).size());
        }
    }

    @Test
    void shouldHonourAZeroOrSmallHistorySize() {
        for (Trace trace : List.of(Trace.OFF, Trace.SAMPLED)) {
            DeliveryTrace history = history(trace);
            history.begin(orders, 1);
            int count = 0;
            for (int number = 1; number <= 1_000; number++) {
                history.onDelivered(number, 1, consumer(""), DeliveryTrace.NOWHERE);
                count += history.of(number).size();
            }
            assertEquals(trace == Trace.OFF ? 0 : 10, count, trace.label());
        }
    }
}
