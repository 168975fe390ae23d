package io.epona.tools.transfer;

import static io.epona.protocol.row.Column.Omit.IF_EMPTY;
import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import java.util.Comparator;
import java.util.List;

/**
 * The columns of an exported message that say how a queue, a topic's subscriptions or the history hold it.
 *
 * @param isConsumed whether it is only retained
 * @param delivery null unless a queue has it
 * @param subscriptions null unless subscriptions have it
 * @param rescheduled its due time in a replay; null if it was not rescheduled
 * @param jmsDestination the destination that it was sent to; null if it is still there
 */
public record QueuedMessageState(
        long number,
        @Column(value = "consumed", omit = IF_EMPTY) boolean isConsumed,
        @Inline Delivery delivery,
        @Column(omit = IF_NULL) List<Subscription> subscriptions,
        @Column(omit = IF_NULL) Long rescheduled,
        @Column(omit = IF_NULL) String jmsDestination)
        implements Row {
    /** The same without delivery counts. */
    public QueuedMessageState undelivered() {
        List<Subscription> reset = subscriptions == null
                ? null
                : subscriptions.stream()
                        .map(each -> new Subscription(
                                each.definition(), each.delivery().undelivered()))
                        .toList();
        return new QueuedMessageState(
                number,
                isConsumed,
                delivery == null ? null : delivery.undelivered(),
                reset,
                rescheduled,
                jmsDestination);
    }

    /** @param dueTime null if it is the one that the sender set */
    record Delivery(
            @Column(omit = IF_EMPTY) int deliveryCount,

            @Column(value = "firstUncounted", omit = IF_EMPTY)
            boolean isFirstUncounted,

            @Column(omit = IF_NULL) Long dueTime)
            implements Row {
        Delivery undelivered() {
            return new Delivery(0, false, dueTime);
        }
    }

    record Subscription(
            @Inline DurableSubscriptionDefinition.Columns definition,
            @Inline Delivery delivery) implements Row {
        static final Comparator<Subscription> ORDER = Comparator.comparing(
                        (Subscription each) -> each.definition().clientId())
                .thenComparing(each -> each.definition().name());
    }
}
