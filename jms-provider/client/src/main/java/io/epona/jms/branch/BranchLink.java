package io.epona.jms.branch;

import io.epona.jms.receive.SessionLink;

/** The connection of a session that can take part in XA branches. */
public interface BranchLink extends SessionLink {
    /** The registry of all sessions that may join the same branches. */
    SharedBranches sharedBranches();
}
