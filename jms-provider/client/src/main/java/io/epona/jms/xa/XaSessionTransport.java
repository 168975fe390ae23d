package io.epona.jms.xa;

import io.epona.jms.receive.SessionTransport;

/** The connection of a session that can take part in XA branches. */
public interface XaSessionTransport extends SessionTransport {
    /** The registry of all sessions that may join the same branches. */
    XaParticipantRegistry sharedBranches();

    /** The number of the shard; 0 without shards. */
    int shard();
}
