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
 * Subscriptions that begin in the past, or {@linkplain Seek seek} there. Each gets copies of what the log has of its topic and, once it has caught up, what
 * comes: each message once, in the order in which all of them came.
 *
 * <p>How far a durable one is the journal knows as that of a producer, whose sequences are the numbers of the messages that it
 * has got. So after a crash or a take-over it goes on behind the last one. Event loop only.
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

    /** The broker begins to serve: those go on that had not caught up, or were in a seek. */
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
     * Opens the history with which a subscription to a topic is to begin.
     *
     * @return null if it begins now
     * @throws RefusedException as {@link #locate}
     */
    public HistoryReader find(Topic topic, Selector selector, long from) throws RefusedException {
        return from == Beginning.NOW ? null : open(topic, selector, locate(topic, from));
    }

    /**
     * Finds the message number behind which a subscription to a topic is to begin. Changes nothing.
     *
     * @param from as {@link Beginning#position} has it
     * @throws RefusedException if there is no such time, or its messages are gone
     */
    public long locate(Topic topic, long from) throws RefusedException {
        if (from == Beginning.NOW) {
            return state.publisher().lastNumber();
        } else if (topic.isPattern()) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION,
                    "a pattern of topics has no messages of the past, name a topic: topic=" + topic.name());
        } else if (!isDurable) {
            throw refused("broker in memory keeps no messages of the past");
        }
        long now = TimeUnit.MILLISECONDS.toMicros(clock.time());
        long after = from < 0 ? Math.max(Beginning.OLDEST, now + from) : from;
        if (after > Math.max(now, state.publisher().lastNumber())) {
            throw refused("time is not in the past: from=" + HistoryReader.timeOf(after) + " now="
                    + HistoryReader.timeOf(now));
        } else if (!state.destinations().targets().isRetained(topic)) {
            throw refused("log keeps no messages of the topic: topic=" + topic.name()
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
     * @param past where it begins, null for now
     */
    public MessageQueue create(SubscriptionKey key, Terms terms, HistoryReader past) throws RefusedException {
        if (past == null) {
            return state.destinations().createSubscription(key, terms).queue();
        }
        // After a crash it is there and knows where it begins, or it is not there.
        MessageQueue[] created = new MessageQueue[1];
        state.effects()
                .joinNext(() -> created[0] =
                        state.destinations().createSubscription(key, terms).queue());
        note(Progress.CAUGHT_UP, created[0], past.number());
        follow(created[0], terms, past);
        return created[0];
    }

    /** Removes all messages of a durable subscription that nobody uses, also those that it had yet to get. */
    public void seekToEnd(DurableSubscription subscription) throws RefusedException {
        deliveries.discard(subscription.queue());
        state.effects().joinNext(() -> state.destinations().deleteSubscription(subscription));
        create(subscription.key(), subscription.terms(), null);
    }

    /**
     * Begins a {@link Seek} of a durable subscription that nobody uses, in place of any seek or catch-up in progress.
     *
     * @param after as {@link #locate} has found it
     * @param mayGoForwards whether messages up to that number are skipped if the subscription has all later ones
     * @param onDone gets why history is missing, or null, when the seek has ended or takes long
     */
    public void seek(DurableSubscription subscription, long after, boolean mayGoForwards, Consumer<String> onDone) {
        MessageQueue queue = subscription.queue();
        HistoryReader reader = open(subscription.topic(), subscription.terms().selector(), after);
        // One group: after a crash the former work goes on, or this seek does.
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

    /** Records how far a subscription is, which ends a group of effects. */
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
     * A subscription without messages gets those of the past, and then others.
     *
     * @return up to which number its messages are of the past and do not say so
     */
    public LongSupplier follow(MessageQueue queue, Terms terms, HistoryReader past) {
        Latecomer latecomer = new Latecomer(this, queue, terms, past);
        all.put(queue, latecomer);
        latecomer.schedule();
        return latecomer::pastEnd;
    }

    /** It has caught up, or is gone. */
    void end(MessageQueue queue) {
        all.remove(queue);
        forget(Progress.CAUGHT_UP, queue);
    }

    /** Its seek has ended. */
    void endSeek(MessageQueue queue) {
        seeks.remove(queue);
        forget(Progress.SKIP_TO, queue);
        forget(Progress.MERGED, queue);
    }

    /** Has something done once a queue has got something of the past, or all; at once if it waits for none of that. */
    public void whenFed(MessageQueue queue, Runnable task) {
        if (!all.isEmpty() && all.containsKey(queue)) {
            all.get(queue).whenFed(task);
        } else if (!seeks.isEmpty() && seeks.containsKey(queue)) {
            seeks.get(queue).whenDone(task);
        } else {
            task.run();
        }
    }

    /** What is missing in a subscription is written down, since nobody is there to be told. */
    static void logLoss(MessageQueue queue, String reason) {
        LOGGER.error("subscription misses messages of the past: subscription={} reason={}", queue.name(), reason);
    }
}
