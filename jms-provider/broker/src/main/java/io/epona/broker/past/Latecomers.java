package io.epona.broker.past;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Target;
import io.epona.broker.destination.Terms;
import io.epona.broker.destination.Topic;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.selector.Selector;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.Beginning;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the subscriptions that start in history or {@linkplain Seek seek} into it. Each receives its topic's retained
 * messages and, once caught up, live ones: every message once, in arrival order.
 *
 * <p>A durable subscription's progress is journaled as that of a producer whose sequences are the message numbers
 * received. After a crash or failover it continues after the last one. Event loop only.
 */
public final class Latecomers {
    private static final Logger LOGGER = LoggerFactory.getLogger(Latecomers.class);

    private final BrokerLoop loop;
    private final BrokerState state;
    private final Throttle throttle;
    private final IndexedLog log;
    private final Deliveries deliveries;
    private final EpochClock clock;
    private final boolean isDurable;
    private final Map<MessageQueue, Latecomer> all = new LinkedHashMap<>();
    private final Map<MessageQueue, Seek> seeks = new LinkedHashMap<>();

    /** @param isDurable whether there is a journal on disk */
    public Latecomers(
            BrokerLoop loop,
            BrokerState state,
            Deliveries deliveries,
            Throttle throttle,
            IndexedLog log,
            EpochClock clock,
            boolean isDurable) {
        this.isDurable = isDurable;
        this.loop = loop;
        this.state = state;
        this.throttle = throttle;
        this.log = log;
        this.deliveries = deliveries;
        this.clock = clock;
    }

    BrokerLoop loop() {
        return loop;
    }

    BrokerState state() {
        return state;
    }

    Throttle throttle() {
        return throttle;
    }

    IndexedLog log() {
        return log;
    }

    long nowMs() {
        return clock.time();
    }

    /** Called when the broker starts serving. Resumes the unfinished catch-ups and seeks. */
    public void resume() {
        for (DurableSubscription subscription : List.copyOf(state.destinations().subscriptions())) {
            MessageQueue queue = subscription.queue();
            long merged = adopt(Progress.MERGED, queue);
            long caughtUp = adopt(Progress.CAUGHT_UP, queue);
            adopt(Progress.SKIP_TO, queue);
            if (merged != 0) {
                seeks.put(queue, new Seek(this, deliveries, queue, reopen(subscription, merged)));
            } else if (caughtUp != 0) {
                follow(queue, subscription.terms(), reopen(subscription, caughtUp));
            }
        }
    }

    private long adopt(Progress progress, MessageQueue queue) {
        state.producers().adopt(progress.producerOf(queue));
        return state.producers().lastSequence(progress.producerOf(queue));
    }

    private HistoryReader reopen(DurableSubscription subscription, long after) {
        Target topic = state.destinations().targets().of(subscription.topic());
        long complete = state.history().completeAfter(topic.number());
        if (after < complete) {
            logLoss(subscription.queue(), "messages were dropped from the log before they were read");
            forget(Progress.SKIP_TO, subscription.queue());
        }
        return open(subscription.topic(), subscription.terms().selector(), Math.max(after, complete));
    }

    private HistoryReader open(Topic topic, Selector selector, long after) {
        return new HistoryReader(
                log, state.history(), state.destinations().targets().of(topic), selector, after);
    }

    /**
     * Opens the history from which a new subscription starts.
     *
     * @return null if it starts with live messages
     * @throws RefusedException as {@link #locate}
     */
    public HistoryReader find(Topic topic, Selector selector, long from) throws RefusedException {
        return from == Beginning.NOW ? null : open(topic, selector, locate(topic, from));
    }

    /**
     * Finds the message number after which a subscription starts, without side effects.
     *
     * @param from the start position, as encoded by {@link Beginning#position}
     * @throws RefusedException if the time is invalid, or its messages are no longer retained
     */
    public long locate(Topic topic, long from) throws RefusedException {
        if (from == Beginning.NOW) {
            return state.publisher().lastNumber();
        } else if (topic.isPattern()) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION,
                    "a wildcard topic has no history, subscribe to a single topic: topic=" + topic.name());
        } else if (!isDurable) {
            throw refused("an in-memory broker retains no history");
        }
        long now = TimeUnit.MILLISECONDS.toMicros(clock.time());
        long after = from < 0 ? Math.max(Beginning.OLDEST, now + from) : from;
        if (after > Math.max(now, state.publisher().lastNumber())) {
            throw refused("time is not in the past: from=" + HistoryReader.timeOf(after) + " now="
                    + HistoryReader.timeOf(now));
        } else if (!state.destinations().targets().isRetained(topic)) {
            throw refused("topic has no retention: topic=" + topic.name()
                    + " remedy=\"epona destinations set topic://" + topic.name() + " retentionMs=86400000\"");
        }
        Target target = state.destinations().targets().of(topic);
        if (from == Beginning.OLDEST) {
            return Math.max(after, state.history().completeAfter(target.number()));
        }
        HistoryReader.requireComplete(state.history(), target, after);
        return after;
    }

    private static RefusedException refused(String text) {
        return new RefusedException(ErrorCode.ILLEGAL_STATE, text);
    }

    /**
     * Creates a durable subscription.
     *
     * @param past the history to start with; null to start with live messages
     */
    public MessageQueue create(SubscriptionKey key, Terms terms, HistoryReader past) throws RefusedException {
        if (past == null) {
            return state.destinations().createSubscription(key, terms).queue();
        }
        // One record group: after a crash the subscription exists with its start position, or not at all.
        MessageQueue[] created = new MessageQueue[1];
        state.effects()
                .joinNext(() -> created[0] =
                        state.destinations().createSubscription(key, terms).queue());
        note(Progress.CAUGHT_UP, created[0], past.number());
        follow(created[0], terms, past);
        return created[0];
    }

    /** Removes all messages of an inactive durable subscription, including history that it has yet to receive. */
    public void seekToEnd(DurableSubscription subscription) throws RefusedException {
        deliveries.discard(subscription.queue());
        state.effects().joinNext(() -> state.destinations().deleteSubscription(subscription));
        create(subscription.key(), subscription.terms(), null);
    }

    /**
     * Starts a {@link Seek} of an inactive durable subscription, replacing any seek or catch-up in progress.
     *
     * @param after the result of {@link #locate}
     * @param mayGoForwards whether messages up to that number are skipped if the subscription has all later ones
     * @param onDone receives the reason for a gap in the history, or null, when the seek ends or takes long
     */
    public void seek(DurableSubscription subscription, long after, boolean mayGoForwards, Consumer<String> onDone) {
        MessageQueue queue = subscription.queue();
        HistoryReader reader = open(subscription.topic(), subscription.terms().selector(), after);
        // One record group: after a crash either the previous operation continues, or this seek does.
        state.effects().joinNext(() -> {
            if (seeks.containsKey(queue)) {
                seeks.get(queue).end();
            } else if (all.containsKey(queue)) {
                all.get(queue).catchUp();
            }
            if (mayGoForwards) {
                note(Progress.SKIP_TO, queue, after);
            }
        });
        note(Progress.MERGED, queue, reader.number());
        Seek seek = new Seek(this, deliveries, queue, reader);
        seeks.put(queue, seek);
        seek.whenDone(() -> onDone.accept(seek.gap()));
    }

    /** Journals a subscription's progress, which ends the record group. */
    void note(Progress progress, MessageQueue queue, long number) {
        state.effects().producerAdvanced(progress.producerOf(queue), number);
        state.producers()
                .advance(progress.producerOf(queue), number, state.effects().lastPosition());
    }

    void forget(Progress progress, MessageQueue queue) {
        if (queue.isDurable() && state.producers().forget(progress.producerOf(queue))) {
            state.effects().producerForgotten(progress.producerOf(queue));
        }
    }

    /**
     * Starts the catch-up of a subscription, which receives history and then live messages.
     *
     * @return the number up to which its messages come from history without being marked as such
     */
    public LongSupplier follow(MessageQueue queue, Terms terms, HistoryReader past) {
        Latecomer latecomer = new Latecomer(this, queue, terms, past);
        all.put(queue, latecomer);
        latecomer.schedule();
        return latecomer::pastEnd;
    }

    /** Called when a subscription has caught up or was deleted. */
    void end(MessageQueue queue) {
        all.remove(queue);
        forget(Progress.CAUGHT_UP, queue);
    }

    void endSeek(MessageQueue queue) {
        seeks.remove(queue);
        forget(Progress.SKIP_TO, queue);
        forget(Progress.MERGED, queue);
    }

    /** Runs a task once the queue has received some history or has caught up; at once if it awaits none. */
    public void whenFed(MessageQueue queue, Runnable task) {
        if (!all.isEmpty() && all.containsKey(queue)) {
            all.get(queue).whenFed(task);
        } else if (!seeks.isEmpty() && seeks.containsKey(queue)) {
            seeks.get(queue).whenDone(task);
        } else {
            task.run();
        }
    }

    /** Logs a gap in a subscription's history, because no client may be there to notify. */
    static void logLoss(MessageQueue queue, String reason) {
        LOGGER.error("subscription has a gap in its history: subscription={} reason={}", queue.name(), reason);
    }
}
