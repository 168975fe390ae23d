package io.epona.broker.destination.delivery;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.archive.HistoryGaps;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.memory.JournalReferenceCounts;
import io.epona.logging.AsyncLogger;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * Decides which queues get an admitted message: it drops duplicates, applies selectors, and makes the copies for
 * routes. {@link MessageAppender} and {@link PendingBatch} store the result. Event loop only.
 *
 * <p>Every message of a client passes through {@link #publishRun}, with the others of its run or as a run of one.
 */
public final class SentMessageRouter {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SentMessageRouter.class);

    private final DestinationRegistry destinations;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final MessageAppender appender;
    private final PendingBatch batch;
    private final SentMessage.Parser parser;
    private final DestinationLookup lookup;
    private final DuplicateFilter duplicates;
    private final RouteResolver routes;

    private final List<MessageQueue> selected = new ArrayList<>();
    /** Holds a message that did not arrive parsed: the broker's own, a routed copy, or one of a transaction. */
    private final SentMessage parsed = new SentMessage();

    public SentMessageRouter(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            MessageAppender appender,
            JournalReferenceCounts references,
            HistoryGaps gaps,
            MessageNumberSequence numbers) {
        this.destinations = destinations;
        this.effects = effects;
        this.numbers = numbers;
        this.appender = appender;
        this.batch = new PendingBatch(appender, effects, numbers, references, gaps);
        this.parser = new SentMessage.Parser(effects.defaultLevel());
        this.lookup = new DestinationLookup(destinations, parser);
        this.routes = new RouteResolver(destinations);
        this.duplicates = new DuplicateFilter(destinations, effects, routes, parser);
    }

    public SentMessage.Parser parser() {
        return parser;
    }

    public DestinationLookup lookup() {
        return lookup;
    }

    public DuplicateFilter duplicates() {
        return duplicates;
    }

    public RouteResolver routes() {
        return routes;
    }

    public MessageAppender appender() {
        return appender;
    }

    public MessageNumberSequence numbers() {
        return numbers;
    }

    /**
     * Stores the broker's own message, and adds it to the destination's queues that accept it. Its duplicate id is not
     * checked.
     *
     * @param origin the producer sequence that becomes durable with the message, or null
     * @return whether the message was journaled as persistent
     */
    public boolean publish(SendDestination destination, StoredMessage message, ProducerSequence origin) {
        List<MessageQueue> queues = destination.selected(message, null, selected);
        return appender.append(destination, queues, parse(message), origin);
    }

    /**
     * Like {@link #publish}, for a dead letter. It is not counted as sent, and ignores the queue's limits and
     * retention.
     */
    void store(MessageQueue queue, StoredMessage message) {
        SendDestination destination = destinations.sendDestinations().of(queue);
        appender.store(destination, List.of(queue), queue.isDurable(), parse(message), null);
    }

    /**
     * Publishes a run of a client's confirmed sends that no route takes.
     *
     * @param origin that of the first message
     * @param isResent whether an earlier incarnation of the broker may have received them. If only non-durable
     *     subscriptions accept one, that incarnation may have delivered it and left no record. They may miss a message
     *     in a crash, but must not get one twice, so it is dropped.
     * @return whether all were journaled as persistent
     */
    public boolean publishSent(
            SendDestination destination,
            List<SentMessage> messages,
            SendingConnectionIdentity sender,
            ProducerSequence origin,
            boolean isResent) {
        duplicates.begin();
        return publishRun(destination, messages, sender, origin, isResent);
    }

    /**
     * Like {@link #publishSent}, for a message whose routes lead to these targets. The copies and the sequence are one
     * record group.
     *
     * @param sender null if the broker itself sends it; its id is then not checked
     * @return whether all copies were journaled as persistent
     */
    public boolean publishRouted(
            SendDestination source,
            List<SendDestination> targets,
            StoredMessage message,
            SendingConnectionIdentity sender,
            ProducerSequence origin,
            boolean isResent) {
        long firstNumber = numbers.last() + 1;
        boolean areStored = true;
        duplicates.begin();
        try (RecordGroup group = effects.openGroup()) {
            for (SendDestination target : targets) {
                StoredMessage copy = routes.copyFor(target, source, message);
                areStored &= sender == null
                        ? publish(target, copy, null)
                        : publishRun(target, List.of(parse(copy)), sender, null, isResent);
            }
            if (!group.isEmpty()) {
                effects.producerAdvanced(origin.producerId(), origin.sequence());
                appender.withholdUnjournaled(firstNumber, targets);
            }
            group.end();
        }
        return areStored;
    }

    /**
     * Like {@link #publishRouted}, for an unconfirmed send. Its copies need no common record group: a crash loses all.
     */
    public void publishUnconfirmed(
            SendDestination source,
            List<SendDestination> targets,
            SentMessage message,
            SendingConnectionIdentity sender) {
        duplicates.begin();
        for (int i = 0; i < targets.size(); i++) {
            SendDestination target = targets.get(i);
            SentMessage copy = target == source ? message : parse(routes.copyFor(target, source, message.stored()));
            publishRun(target, List.of(copy), sender, null, false);
        }
    }

    /**
     * Publishes the in-memory sends of a transaction, within the caller's record group. Consecutive ones with the
     * same target and sender form a run.
     *
     * @param targets that of each message
     * @param messages each message by its index, valid until the next is read
     * @param senders that of each message, by its index
     */
    public void publishTransacted(
            List<SendDestination> targets,
            IntFunction<StoredMessage> messages,
            IntFunction<SendingConnectionIdentity> senders) {
        List<SentMessage> parsedOnAccess = new AbstractList<>() {
            @Override
            public SentMessage get(int index) {
                return parse(messages.apply(index));
            }

            @Override
            public int size() {
                return targets.size();
            }
        };
        effects.requireGroup();
        duplicates.begin();
        int start = 0;
        for (int end = 1; end <= targets.size(); end++) {
            SendingConnectionIdentity sender = senders.apply(start);
            if (end == targets.size() || targets.get(end) != targets.get(start) || senders.apply(end) != sender) {
                publishRun(targets.get(start), parsedOnAccess.subList(start, end), sender, null, false);
                start = end;
            }
        }
    }

    /**
     * Publishes messages to one destination. Consecutive persistent ones without a duplicate id share a journal record.
     *
     * @param origin that of the first message; null if they have no sequences of their own, and so may be routed copies
     */
    private boolean publishRun(
            SendDestination destination,
            List<SentMessage> messages,
            SendingConnectionIdentity sender,
            ProducerSequence origin,
            boolean isResent) {
        int count = messages.size();
        boolean areStored = true;
        batch.begin(destination, count, origin);
        for (int i = 0; i < count; i++) {
            SentMessage message = messages.get(i);
            if (origin == null && duplicates.dropsCopy(destination, message.stored())) {
                areStored = false;
                continue;
            }
            List<MessageQueue> queues = destination.selected(message.stored(), sender, selected);
            if (isResent && !destination.isQueue() && !MessageAppender.isKept(destination, queues)) {
                queues = List.of();
            }
            String id = message.duplicateId(destination, duplicates);
            if (id == null && batch.trySkip(i, message, queues)) {
                areStored = false;
            } else if (id != null || !batch.tryAdd(i, message, queues)) {
                batch.store();
                ProducerSequence own = origin == null ? null : origin.plus(i);
                areStored &= id == null
                        ? appender.append(destination, queues, message, own)
                        : appendUnlessDuplicate(destination, queues, message, id, own);
            }
        }
        batch.store();
        return areStored;
    }

    /** The id, the message and the sequence are one group, whose last record has the sequence. */
    private boolean appendUnlessDuplicate(
            SendDestination destination,
            List<MessageQueue> queues,
            SentMessage message,
            String id,
            ProducerSequence origin) {
        try (RecordGroup group = effects.openGroup()) {
            boolean isStored = duplicates.add(destination, id, message.stored())
                    && appender.append(destination, queues, message, null);
            duplicates.record(destination);
            if (origin != null) {
                effects.producerAdvanced(origin.producerId(), origin.sequence());
            }
            group.end();
            return isStored;
        }
    }

    /** The result is valid until the next call. */
    private SentMessage parse(StoredMessage message) {
        parser.parse(message, parsed).requireWellFormed();
        return parsed;
    }

    /** The queues that accepted the message that was just published to this target. Valid until the next one. */
    public List<MessageQueue> lastQueues(SendDestination destination) {
        return destination.isSelective() ? selected : destination.queues();
    }

    /** Logs a rejected message for which no sender awaits a response. */
    public void logRejection(String sender, RequestRejectedException refusal) {
        LOGGER.warn(
                "message rejected: sender={} code={} reason={}",
                sender,
                refusal.code().label(),
                refusal.getMessage());
    }
}
