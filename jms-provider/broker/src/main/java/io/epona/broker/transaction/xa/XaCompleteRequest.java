package io.epona.broker.transaction.xa;

import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchVerb;

/**
 * A client's request to prepare or complete a branch.
 *
 * @param parts how many parts the branch has according to the client
 * @param shards the set of shards if the request belongs to the commit of a cross-shard transaction, otherwise 0
 * @param firstPart identifies a branch that was started early, until the client knows that it is prepared;
 *     otherwise null
 * @param isUncounted whether backpressure or an outage has caused a rollback, which therefore is no failed delivery
 * @param isSendsOnly whether a commit must leave the branch prepared with the messages that it has consumed
 */
public record XaCompleteRequest(
        BranchVerb verb,
        BranchXid xid,
        long parts,
        int shards,
        XaBranch.XaBranchPart firstPart,
        boolean isUncounted,
        boolean isSendsOnly) {
    public boolean isCrossShard() {
        return shards != 0;
    }

    boolean isFirstPhase() {
        return verb == BranchVerb.PREPARE || verb == BranchVerb.COMMIT_ONE_PHASE;
    }
}
