package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.shard.DefinitionKey;
import java.util.Map;

/**
 * One fact about a shard's definitions: a queue, topic or durable subscription exists, a destination has a property, or
 * one of them has been changed.
 *
 * @param subject the name of a {@link DefinitionKey.Subject}
 * @param topic of a subscription that exists, as are the next three
 * @param property empty unless the row gives the {@code value} of one
 * @param change the name of a {@link DefinitionChange}; empty if the row is about something that exists
 * @param useStamp of a subscription: changes whenever that is opened or created; 0 while it has a consumer
 */
public record ShardDefinitionRow(
        String subject,
        String clientId,
        String name,
        String topic,
        String selector,
        @Column("shared") boolean isShared,
        @Column("noLocal") boolean isNoLocal,
        String property,
        String value,
        String change,
        long changedMs,
        long useStamp)
        implements Row {
    /** Asks only for the shard's parts of the partitioned destinations that some role may use, but not create. */
    public static final String RESTRICTED_PARTS = "restrictedParts";

    /** A destination with one of its properties; with an empty one if it has none. */
    public static ShardDefinitionRow ofDestination(DefinitionKey key, String property, String value) {
        return new ShardDefinitionRow(
                key.subject().name(), "", key.name(), "", "", false, false, property, value, "", 0, 0);
    }

    /** A durable subscription. */
    public static ShardDefinitionRow ofSubscription(
            DefinitionKey key, String topic, String selector, boolean isShared, boolean isNoLocal) {
        return new ShardDefinitionRow(
                key.subject().name(),
                key.clientId(),
                key.name(),
                topic,
                selector,
                isShared,
                isNoLocal,
                "",
                "",
                "",
                0,
                0);
    }

    /** The last change of a definition. */
    public static ShardDefinitionRow ofChange(DefinitionKey key, DefinitionChange change, long timeMs) {
        return new ShardDefinitionRow(
                key.subject().name(),
                key.clientId(),
                key.name(),
                "",
                "",
                false,
                false,
                "",
                "",
                change.name(),
                timeMs,
                0);
    }

    /**
     * Whether other shards need these properties. Each shard deletes its idle part of a destination that has only
     * {@code autoDeleteAfterMs}.
     */
    public static boolean mustMatch(Map<String, String> properties) {
        return properties.size() > (properties.containsKey("autoDeleteAfterMs") ? 1 : 0);
    }

    /** This row with another {@link #useStamp}. */
    public ShardDefinitionRow withUseStamp(long stamp) {
        return new ShardDefinitionRow(
                subject, clientId, name, topic, selector, isShared, isNoLocal, property, value, change, changedMs,
                stamp);
    }

    /**
     * The text of which a shard reports the hash. It must stay as it is, since shards of different releases are
     * compared.
     */
    public String hashedText() {
        return "ShardDefinitionRow[subject=" + subject + ", clientId=" + clientId + ", name=" + name + ", topic="
                + topic
                + ", selector=" + selector + ", isShared=" + isShared + ", isNoLocal=" + isNoLocal + ", property="
                + property + ", value=" + value + ", change=" + change + ", changedMs=" + changedMs + "]";
    }

    /** Identifies the definition. */
    public DefinitionKey key() {
        return new DefinitionKey(DefinitionKey.Subject.valueOf(subject), clientId, name);
    }
}
