package io.epona.broker.flow;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Gives delivery priority over ingest under overload. Event loop only.
 *
 * <p>Producers that saturate the broker, or a socket or CPU that they share with consumers, delay the consumers'
 * credit. A consumer is <em>starved</em> if it consumes quickly and still has to wait for messages, although its queue
 * has a backlog. While that lasts, producers get credit for half as many messages as the queue delivers, so the
 * backlog shrinks. A slow consumer never waits for messages, so it does not delay producers.
 */
public final class DeliveryPriority {
    /** A consumer counts as starved for this long after it has reported a wait. */
    private static final long STARVED_MS = 50;

    private static final long STARVED_NS = TimeUnit.MILLISECONDS.toNanos(STARVED_MS);

    /** A consumer that grants less than both of these at a time is limited by its prefetch, whatever the load. */
    private static final long MIN_GRANT_MESSAGES = 100;

    private static final long MIN_GRANT_BYTES = 128 * 1024;

    private static final int DELIVERIES_PER_SEND = 2;

    private final BrokerEventLoop loop;
    private final Map<MessageQueue, StarvedQueue> starved = new IdentityHashMap<>();
    private final Map<CreditedProducer, CreditHold> held = new LinkedHashMap<>();
    private boolean isArmed;

    private static final class StarvedQueue {
        private final MessageQueue queue;
        private long reportedNs;

        /** The queue's {@link MessageQueue#dispatchedCount} at which all withheld credit is due. */
        private long owedCount;

        StarvedQueue(MessageQueue queue) {
            this.queue = queue;
        }

        boolean isStillStarved(long nowNs) {
            return nowNs - reportedNs < STARVED_NS && queue.isBacklogged();
        }
    }

    /** A producer gets credit when the queue has dispatched this many messages. */
    private record CreditHold(StarvedQueue by, long untilCount) {}

    public DeliveryPriority(BrokerEventLoop loop) {
        this.loop = loop;
    }

    /** Notes that a consumer has granted this credit, and reported that its application has to wait for messages. */
    public void onConsumerWaited(MessageQueue queue, long messages, long bytes) {
        if (messages >= MIN_GRANT_MESSAGES || bytes >= MIN_GRANT_BYTES) {
            starved.computeIfAbsent(queue, StarvedQueue::new).reportedNs = loop.nanoTime();
            arm();
        }
    }

    /**
     * Whether a producer must wait for consumers. If so, it is granted credit later.
     *
     * @param messageCount about how many messages the credit is for
     */
    public boolean mustWait(CreditedProducer producer, SendDestination target, long messageCount) {
        if (starved.isEmpty()) {
            return false;
        } else if (held.containsKey(producer)) {
            return true;
        }
        long nowNs = loop.nanoTime();
        List<MessageQueue> queues = target.queues();
        for (int i = 0; i < queues.size(); i++) {
            StarvedQueue each = starved.get(queues.get(i));
            if (each != null && each.isStillStarved(nowNs)) {
                each.owedCount =
                        Math.max(each.owedCount, each.queue.dispatchedCount()) + DELIVERIES_PER_SEND * messageCount;
                held.put(producer, new CreditHold(each, each.owedCount));

                return true;
            }
        }
        return false;
    }

    public boolean isHolding(CreditedProducer producer) {
        return held.containsKey(producer);
    }

    /** Grants the credit that is due. Called in each duty cycle, after dispatch. */
    public void release() {
        if (held.isEmpty()) {
            return;
        }
        long nowNs = loop.nanoTime();
        List<CreditedProducer> due = new ArrayList<>(0);
        Iterator<Map.Entry<CreditedProducer, CreditHold>> all = held.entrySet().iterator();
        while (all.hasNext()) {
            Map.Entry<CreditedProducer, CreditHold> each = all.next();
            StarvedQueue by = each.getValue().by();
            boolean isOver = !by.isStillStarved(nowNs);
            if (isOver) {
                by.owedCount = 0;
            }
            if (isOver || by.queue.dispatchedCount() >= each.getValue().untilCount()) {
                due.add(each.getKey());
                all.remove();
            }
        }
        due.forEach(CreditedProducer::grantIncrement);
    }

    /** Forgets queues after their last report, even if no frame triggers another duty cycle. */
    private void arm() {
        if (!isArmed && !starved.isEmpty()) {
            isArmed = true;
            loop.schedule(STARVED_MS, () -> {
                isArmed = false;
                long nowNs = loop.nanoTime();
                starved.values().removeIf(each -> nowNs - each.reportedNs >= STARVED_NS);
                release();
                arm();
            });
        }
    }

    /** Stops withholding a producer's credit, without granting it. */
    public void forget(CreditedProducer producer) {
        held.remove(producer);
    }
}
