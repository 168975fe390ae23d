package io.epona.system.model;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** What {@link ProcessDriver} runs against: one broker process, or the nodes of a cluster. */
public interface ModelBroker extends AutoCloseable {
    /** Queues whose names start with this belong to other traffic, and are hidden from the model. */
    String FOREIGN_PREFIX = "load.";

    /** The client ports on loopback, one for each node. */
    List<Integer> ports();

    /** Whether to take one of the model's chances to crash in the middle of a call. */
    boolean takesCrash(Random random);

    /** Stops the serving broker, which loses non-persistent state, and returns once a broker serves again. */
    void restart(boolean isGraceful);

    /** Replaces the broker with one restored from a fresh backup. One that has other traffic, too, is killed instead. */
    default void restoreFromBackup() {
        restart(false);
    }

    /** Ends the links of a connection that bypass the {@link #ports}, and so the application's proxies. */
    default void closeOtherLinks(String connectionName) {}

    @Override
    void close();

    default String uri() {
        return uri(ports());
    }

    static String uri(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",", "epona://", ""));
    }
}
