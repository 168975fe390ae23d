package io.epona.demo;

import java.time.Duration;

/**
 * The parameters of the failover demo.
 *
 * @param mainClass the class whose {@code run} command is the broker
 * @param duration how long producers send; the broker is killed halfway
 * @param ratePerSecond the total send rate; 0 for unthrottled
 * @param bodyLength the size of each message body
 * @param isCluster whether to run a three-node cluster
 * @param isKept whether the data directory is kept afterwards
 */
public record DemoSettings(
        String mainClass, Duration duration, int ratePerSecond, int bodyLength, boolean isCluster, boolean isKept) {}
