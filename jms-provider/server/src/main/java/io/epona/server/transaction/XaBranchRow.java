package io.epona.server.transaction;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.jms.xa.XaBranchInfo;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;

/**
 * An XA branch on one shard.
 *
 * @param shard null if there is only one
 */
public record XaBranchRow(
        String xid,
        String state,
        long startedMs,
        long preparedMs,
        long timeoutMs,
        long sent,
        long consumed,
        String connection,
        String clientId,
        @Column(omit = IF_NULL) Integer shard)
        implements Row {
    static XaBranchRow of(XaBranchInfo branch, Integer shard) {
        return new XaBranchRow(
                branch.xid().toString(),
                branch.state().name(),
                branch.startedMs(),
                branch.preparedMs(),
                branch.timeoutMs(),
                branch.sent(),
                branch.consumed(),
                branch.connection().toString(),
                branch.clientId(),
                shard);
    }
}
