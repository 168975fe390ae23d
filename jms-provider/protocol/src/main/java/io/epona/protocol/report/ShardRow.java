package io.epona.protocol.report;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;

/**
 * A broker's state as a shard.
 *
 * @param map the text of the durable shard map; empty if the broker is no shard
 * @param task on shard 0, the text of its {@link io.epona.protocol.shard.ShardTask}; empty for none
 * @param unfit why the broker cannot become a shard; empty if it can
 * @param lastMessage the number of its last message
 * @param behind how many connections have yet to apply the map
 * @param firstBehind describes one of them
 * @param accessHash equal on shards with the same users, roles and permissions
 * @param missing the evidence that the broker should be a shard although it has no map; usually empty
 * @param supervisor the text of its {@link io.epona.protocol.shard.SupervisorState}, or of the result of a
 *     {@link #CHECK}
 * @param accessHashes the parts of {@code accessHash}, as {@code setting=hash} with commas between them
 * @param isUnguarded whether {@code shardRequired} is off
 * @param absentGateways the protocols for which it has no port, with commas between them
 */
public record ShardRow(
        int shard,
        String map,
        String task,
        String unfit,
        long lastMessage,
        long messages,
        long inDoubt,
        @Inline ShardHealthRow health,
        long behind,
        String firstBehind,
        long accessHash,
        String missing,
        String supervisor,
        String accessHashes,
        @Column("unguarded") boolean isUnguarded,
        String absentGateways)
        implements Row {
    /**
     * The prefix of a report argument that asks the supervisor to test its login. It is followed by a number that
     * identifies the request, a space, and the address to log in at.
     */
    public static final String CHECK = "check=";
}
