package io.epona.broker.session.outbound;

import io.epona.broker.transaction.xa.XaBranch;
import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchState;

/**
 * One row of a listing of XA branches.
 *
 * @param branch null if it was completed heuristically
 * @param completedMs when that happened; 0 otherwise
 */
public record BranchListingRow(BranchXid xid, BranchState state, XaBranch branch, long completedMs) {}
