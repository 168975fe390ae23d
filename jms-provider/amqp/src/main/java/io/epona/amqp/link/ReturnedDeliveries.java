package io.epona.amqp.link;

import io.epona.gateway.core.Settlement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/**
 * The deliveries that a link's client has just released or modified. Some libraries do that to all they hold when they
 * close, whether the application has failed on a message or never saw it. So these outcomes wait for a moment, and if
 * the link ends meanwhile, the deliveries are abandoned like those without an outcome.
 */
final class ReturnedDeliveries {
    private static final long WAIT_MS = 50;

    private final ConsumerLink link;
    private final List<Returned> waiting = new ArrayList<>();
    private Future<?> timer;

    private record Returned(long deliveryId, Settlement settlement) {}

    ReturnedDeliveries(ConsumerLink link) {
        this.link = link;
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    void add(long deliveryId, Settlement settlement) {
        if (waiting.isEmpty()) {
            timer = link.context().schedule(WAIT_MS, this::passOn);
        }
        waiting.add(new Returned(deliveryId, settlement));
    }

    /** The client carries on, so its outcomes mean what they say. */
    void passOn() {
        if (!waiting.isEmpty()) {
            waiting.forEach(this::settle);
            clear();
            link.onReturned();
        }
    }

    /** The link ends. A single failure is the application's verdict on that message, and stands. */
    void abandon() {
        if (!waiting.isEmpty()) {
            List<Returned> failed = waiting.stream()
                    .filter(each -> each.settlement() == Settlement.REDELIVER)
                    .toList();
            if (failed.size() == 1) {
                settle(failed.getFirst());
            }
            clear();
        }
    }

    private void settle(Returned delivery) {
        boolean isReleased = delivery.settlement() == Settlement.RELEASE;
        link.source().settle(delivery.deliveryId(), isReleased ? Settlement.CLIENT_RELEASE : delivery.settlement());
    }

    private void clear() {
        waiting.clear();
        timer.cancel(false);
    }
}
