package io.epona.jms.admin;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.link.MinVersion;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardMap;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Map;

/**
 * A broker's own report of itself as a shard.
 *
 * @param map null if it is no shard
 * @param whyUnfit why it cannot become one; empty if it can
 * @param lastMessage the number of its last message
 * @param behind how many connections have yet to apply the map
 * @param firstBehind describes one of them
 */
record ShardState(
        int shard,
        ShardMap map,
        String whyUnfit,
        long lastMessage,
        long messages,
        long inDoubt,
        long behind,
        String firstBehind) {
    static ShardState read(AdminSession broker) throws JMSException {
        if (broker.session().protocolVersion() != 0) {
            broker.require(MinVersion.of(Protocol.SHARD_VERSION));
        }
        Map<String, Object> row =
                broker.session().administration().firstRow("shard", "").orElseThrow();
        String map = (String) row.get("map");
        return new ShardState(
                ((Long) row.get("shard")).intValue(),
                map.isEmpty() ? null : ShardMap.parse(map),
                (String) row.get("unfit"),
                (Long) row.get("lastMessage"),
                (Long) row.get("messages"),
                (Long) row.get("inDoubt"),
                (Long) row.get("behind"),
                (String) row.get("firstBehind"));
    }

    /**
     * Describes the open transactions and the backlogs that keep a move from ending.
     *
     * @param lastMessage the last message number that counts; empty for all that the broker has
     */
    static List<String> backlog(AdminSession broker, String lastMessage) throws JMSException {
        return broker.session().administration().page("shardBacklog", lastMessage, 0, Short.MAX_VALUE).rows().stream()
                .map(row -> row.get("kind") + " " + row.get("subject"))
                .toList();
    }

    void requireFit(String address) throws JMSException {
        if (!whyUnfit.isEmpty()) {
            throw JmsExceptionFactory.of(ErrorCode.ILLEGAL_STATE, whyUnfit + ": address=" + address);
        }
    }
}
