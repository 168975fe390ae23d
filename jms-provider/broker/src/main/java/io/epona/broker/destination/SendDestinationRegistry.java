package io.epona.broker.destination;

import io.epona.broker.destination.backlog.BacklogIndexRegistry;
import io.epona.broker.destination.policy.DeadLetterRoutes;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.message.MessageAges;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationProperties;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;

/**
 * The send targets of the queues and topics that have been sent to. Event loop only.
 */
public final class SendDestinationRegistry {
    private static final int MANY = 1_000;

    private final DestinationPolicyResolver policies;
    private final EpochClock clock;
    private final MessageAges ages;
    private final SendDestinationHashTable queues = new SendDestinationHashTable();
    private final SendDestinationHashTable topics = new SendDestinationHashTable();
    private final BacklogIndexRegistry backlogs;
    private final DeadLetterRoutes routes;

    public SendDestinationRegistry(DestinationPolicyResolver policies, EpochClock clock) {
        this.policies = policies;
        this.clock = clock;
        this.ages = new MessageAges(clock);
        this.backlogs = new BacklogIndexRegistry(policies, ages);
        this.routes = new DeadLetterRoutes(policies);
    }

    /** The backlogs of the destinations that have limits or a last-value key. */
    public BacklogIndexRegistry backlogs() {
        return backlogs;
    }

    public ShardMembership shards() {
        return policies.shards();
    }

    public MessageAges ages() {
        return ages;
    }

    long nowMs() {
        return clock.time();
    }

    /** Returns null if nothing has been sent to the destination. */
    SendDestination find(String name, boolean isQueue) {
        return (isQueue ? queues : topics).find(name.getBytes(StandardCharsets.UTF_8));
    }

    /** Like {@link #find(String, boolean)}, for a name as encoded in a message. */
    public SendDestination find(DirectBuffer buffer, int offset, int length, boolean isQueue) {
        return (isQueue ? queues : topics).find(buffer, offset, length);
    }

    /** Whether a persistent message to the destination has been journaled since the broker started. */
    public boolean hasJournaled(String name, boolean isQueue) {
        SendDestination destination = find(name, isQueue);
        return destination != null && destination.hasJournaled();
    }

    /** Whether there are so many queues that the next ones are unlikely to be in the CPU cache. */
    public boolean shouldWarmCpuCache() {
        return queues.count() >= MANY;
    }

    /** Announces a message that is probably for the queue with this name. {@link #fetch} follows. */
    public void expect(DirectBuffer buffer, int offset, int length) {
        queues.expect(buffer, offset, length);
    }

    /** Prefetches the queues of the announced messages into the CPU cache, and clears the announcements. */
    public void fetch() {
        queues.fetch();
    }

    public SendDestination of(MessageQueue queue) {
        SendDestination known = find(queue.name(), true);
        return known == null ? add(queues, SendDestination.of(queue)) : known;
    }

    /** @param topic must not be a wildcard, to which nothing can be sent */
    public SendDestination of(Topic topic) {
        SendDestination known = find(topic.name(), false);
        return known == null ? add(topics, SendDestination.of(topic)) : known;
    }

    /** The name of a destination's dead-letter queue, or empty. */
    public String deadLetterQueueOf(String name, boolean isQueue) {
        QueueName full = isQueue ? QueueName.ofQueue(name) : QueueName.ofTopic(name);
        return routes.deadLetterQueue(full);
    }

    /** Whether the journal retains a topic's consumed messages. */
    public boolean isRetained(Topic topic) {
        return of(topic).isRetained();
    }

    /** Whether a topic has an age limit. */
    public boolean limitsAge(Topic topic) {
        return policies.limits(topic.name(), true).maxAgeMs() > 0;
    }

    private SendDestination add(SendDestinationHashTable all, SendDestination destination) {
        all.add(destination);
        applyPolicies(destination);
        return destination;
    }

    /** Whether any destination may block or reject sends. */
    public boolean mayReject() {
        return policies.mayReject();
    }

    /** Applies the destination's current limits, retention, duplicate detection and pause state. */
    void applyPolicies(SendDestination destination) {
        DestinationLimits limits = policies.limits(destination.nameText(), !destination.isQueue());
        DestinationProperties properties = policies.properties(destination.nameText(), !destination.isQueue());
        destination.setRetained(policies.retention(destination.nameText(), !destination.isQueue())
                .isAny());
        destination.setDuplicateDetection(policies.duplicateDetection(destination.nameText(), !destination.isQueue()));
        boolean hasRules = limits.isAny() || !properties.lastValueKey().isEmpty();
        destination.setBacklogs(hasRules && !destination.isQueue() ? backlogs() : null);
        DestinationSendGate former = destination.sendGate();
        boolean isFree = !limits.isAny() && !properties.isPausedForSenders();
        destination.setSendGate(isFree ? null : new DestinationSendGate(this, destination, limits, properties));
        if (former != null) {
            former.retire();
        }
    }

    /** Retires the target of a deleted queue or topic. */
    void remove(String name, boolean isQueue) {
        SendDestination destination = (isQueue ? queues : topics).remove(name.getBytes(StandardCharsets.UTF_8));
        if (destination != null) {
            destination.retire();
            if (destination.sendGate() != null) {
                destination.sendGate().retire();
            }
        }
    }
}
