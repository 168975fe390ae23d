package io.epona.system.simulation;

import java.util.EnumSet;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The parts of the workload and the settings of which a seed enables a random subset. A new one goes at the end, where
 * it does not change the features that a seed draws.
 */
enum Feature {
    ASYNC_SENDS,
    NON_PERSISTENT,
    DURABILITY_LEVELS,
    LARGE_MESSAGES,
    COMPRESSION,
    TRANSACTIONS,
    XA,
    /** A consumer's transactions also send. */
    FORWARDING,
    LISTENERS,
    /** Consumers roll back, recover, throw from listeners, and close with unacknowledged messages. */
    REQUEUING,
    TOPIC,
    COMPETING_CONSUMERS,
    REFUSING_QUEUE,
    BLOCKING_QUEUE,
    /** Producers also send where they may not. */
    PERMISSIONS,
    /**
     * Clients are anonymous. In the other trials, three of four, each logs in as a user with only the permissions for
     * its job.
     */
    NO_LOGINS,
    /** Non-persistent messages fill most of the heap budget from the start. */
    SMALL_HEAP,
    /** The disks hold only a few segments, and a backlog fills one at the start. */
    TINY_DISK,
    /** The broker remembers only two rejections of a producer, and only the latest XA outcome. */
    TINY_TABLES,
    /** An outage outlasts the broker's retention of producers. */
    LONG_OUTAGE,
    CLUSTER,
    /**
     * Two shards with partitioned and whole destinations, and messages with groups. Each fault of a broker hits one.
     */
    SHARDS,
    /**
     * An operator replaces and readdresses shards, adds a third, moves slots and drains it, and is interrupted. Only
     * with shards.
     */
    SHARD_MOVES,
    SHARED_SOCKETS,
    /** The link of the consumers' machine is always slow. Only in a scenario without faults. */
    SLOW_MACHINE,
    /** A subscriber works off a backlog while another topic of its subscription is busy. Only without faults. */
    CATCH_UP,
    /** A STOMP producer, and STOMP consumers in place of some of the others. */
    STOMP,
    /** The same for AMQP. */
    AMQP,
    /** Gateways' clients work off a queue that dead-letters, and fail at its poison messages. */
    JOBS,
    /** Several clients of one gateway send large messages at once, more than its buffers hold. */
    LARGE_SENDERS,
    /** The consumed queues and the topic have a delivery rate that producers exceed. */
    DELIVERY_RATES,
    /**
     * The brokers verify senders, and JMS producers also forge them. Only with users or anonymous clients with
     * permissions.
     */
    VERIFIED_SENDER,
    /** Queues and the topic have an acknowledgement timeout, and consumers sometimes hang beyond it. */
    ACK_TIMEOUT,
    /** The producers' users have a send rate, and another user stays at its other quotas. Only with logins. */
    QUOTAS,
    /**
     * Each broker has a standby at a second site, which faults hit too. Only a trial with faults switches over under
     * load.
     */
    STANDBY,
    /** The resume timeout fails only calls. No connection may then fail because of an outage. */
    RESUME_FOREVER,
    /** Most producers close their session after one burst, and most consumers close after one message. */
    SHORT_LIVED,
    /** {@code acknowledge} does not wait, so only the close of its session confirms it. */
    ASYNC_ACKNOWLEDGE;

    /**
     * Draws about half of the features. Those after {@link #LARGE_SENDERS} take no numbers from the trial's generator.
     */
    static Set<Feature> draw(long seed, Random random) {
        SplittableRandom later = new SplittableRandom(seed).split();
        Set<Feature> features = EnumSet.noneOf(Feature.class);
        for (Feature feature : values()) {
            if (feature.compareTo(LARGE_SENDERS) <= 0 ? random.nextInt(2) == 0 : later.nextBoolean()) {
                features.add(feature);
            }
        }
        return features;
    }
}
