package io.epona.broker.history.retention;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.settings.Retention;
import io.epona.broker.storage.archive.HistoryArchive;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Keeps the archive's destinations in step with the registry and with their retention policies. Event loop only. */
final class RetentionPolicyTracker {
    private final MessageNumberSequence numbers;
    private final DestinationRegistry destinations;
    private final DestinationPolicyResolver policies;
    private final MessageHistoryMetadata history;
    private final HistoryArchive archive;
    private final EncodedMessage encoded = new EncodedMessage();

    /**
     * Maps a destination number to a message number: all destinations from that one on were created after that message.
     * That spares a scan of the log for a new destination's messages, and lets its history start at any earlier time.
     */
    private final TreeMap<Integer, Long> creations = new TreeMap<>();

    private List<Retention> seenRetentions;
    private int seenDestination;
    private long seenMessage;

    RetentionPolicyTracker(
            DestinationRegistry destinations, MessageNumberSequence numbers, MessageHistoryMetadata history) {
        this.numbers = numbers;
        this.destinations = destinations;
        this.policies = destinations.policies();
        this.history = history;
        this.archive = history.archive();
        destinations.queues().forEach(queue -> recoverGap(true, queue.name()));
        destinations.topics().forEach(topic -> recoverGap(false, topic.name()));
        history.gaps().recoverDrops();
        seenDestination = destinations.lastNumber();
        seenMessage = numbers.last();
    }

    private void recoverGap(boolean isQueue, String name) {
        numbers.resumeAfter(history.gaps().recover(isQueue, name, numbers.last()));
    }

    /**
     * Applies what has changed since the last call.
     *
     * @param passedUpTo the message number up to which a compaction in progress saves nothing of further destinations
     * @return whether anything may have changed
     */
    boolean update(long passedUpTo) {
        boolean isNewPolicy = policies.retentions() != seenRetentions;
        int firstNew = seenDestination + 1;
        long createdAfter = seenMessage;
        seenRetentions = policies.retentions();
        seenDestination = destinations.lastNumber();
        seenMessage = numbers.last();
        if (seenRetentions.isEmpty() && archive.isEmpty() || !isNewPolicy && firstNew > seenDestination) {
            return false;
        }
        if (firstNew <= seenDestination) {
            forgetCreations(history.segments().dropped());
            creations.put(firstNew, createdAfter);
        }
        if (isNewPolicy) {
            destinations.queues().forEach(queue -> update(queue.number(), passedUpTo));
            destinations.topics().forEach(topic -> update(topic.number(), passedUpTo));
        } else {
            for (int number = firstNew; number <= seenDestination; number++) {
                update(number, passedUpTo);
            }
        }
        return true;
    }

    private void forgetCreations(long dropped) {
        while (!creations.isEmpty() && creations.firstEntry().getValue() < dropped) {
            creations.pollFirstEntry();
        }
    }

    private void update(int number, long passedUpTo) {
        MessageQueue queue = destinations.queueByNumber(number);
        Topic topic = destinations.topicByNumber(number);
        boolean isQueue = queue != null && !queue.fullName().isTopic();
        if (!isQueue && (topic == null || topic.isPattern())) {
            return;
        }
        String name = isQueue ? queue.name() : topic.name();
        Retention retention = policies.retention(name, !isQueue);
        if (!isQueue && retention.isAny()) {
            history.gaps().onRetained(name);
        }
        RetainedDestination retained = archive.find(number);
        if (retained == null && retention.isAny()) {
            long dropped =
                    Math.max(history.completeAfter(number), history.gaps().lastDroppedByLeaders());
            long lost = Math.max(dropped, passedUpTo);
            Map.Entry<Integer, Long> creation = creations.floorEntry(number);
            long emptyUpTo = Math.max(creation == null ? 0 : creation.getValue(), history.deletedUpTo(isQueue, name));
            retained = archive.add(number, isQueue, name, emptyUpTo >= lost ? 0 : lost, Math.max(emptyUpTo, lost));
        }
        if (retained != null) {
            retained.setName(isQueue, name);
            retained.setRetention(retention);
            // Registers the name, by which destinationOf finds it.
            if (isQueue) {
                destinations.sendDestinations().of(queue);
            } else {
                destinations.sendDestinations().of(topic);
            }
        }
    }

    /** Ends the retention of a destination that has been deleted. */
    void updateIfDeleted(RetainedDestination retained) {
        if (destinations.queueByNumber(retained.number()) == null
                && destinations.topicByNumber(retained.number()) == null) {
            retained.setRetention(Retention.NONE);
        }
    }

    /** The destination to whose history a message belongs; null if it has no retention or was deleted. */
    RetainedDestination destinationOf(JournalMessageRecord message, long number) {
        if (!encoded.wrap(message.buffer(), message.offset(), message.length())) {
            return null;
        }
        SendDestination destination = destinations
                .sendDestinations()
                .find(
                        message.buffer(),
                        encoded.offset(MessagePart.DESTINATION),
                        encoded.length(MessagePart.DESTINATION),
                        encoded.isForQueue());
        RetainedDestination retained = destination == null ? null : archive.find(destination.number());
        return retained != null && number > history.deletedUpTo(retained.isQueue(), retained.name()) ? retained : null;
    }
}
