package io.epona.broker.transaction;

import io.epona.broker.destination.Sender;

/** A session, as seen by the XA branches that it is associated with. */
public interface BranchMember {
    long producerId();

    /** The sender of the session's messages. */
    Sender sender();

    /** The session's sends since it was associated with the branch. */
    Transaction transaction();

    /** The current association, or null. */
    Branches.Association association();

    /** Replaces the association; null for none. */
    void associate(Branches.Association association);

    /** Transfers in-flight messages to a branch. */
    void take(Range range, BranchWork work);

    /** Requeues messages that were delivered to the application. */
    void giveBack(Range range);
}
