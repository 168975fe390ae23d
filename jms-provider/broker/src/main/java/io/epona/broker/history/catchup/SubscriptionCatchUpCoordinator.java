package io.epona.broker.history.catchup;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendDestinationRegistry;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.history.search.MessageHistoryReader;
import io.epona.broker.message.MessageAges;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.StartPosition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Runs the subscriptions that start in history or {@linkplain SubscriptionSeek seek} into it. Each receives its topic's
 * retained messages and, once caught up, live ones: every message once, in arrival order.
 *
 * <p>A durable subscription's progress is journaled as that of a producer whose sequences are the message numbers
 * received. After a crash or failover it continues after the last one. Event loop only.
 */
public final class SubscriptionCatchUpCoordinator {
    private final BrokerEventLoop loop;
    private final DestinationRegistry destinations;
    private final MessageNumberSequence numbers;
    private final HistoryMessageInserter inserter;
    private final MessageHistoryMetadata metadata;
    private final JournalEffectWriter effects;
    private final SubscriptionProgressStore progress;
    private final SendDestinationRegistry sendDestinations;
    private final MessageAges ages;
    private final ProducerThrottle throttle;
    private final IndexedJournal journal;
    private final DeliveryScheduler deliveries;
    private final QueuedMessageReader queued;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final EpochClock clock;
    private final boolean isDurable;
    private final Map<MessageQueue, CatchUpSubscription> catchUps = new LinkedHashMap<>();
    private final Map<MessageQueue, SubscriptionSeek> seeks = new LinkedHashMap<>();

    /** @param isDurable whether there is a journal on disk */
    public SubscriptionCatchUpCoordinator(
            BrokerEventLoop loop,
            DestinationRegistry destinations,
            MessageNumberSequence numbers,
            HistoryMessageInserter inserter,
            MessageHistoryMetadata metadata,
            JournalEffectWriter effects,
            DuplicateSendDetector duplicateDetector,
            DeliveryScheduler deliveries,
            QueuedMessageReader queued,
            MessageRemover removal,
            DeliveryStatistics statistics,
            ProducerThrottle throttle,
            IndexedJournal journal,
            EpochClock clock,
            boolean isDurable) {
        this.isDurable = isDurable;
        this.loop = loop;
        this.destinations = destinations;
        this.numbers = numbers;
        this.inserter = inserter;
        this.metadata = metadata;
        this.effects = effects;
        this.progress = new SubscriptionProgressStore(duplicateDetector, effects);
        this.sendDestinations = destinations.sendDestinations();
        this.ages = sendDestinations.ages();
        this.throttle = throttle;
        this.journal = journal;
        this.deliveries = deliveries;
        this.queued = queued;
        this.removal = removal;
        this.statistics = statistics;
        this.clock = clock;
    }

    /** Called when the broker starts serving. Resumes the unfinished catch-ups and seeks. */
    public void resume() {
        for (DurableSubscription subscription : List.copyOf(destinations.subscriptions())) {
            MessageQueue queue = subscription.queue();
            long merged = progress.adopt(SubscriptionCatchUpProgress.MERGED, queue);
            long caughtUp = progress.adopt(SubscriptionCatchUpProgress.CAUGHT_UP, queue);
            progress.adopt(SubscriptionCatchUpProgress.SKIP_TO, queue);
            if (merged != 0) {
                startSeek(queue, reopen(subscription, merged));
            } else if (caughtUp != 0) {
                startCatchUp(queue, subscription.definition(), reopen(subscription, caughtUp));
                if (caughtUp < metadata.completeAfter(subscription.topic().number())) {
                    catchUps.get(queue).startAfterGap(caughtUp);
                }
            }
        }
    }

    private MessageHistoryReader reopen(DurableSubscription subscription, long after) {
        SendDestination topic = sendDestinations.of(subscription.topic());
        long complete = metadata.completeAfter(topic.number());
        if (after < complete) {
            SubscriptionProgressStore.logLoss(
                    subscription.queue(), "messages were dropped from the log before they were read");
            progress.clear(SubscriptionCatchUpProgress.SKIP_TO, subscription.queue());
        }
        return open(subscription.topic(), subscription.definition().selector(), Math.max(after, complete));
    }

    private MessageHistoryReader open(Topic topic, MessageSelector selector, long after) {
        return new MessageHistoryReader(journal, metadata, sendDestinations.of(topic), selector, after);
    }

    /**
     * Opens the history from which a new subscription starts.
     *
     * @return null if it starts with live messages
     * @throws RequestRejectedException as {@link #locate}
     */
    public MessageHistoryReader openHistory(Topic topic, MessageSelector selector, long from)
            throws RequestRejectedException {
        return from == StartPosition.NOW ? null : open(topic, selector, locate(topic, from));
    }

    /**
     * Finds the message number after which a subscription starts, without side effects.
     *
     * @param from the start position, as encoded by {@link StartPosition#position}
     * @throws RequestRejectedException if the time is invalid, or its messages are no longer retained
     */
    public long locate(Topic topic, long from) throws RequestRejectedException {
        if (from == StartPosition.NOW) {
            return numbers.last();
        } else if (topic.isPattern()) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "a wildcard topic has no history, subscribe to a single topic: topic=" + topic.name());
        } else if (!isDurable) {
            throw rejection("an in-memory broker retains no history");
        }
        long nowMs = clock.time();
        long now = ages.numberAt(nowMs);
        long after = from < 0
                ? Math.max(
                        StartPosition.OLDEST,
                        ages.lastNumberBefore(nowMs + Math.floorDiv(from, TimeUnit.MILLISECONDS.toMicros(1))))
                : from == StartPosition.OLDEST ? from : ages.rescale(from);
        if (after > Math.max(now, numbers.last())) {
            throw rejection("time is not in the past: from=" + MessageHistoryReader.timeOf(after) + " now="
                    + MessageHistoryReader.timeOf(now));
        } else if (!sendDestinations.isRetained(topic)) {
            throw rejection("topic has no retention: topic=" + topic.name()
                    + " remedy=\"epona destinations set topic://" + topic.name() + " retentionMs=86400000\"");
        }
        SendDestination destination = sendDestinations.of(topic);
        if (from == StartPosition.OLDEST) {
            return Math.max(
                    after, metadata.oldestStart(destination.number(), destination.isQueue(), destination.name()));
        }
        MessageHistoryReader.requireComplete(metadata, destination, after);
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
    public MessageQueue create(
            SubscriptionKey key, SubscriptionDefinition definition, MessageHistoryReader history, String creator)
            throws RequestRejectedException {
        if (history == null) {
            return destinations.createSubscription(key, definition, creator).queue();
        }
        // One record group: after a crash the subscription exists with its start position, or not at all.
        MessageQueue queue;
        try (RecordGroup group = effects.openGroup()) {
            queue = destinations.createSubscription(key, definition, creator).queue();
            progress.record(SubscriptionCatchUpProgress.CAUGHT_UP, queue, history.number());
            group.end();
        }
        startCatchUp(queue, definition, history);
        return queue;
    }

    /** Removes all messages of an inactive durable subscription, including history that it has yet to receive. */
    public void seekToEnd(DurableSubscription subscription) {
        deliveries.discard(subscription.queue());
        destinations.recreateSubscription(subscription);
    }

    /**
     * Starts a {@link SubscriptionSeek} of an inactive durable subscription, replacing any seek or catch-up in
     * progress.
     *
     * @param after the result of {@link #locate}
     * @param mayGoForwards whether messages up to that number are skipped if the subscription has all later ones
     * @param onDone receives the reason for a gap in the history, or null, when the seek ends or takes long
     */
    public void seek(DurableSubscription subscription, long after, boolean mayGoForwards, Consumer<String> onDone) {
        MessageQueue queue = subscription.queue();
        MessageHistoryReader reader =
                open(subscription.topic(), subscription.definition().selector(), after);
        // One record group: after a crash either the previous operation continues, or this seek does.
        try (RecordGroup group = effects.openGroup()) {
            if (seeks.containsKey(queue)) {
                seeks.get(queue).end();
            } else if (catchUps.containsKey(queue)) {
                catchUps.get(queue).switchToLive();
            }
            if (mayGoForwards) {
                progress.record(SubscriptionCatchUpProgress.SKIP_TO, queue, after);
            }
            progress.record(SubscriptionCatchUpProgress.MERGED, queue, reader.number());
            group.end();
        }
        SubscriptionSeek seek = startSeek(queue, reader);
        seek.whenDone(() -> onDone.accept(seek.gap()));
    }

    private SubscriptionSeek startSeek(MessageQueue queue, MessageHistoryReader reader) {
        SubscriptionSeek seek = new SubscriptionSeek(
                queue,
                reader,
                loop,
                throttle,
                inserter,
                effects,
                progress,
                clock,
                queued,
                removal,
                statistics,
                sendDestinations.backlogs(),
                journal.journal().jobs().newRetry("subscription seek"),
                () -> seeks.remove(queue));
        seeks.put(queue, seek);
        return seek;
    }

    /**
     * Starts the catch-up of a subscription, which receives history and then live messages.
     *
     * @return the number up to which its messages come from history without being marked as such
     */
    public LongSupplier startCatchUp(
            MessageQueue queue, SubscriptionDefinition definition, MessageHistoryReader history) {
        CatchUpSubscription catchUp = new CatchUpSubscription(
                queue,
                definition.topic(),
                sendDestinations.limitsAge(definition.topic()),
                history,
                loop,
                throttle,
                inserter,
                effects,
                progress,
                clock,
                journal.journal(),
                () -> catchUps.remove(queue));
        catchUps.put(queue, catchUp);
        catchUp.schedule();
        return catchUp::historyEnd;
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
}
