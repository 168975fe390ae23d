package io.epona.jms.xa;

import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchState;
import java.util.UUID;

/**
 * An XA branch as the broker lists it.
 *
 * @param startedMs the start time; 0 if no longer known, in which case the counts, connection and client id are unknown
 *     too
 * @param preparedMs when it was prepared or heuristically completed by an operator; else 0
 * @param timeoutMs after which it is rolled back unless prepared; 0 for never
 * @param sent the number of its sends that have reached the broker
 * @param consumed the number of messages that it locks, as far as reported to the broker
 * @param isCommitting whether its transaction manager's commit has published its sends, but not released what it has
 *     consumed
 * @param connection the connection that started it
 * @param clientId that connection's client id, empty for none
 */
public record XaBranchInfo(
        BranchXid xid,
        BranchState state,
        long startedMs,
        long preparedMs,
        long timeoutMs,
        long sent,
        long consumed,
        boolean isCommitting,
        UUID connection,
        String clientId) {}
