package io.epona.jms.admin;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * How a change of the shards waits.
 *
 * @param timeout how long it may wait for any one thing before it fails, to be resumed later; zero for no limit
 * @param isForced whether to wait neither for connections that have not reached all shards, nor for earlier messages.
 *     Non-durable subscribers on such connections may then miss messages, and a group's messages may be delivered out
 *     of order
 * @param progress receives a line for each step, and about every second while it waits
 */
public record MoveOptions(Duration timeout, boolean isForced, Consumer<String> progress) {
    /** Waits silently and without a limit. */
    public static final MoveOptions DEFAULT = new MoveOptions(Duration.ZERO, false, line -> {});
}
