package io.epona.jms.placement;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * The options of one change of the shards.
 *
 * @param timeout the limit of each wait; zero for none
 * @param isForced whether to wait neither for connections that have not reached all shards, nor for earlier messages
 * @param allowsCutOff whether the change may leave connected consumers without a shard that they can use
 * @param progress receives a line for each step, and about every second during a wait
 */
public record ChangeOptions(Duration timeout, boolean isForced, boolean allowsCutOff, Consumer<String> progress) {
    /** Options that report the progress, have no timeout and force nothing. */
    public static ChangeOptions reportingTo(Consumer<String> progress) {
        return new ChangeOptions(Duration.ZERO, false, false, progress);
    }
}
