package io.epona.demo;

import java.time.Duration;

/**
 * The parameters of the failover demo.
 *
 * @param mainClass the class whose {@code run} command is the broker
 * @param duration how long producers send; the kills, and the addition of a shard, divide it evenly
 * @param ratePerSecond the total send rate; 0 for unthrottled
 * @param bodyLength the size of each message body
 * @param isCluster whether to run a three-node cluster
 * @param shards the number of shards once one has been added under load; 0 for none
 * @param isKept whether the data directory is kept afterwards
 */
public record DemoSettings(
        String mainClass,
        Duration duration,
        int ratePerSecond,
        int bodyLength,
        boolean isCluster,
        int shards,
        boolean isKept) {
    /** The time between two sends of a producer; 0 for unthrottled. */
    long sendIntervalNs() {
        return ratePerSecond == 0 ? 0 : FailoverDemo.PRODUCERS * 1_000_000_000L / ratePerSecond;
    }
}
