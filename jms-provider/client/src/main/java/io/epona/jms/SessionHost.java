package io.epona.jms;

import io.epona.jms.link.ClientLink;
import io.epona.jms.listener.ListenerThreads;
import io.epona.jms.message.ObjectFilter;
import jakarta.jms.JMSException;
import java.util.List;

/** The operations of a JMS connection that its sessions need. Any thread. */
interface SessionHost {
    ClientLink link();

    ListenerThreads listenerThreads();

    Temporaries temporaries();

    /** The allow-list for deserializing received object messages. */
    ObjectFilter objectFilter();

    /** @throws jakarta.jms.IllegalStateException if there is no client id */
    void requireClientId(String what) throws JMSException;

    /** The sessions that are open, or being closed. */
    List<SessionCore> sessions();

    /** Removes a closed session. */
    void remove(SessionCore session);
}
