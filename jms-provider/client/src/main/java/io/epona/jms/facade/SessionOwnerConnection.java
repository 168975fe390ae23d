package io.epona.jms.facade;

import io.epona.jms.listener.ListenerThreadPool;
import io.epona.jms.message.DeserializationFilter;
import io.epona.jms.migration.ForeignSyntaxCheck;
import io.epona.jms.session.ClientPlatform;
import io.epona.jms.shard.ShardedConnection;
import jakarta.jms.JMSException;
import java.util.List;

/** The operations of a JMS connection that its sessions need. Any thread. */
interface SessionOwnerConnection {
    ShardedConnection link();

    /** The JMS client id; empty for none. */
    String clientId();

    ListenerThreadPool listenerThreads();

    ClientPlatform platform();

    TemporaryDestinationFactory temporaries();

    /** The allow-list for deserializing received object messages. */
    DeserializationFilter objectFilter();

    ForeignSyntaxCheck foreignSyntax();

    /** @throws jakarta.jms.IllegalStateException if there is no client id */
    void requireClientId(String what) throws JMSException;

    /** The sessions that are open, or being closed. */
    List<JmsSessionState> sessions();

    /** Removes a closed session. */
    void remove(JmsSessionState session);
}
