package io.epona.broker.admin;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.schedule.CronScheduleRegistry;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.key.DestinationKey;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.shard.ShardMap;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;

/**
 * Knows what still depends on a destination that has no messages and no consumers, so that its deletion would lose a
 * message, admit a duplicate or fail a client. Valid for one task of the event loop.
 */
public final class DestinationDependents {
    private final XaBranchStore branches;
    private final CronScheduleRegistry schedules;
    private final MessageHistoryMetadata history;
    private final DestinationRegistry destinations;
    private final ConnectionRegistry connections;

    /** The destinations that transactions or schedules are going to publish to; null until they are needed. */
    private Set<QueueName> awaited;

    public DestinationDependents(
            DestinationRegistry destinations,
            XaBranchStore branches,
            CronScheduleRegistry schedules,
            MessageHistoryMetadata history,
            ConnectionRegistry connections) {
        this.branches = branches;
        this.schedules = schedules;
        this.history = history;
        this.destinations = destinations;
        this.connections = connections;
    }

    /** @param mayHaveHistory whether the journal may have messages of the destination */
    boolean isNeeded(int number, QueueName destination, boolean mayHaveHistory) {
        String name = destination.destination();
        boolean isTopic = destination.isTopic();
        DestinationPolicyResolver policies = destinations.policies();
        DestinationProperties properties = policies.properties(name, isTopic);
        return !properties.paused().isEmpty()
                || !properties.routes().isEmpty()
                || (mayHaveHistory || hasHistoryElsewhere(name, !isTopic))
                        && policies.retention(name, isTopic).isAny()
                || destinations.duplicateIds().idCount(number) > 0
                || !isTopic && policies.isForDeadLetters(name)
                || policies.routes().isTarget(name, !isTopic)
                || isMoving(name, !isTopic)
                || !isTopic && hidesTopic(name)
                || mustMatchOtherShards(properties)
                || awaited().contains(destination);
    }

    /**
     * The deletion would forget the gap that a move has left, although the former shard still retains those messages.
     */
    private boolean hasHistoryElsewhere(String name, boolean isQueue) {
        return destinations.shards().map() != null
                && history.gaps().lastMissing(isQueue, name.getBytes(StandardCharsets.UTF_8)) > 0;
    }

    /** Without the queue, a send that gives no kind would go to the topic, which may have no subscription. */
    private boolean hidesTopic(String name) {
        return destinations.findTopic(name) != null && destinations.addresses().isGuessed(name);
    }

    /** The destination may be in use on another shard. This part would then come back without its properties. */
    private boolean mustMatchOtherShards(DestinationProperties properties) {
        return destinations.shards().map() != null
                && !Set.of(DestinationKey.AUTO_DELETE_AFTER_MS.key())
                        .containsAll(properties.values().keySet());
    }

    private boolean isMoving(String name, boolean isQueue) {
        ShardMap map = destinations.shards().map();
        return map != null && map.moving() != null && map.moving().concerns(name, isQueue);
    }

    private Set<QueueName> awaited() {
        if (awaited == null) {
            awaited = new HashSet<>();
            schedules.all().forEach(schedule -> await(schedule.destination(), schedule.isForQueue()));
            connections.transactions().filter(open -> open.sendCount() > 0).forEach(open -> {
                open.sources().forEach(source -> await(source.nameText(), source.isQueue()));
                open.targets().forEach(target -> await(target.nameText(), target.isQueue()));
            });
            branches.all().forEach(branch -> awaitTargets(branch.work()));
        }
        return awaited;
    }

    /** A recovered branch knows its destinations only from its messages, and from their numbers. */
    private void awaitTargets(XaBranchWork work) {
        EncodedMessage encoded = new EncodedMessage();
        work.forEachSent((message, _) -> {
            if (encoded.wrap(message.buffer(), message.offset(), message.length()) && encoded.isWellFormed()) {
                await(encoded.text(MessagePart.DESTINATION), encoded.isForQueue());
            }
        });
        for (XaBranchWork.SpilledSends spilled : work.spilledSends()) {
            for (LargeTransaction.DestinationSends sends : spilled.transaction().parts()) {
                MessageQueue queue = destinations.queueByNumber(sends.destination());
                Topic topic = destinations.topicByNumber(sends.destination());
                if (queue != null || topic != null) {
                    await(queue != null ? queue.name() : topic.name(), queue != null);
                }
            }
        }
    }

    private void await(String name, boolean isQueue) {
        awaited.add(isQueue ? QueueName.ofQueue(name) : QueueName.ofTopic(name));
    }
}
