package io.epona.broker.transaction.xa;

import io.epona.protocol.BranchXid;

/**
 * A session's association with a branch.
 *
 * @param branch null if the branch has completed and the session is replaying its work
 * @param isRepetition whether the branch already has this part, which is therefore discarded
 */
public record XaAssociation(BranchXid xid, XaBranch branch, XaBranch.XaBranchPart part, boolean isRepetition) {}
