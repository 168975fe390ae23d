package io.epona.broker.flow;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Slows producers of non-persistent messages to the rate of their topic's subscribers, by withholding credit while a
 * subscriber has a backlog. Event loop only.
 *
 * <p>Producers do not wait for a subscriber that consumes nothing or far less than the others, nor for one that
 * acknowledges in transactions, whose batches look like a backlog. Durable subscriptions are exempt too: their purpose
 * is to keep a backlog.
 */
public final class TopicBackpressure {
    /** The interval over which a subscriber's rate is measured. */
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A subscriber's allowed backlog is its consumption per interval divided by this, that is 50 ms of messages. */
    private static final int BACKLOG_DIVISOR = 5;

    /** The minimum allowed backlog; with less, a high-latency link to a subscriber would never be saturated. */
    private static final long MIN_BACKLOG = 100;

    /** A subscriber that is this many times slower than the fastest does not hold producers back. */
    private static final int SLOW_FACTOR = 4;

    private final BrokerEventLoop loop;
    private final Map<MessageQueue, Subscriber> subscribers = new IdentityHashMap<>();
    private final Map<CreditedProducer, CreditHold> held = new LinkedHashMap<>();
    private boolean isArmed;

    /** A subscriber whose rate is measured. */
    public interface Subscriber {
        /** Returns how many messages it acknowledged outside transactions in the last completed interval. */
        long consumedPerInterval(long nowNs, long spanNs);
    }

    public TopicBackpressure(BrokerEventLoop loop) {
        this.loop = loop;
    }

    /**
     * The reason why a producer gets no credit.
     *
     * @param length the size of its last message
     * @param queue the queue of the lagging subscriber
     * @param allowedBacklog that subscriber's allowed backlog, in messages
     * @param untilNs when to check again whether the subscriber is still consuming
     */
    private record CreditHold(
            SendDestination target, int length, MessageQueue queue, long allowedBacklog, long untilNs) {
        boolean stillApplies(long nowNs) {
            return queue.messageCount() > allowedBacklog && nowNs - untilNs < 0;
        }
    }

    public void add(MessageQueue queue, Subscriber subscriber) {
        subscribers.put(queue, subscriber);
    }

    public void remove(MessageQueue queue) {
        subscribers.remove(queue);
    }

    /** Whether a producer must wait for subscribers. If so, it is granted credit when they have caught up. */
    public boolean mustWait(CreditedProducer producer, SendDestination target, int length) {
        long nowNs = loop.nanoTime();
        CreditHold hold = find(target, length, nowNs, 1);
        if (hold == null) {
            return false;
        }
        held.put(producer, hold);
        producer.limit(0, nowNs);
        arm();
        return true;
    }

    /** The first subscriber whose backlog exceeds its allowance, divided by {@code part}; null if there is none. */
    private CreditHold find(SendDestination target, int length, long nowNs, int part) {
        List<MessageQueue> queues = target.queues();
        long most = 0;
        for (int i = 0; i < queues.size(); i++) {
            Subscriber subscriber = subscribers.get(queues.get(i));
            most = subscriber == null ? most : Math.max(most, subscriber.consumedPerInterval(nowNs, INTERVAL_NS));
        }
        for (int i = 0; i < queues.size() && most > 0; i++) {
            MessageQueue queue = queues.get(i);
            Subscriber subscriber = subscribers.get(queue);
            long takes = subscriber == null ? 0 : subscriber.consumedPerInterval(nowNs, INTERVAL_NS);
            long enough = Math.max(MIN_BACKLOG, takes / BACKLOG_DIVISOR) / part;
            if (takes * SLOW_FACTOR > most && queue.messageCount() > enough) {
                return new CreditHold(target, length, queue, enough, nowNs + INTERVAL_NS);
            }
        }
        return null;
    }

    /** Grants credit to the producers whose subscribers have caught up. Called in each duty cycle. */
    public void release() {
        if (held.isEmpty()) {
            return;
        }
        long nowNs = loop.nanoTime();
        Iterator<Map.Entry<CreditedProducer, CreditHold>> all = held.entrySet().iterator();
        while (all.hasNext()) {
            Map.Entry<CreditedProducer, CreditHold> each = all.next();
            CreditHold hold = each.getValue();
            if (hold.stillApplies(nowNs)) {
                continue;
            }
            CreditHold next = find(hold.target(), hold.length(), nowNs, 2);
            if (next == null) {
                all.remove();
                each.getKey().limit(hold.allowedBacklog() * hold.length(), nowNs);
                each.getKey().grantCredit();
            } else {
                each.setValue(next);
            }
        }
        arm();
    }

    /** Schedules a duty cycle, since there may be no more acknowledgements to trigger one. */
    private void arm() {
        if (!isArmed && !held.isEmpty()) {
            isArmed = true;
            loop.schedule(TimeUnit.NANOSECONDS.toMillis(INTERVAL_NS), () -> isArmed = false);
        }
    }

    public void forget(CreditedProducer producer) {
        held.remove(producer);
    }
}
