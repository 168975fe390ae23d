package io.epona.protocol.shard;

import io.epona.protocol.wire.DestinationKind;

/**
 * Identifies a queue, topic or durable subscription on all shards.
 *
 * @param clientId empty unless it is a subscription that has one
 */
public record DefinitionKey(Subject subject, String clientId, String name) {
    /** The kind of a definition. The journal stores the ordinal, and reports use the name. */
    public enum Subject {
        QUEUE,
        TOPIC,
        SUBSCRIPTION
    }

    /** The key of a queue or topic. */
    public static DefinitionKey ofDestination(String name, boolean isQueue) {
        return new DefinitionKey(isQueue ? Subject.QUEUE : Subject.TOPIC, "", name);
    }

    /** The key of a durable subscription. */
    public static DefinitionKey ofSubscription(String clientId, String name) {
        return new DefinitionKey(Subject.SUBSCRIPTION, clientId, name);
    }

    /** Whether it identifies a queue. */
    public boolean isQueue() {
        return subject == Subject.QUEUE;
    }

    /** Names the definition in errors and log lines. */
    public String describe() {
        return switch (subject) {
            case QUEUE -> "destination=queue://" + name;
            case TOPIC -> "destination=topic://" + name;
            case SUBSCRIPTION -> "subscription=" + name + " clientId=" + clientId;
        };
    }

    /** The kind of a queue or topic, as requests name it. */
    public DestinationKind kind() {
        return isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC;
    }
}
