package io.epona.broker.catchup;

import io.epona.broker.delivery.DeliveryScheduler;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.flow.ProducerThrottle;
import io.epona.broker.index.IndexedJournal;
import io.epona.broker.message.MessageAges;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.selector.MessageSelector;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.Beginning;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Runs the subscriptions that start in history or {@linkplain SubscriptionSeek seek} into it. Each receives its topic's retained
 * messages and, once caught up, live ones: every message once, in arrival order.
 *
 * <p>A durable subscription's progress is journaled as that of a producer whose sequences are the message numbers
 * received. After a crash or failover it continues after the last one. Event loop only.
 */
public final class SubscriptionCatchUpCoordinator {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SubscriptionCatchUpCoordinator.class);

    private final BrokerEventLoop loop;
    private final BrokerState state;
    private final ProducerThrottle throttle;
    private final IndexedJournal log;
    private final DeliveryScheduler deliveries;
    private final EpochClock clock;
    private final boolean isDurable;
    private final Map<MessageQueue, CatchUpSubscription> catchUps = new LinkedHashMap<>();
    private final Map<MessageQueue, SubscriptionSeek> seeks = new LinkedHashMap<>();

    /** @param isDurable whether there is a journal on disk */
    public SubscriptionCatchUpCoordinator(
            BrokerEventLoop loop,
            BrokerState state,
            DeliveryScheduler deliveries,
            ProducerThrottle throttle,
            IndexedJournal log,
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

    BrokerEventLoop loop() {
        return loop;
    }

    BrokerState state() {
        return state;
    }

    ProducerThrottle throttle() {
        return throttle;
    }

    IndexedJournal log() {
        return log;
    }

    long nowMs() {
        return clock.time();
    }

    /** Called when the broker starts serving. Resumes the unfinished catch-ups and seeks. */
    public void resume() {
        for (DurableSubscription subscription : List.copyOf(state.destinations().subscriptions())) {
            MessageQueue queue = subscription.queue();
            long merged = adopt(SubscriptionCatchUpProgress.MERGED, queue);
            long caughtUp = adopt(SubscriptionCatchUpProgress.CAUGHT_UP, queue);
            adopt(SubscriptionCatchUpProgress.SKIP_TO, queue);
            if (merged != 0) {
                seeks.put(queue, new SubscriptionSeek(this, deliveries, queue, reopen(subscription, merged)));
            } else if (caughtUp != 0) {
                startCatchUp(queue, subscription.terms(), reopen(subscription, caughtUp));
            }
        }
    }

    private long adopt(SubscriptionCatchUpProgress progress, MessageQueue queue) {
        state.producers().adopt(progress.producerOf(queue));
        return state.producers().lastSequence(progress.producerOf(queue));
    }

    private MessageHistoryReader reopen(DurableSubscription subscription, long after) {
        SendDestination topic = state.destinations().targets().of(subscription.topic());
        long complete = state.history().completeAfter(topic.number());
        if (after < complete) {
            logLoss(subscription.queue(), "messages were dropped from the log before they were read");
            clearProgress(SubscriptionCatchUpProgress.SKIP_TO, subscription.queue());
        }
        return open(subscription.topic(), subscription.terms().selector(), Math.max(after, complete));
    }

    private MessageHistoryReader open(Topic topic, MessageSelector selector, long after) {
        return new MessageHistoryReader(
                log, state.history(), state.destinations().targets().of(topic), selector, after);
    }

    /**
     * Opens the history from which a new subscription starts.
     *
     * @return null if it starts with live messages
     * @throws RequestRejectedException as {@link #locate}
     */
    public MessageHistoryReader openHistory(Topic topic, MessageSelector selector, long from)
            throws RequestRejectedException {
        return from == Beginning.NOW ? null : open(topic, selector, locate(topic, from));
    }

    /**
     * Finds the message number after which a subscription starts, without side effects.
     *
     * @param from the start position, as encoded by {@link Beginning#position}
     * @throws RequestRejectedException if the time is invalid, or its messages are no longer retained
     */
    public long locate(Topic topic, long from) throws RequestRejectedException {
        if (from == Beginning.NOW) {
            return state.publisher().lastNumber();
        } else if (topic.isPattern()) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "a wildcard topic has no history, subscribe to a single topic: topic=" + topic.name());
        } else if (!isDurable) {
            throw rejection("an in-memory broker retains no history");
        }
        long now = TimeUnit.MILLISECONDS.toMicros(clock.time());
        MessageAges ages = state.ages();
        long after = from < 0
                ? Math.max(Beginning.OLDEST, ages.lastNumberBefore(TimeUnit.MICROSECONDS.toMillis(now + from)))
                : from;
        if (after > Math.max(now, state.publisher().lastNumber())) {
            throw rejection("time is not in the past: from=" + MessageHistoryReader.timeOf(after) + " now="
                    + MessageHistoryReader.timeOf(now));
        } else if (!state.destinations().targets().isRetained(topic)) {
            throw rejection("topic has no retention: topic=" + topic.name()
                    + " remedy=\"epona destinations set topic://" + topic.name() + " retentionMs=86400000\"");
        }
        SendDestination target = state.destinations().targets().of(topic);
        if (from == Beginning.OLDEST) {
            return Math.max(after, state.history().oldestStart(target.number(), target.isQueue(), target.name()));
        }
        MessageHistoryReader.requireComplete(state.history(), target, after);
        return after;
    }

    private static RequestRejectedException rejection(String text) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, text);
    }

    /**
     * Creates a durable subscription.
     *
     * @param history the history to start with; null to start with live messages
     */
    public MessageQueue create(SubscriptionKey key, SubscriptionDefinition terms, MessageHistoryReader history)
            throws RequestRejectedException {
        if (history == null) {
            return state.destinations().createSubscription(key, terms).queue();
        }
        // One record group: after a crash the subscription exists with its start position, or not at all.
        MessageQueue[] created = new MessageQueue[1];
        state.effects()
                .joinNext(() -> created[0] =
                        state.destinations().createSubscription(key, terms).queue());
        recordProgress(SubscriptionCatchUpProgress.CAUGHT_UP, created[0], history.number());
        startCatchUp(created[0], terms, history);
        return created[0];
    }

    /** Removes all messages of an inactive durable subscription, including history that it has yet to receive. */
    public void seekToEnd(DurableSubscription subscription) throws RequestRejectedException {
        deliveries.discard(subscription.queue());
        state.effects().joinNext(() -> state.destinations().deleteSubscription(subscription));
        create(subscription.key(), subscription.terms(), null);
    }

    /**
     * Starts a {@link SubscriptionSeek} of an inactive durable subscription, replacing any seek or catch-up in progress.
     *
     * @param after the result of {@link #locate}
     * @param mayGoForwards whether messages up to that number are skipped if the subscription has all later ones
     * @param onDone receives the reason for a gap in the history, or null, when the seek ends or takes long
     */
    public void seek(DurableSubscription subscription, long after, boolean mayGoForwards, Consumer<String> onDone) {
        MessageQueue queue = subscription.queue();
        MessageHistoryReader reader =
                open(subscription.topic(), subscription.terms().selector(), after);
        // One record group: after a crash either the previous operation continues, or this seek does.
        state.effects().joinNext(() -> {
            if (seeks.containsKey(queue)) {
                seeks.get(queue).end();
            } else if (catchUps.containsKey(queue)) {
                catchUps.get(queue).switchToLive();
            }
            if (mayGoForwards) {
                recordProgress(SubscriptionCatchUpProgress.SKIP_TO, queue, after);
            }
        });
        recordProgress(SubscriptionCatchUpProgress.MERGED, queue, reader.number());
        SubscriptionSeek seek = new SubscriptionSeek(this, deliveries, queue, reader);
        seeks.put(queue, seek);
        seek.whenDone(() -> onDone.accept(seek.gap()));
    }

    /** Journals a subscription's progress, which ends the record group. */
    void recordProgress(SubscriptionCatchUpProgress progress, MessageQueue queue, long number) {
        state.effects().producerAdvanced(progress.producerOf(queue), number);
        state.producers()
                .advance(progress.producerOf(queue), number, state.effects().lastPosition());
    }

    void clearProgress(SubscriptionCatchUpProgress progress, MessageQueue queue) {
        if (queue.isDurable() && state.producers().forget(progress.producerOf(queue))) {
            state.effects().producerForgotten(progress.producerOf(queue));
        }
    }

    /**
     * Starts the catch-up of a subscription, which receives history and then live messages.
     *
     * @return the number up to which its messages come from history without being marked as such
     */
    public LongSupplier startCatchUp(MessageQueue queue, SubscriptionDefinition terms, MessageHistoryReader history) {
        CatchUpSubscription catchUp = new CatchUpSubscription(this, queue, terms, history);
        catchUps.put(queue, catchUp);
        catchUp.schedule();
        return catchUp::historyEnd;
    }

    /** Called when a subscription has caught up or was deleted. */
    void end(MessageQueue queue) {
        catchUps.remove(queue);
        clearProgress(SubscriptionCatchUpProgress.CAUGHT_UP, queue);
    }

    void endSeek(MessageQueue queue) {
        seeks.remove(queue);
        clearProgress(SubscriptionCatchUpProgress.SKIP_TO, queue);
        clearProgress(SubscriptionCatchUpProgress.MERGED, queue);
    }

    /** Whether a catch-up or a seek may still add history to the subscription's backlog. */
    public boolean isReadingHistory(MessageQueue queue) {
        return catchUps.containsKey(queue) || seeks.containsKey(queue);
    }

    /** Whether the subscription gets its messages from history, and no live ones yet. */
    public boolean isCatchingUp(MessageQueue queue) {
        return catchUps.containsKey(queue);
    }

    /** Switches a subscription that is catching up to live messages. It never gets the rest of the history. */
    public void skipHistory(MessageQueue queue) {
        catchUps.get(queue).switchToLive();
    }

    /** Runs a task once the queue has received some history or has caught up; at once if it awaits none. */
    public void afterProgress(MessageQueue queue, Runnable task) {
        if (!catchUps.isEmpty() && catchUps.containsKey(queue)) {
            catchUps.get(queue).afterProgress(task);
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
