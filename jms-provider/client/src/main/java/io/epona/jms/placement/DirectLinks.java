package io.epona.jms.placement;

import io.epona.jms.link.ResumableConnection;
import io.epona.jms.request.AdminSession;
import io.epona.jms.shard.ShardedConnection;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Connections to brokers by address, which do not route. Unlike the links of a {@link ShardedConnection}, they reach a
 * broker whatever it is, so that a change can find that out. For one thread; methods block.
 */
final class DirectLinks implements AutoCloseable {
    private final ShardedConnection connection;
    private final Map<String, ResumableConnection> links = new LinkedHashMap<>();
    private final Map<String, AdminSession> sessions = new LinkedHashMap<>();

    DirectLinks(ShardedConnection connection) {
        this.connection = connection;
    }

    /** Returns a session with the broker at an address, and connects on first use. */
    AdminSession at(String address) throws JMSException {
        if (!sessions.containsKey(address)) {
            sessions.put(address, new AdminSession(link(address).openSession(false)));
        }
        return sessions.get(address);
    }

    /**
     * The id of the broker incarnation at an address. Two addresses have the same id only if they lead to the same
     * process.
     */
    long incarnationAt(String address) throws JMSException {
        return link(address).brokerIncarnation();
    }

    private ResumableConnection link(String address) throws JMSException {
        if (!links.containsKey(address)) {
            links.put(address, connection.connectTo(address));
        }
        links.get(address).handshake("");
        return links.get(address);
    }

    @Override
    public void close() {
        links.values().forEach(ResumableConnection::close);
    }
}
