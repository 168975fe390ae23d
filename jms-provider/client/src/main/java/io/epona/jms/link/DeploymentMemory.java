package io.epona.jms.link;

/**
 * Remembers, across the connections of a factory, that its URI leads to shards. A shard that has lost its data
 * directory looks like a broker without shards, and would confirm sends that belong on another shard. A shard never
 * becomes such a broker in any other way, except by a restore. The deployment's id is not remembered, since restoring
 * all shards changes it. Thread-safe.
 */
public final class DeploymentMemory {
    private volatile boolean hasShards;

    void onShardFound() {
        hasShards = true;
    }

    boolean hasShards() {
        return hasShards;
    }
}
