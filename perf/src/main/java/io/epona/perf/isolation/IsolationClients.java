package io.epona.perf.isolation;

import io.epona.perf.provider.BenchmarkTarget;
import io.epona.perf.provider.ConnectionSupplier;
import io.epona.perf.provider.LinkSpeed;
import io.epona.perf.provider.ProviderException;
import io.epona.perf.provider.ProxiedConnections;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The connections, links and destination names of one measurement of a row. Each connection has its own socket.
 * Thread-safe.
 */
final class IsolationClients {
    private static final long CLOSE_TIMEOUT_S = 10;

    private final BenchmarkTarget target;
    private final String options;
    private final ConnectionSupplier direct;
    private final String measurementId =
            Integer.toHexString(ThreadLocalRandom.current().nextInt());
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final List<ProxiedConnections> links = new CopyOnWriteArrayList<>();

    IsolationClients(BenchmarkTarget target, long sendTimeoutMs) throws ProviderException {
        this.target = target;
        options = "connectionsPerSocket=1&sendTimeoutMs=" + sendTimeoutMs;
        direct = target.connector(options);
    }

    /** Creates a message with a random body, which compression cannot shrink. */
    static BytesMessage message(Session session, int size) throws JMSException {
        byte[] body = new byte[size];
        ThreadLocalRandom.current().nextBytes(body);
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(body);
        return message;
    }

    /** Returns a destination name that no other measurement uses. */
    String name(String role) {
        return "perf_" + role + "_" + measurementId;
    }

    /** Returns a started connection. */
    Connection connect() throws JMSException {
        return start(direct.connect());
    }

    /** Returns a started connection of a user. */
    Connection connectAs(String user, String password) throws JMSException, ProviderException {
        return start(target.connector(options, user, password).connect());
    }

    /** Returns a started connection over a new slow link. */
    Connection connect(LinkSpeed speed, String... furtherOptions) throws JMSException, ProviderException {
        List<String> all = new ArrayList<>(List.of(furtherOptions));
        all.add(options);
        ProxiedConnections link = target.slowConnections(speed, String.join("&", all));
        links.add(link);
        return start(link.connect());
    }

    private Connection start(Connection connection) throws JMSException {
        connections.add(connection);
        connection.start();
        return connection;
    }

    Bystander bystanderOnQueue(Connection connection, int ratePerS) throws JMSException {
        return new Bystander(connection, session -> session.createQueue(name("bystander")), ratePerS);
    }

    boolean hasSlowLinks() {
        return !links.isEmpty();
    }

    /** The bytes that clients have received over slow links. */
    long slowLinkBytes() {
        return links.stream().mapToLong(ProxiedConnections::bytesToClients).sum();
    }

    /** Closes everything, and abandons a connection whose close fails or is stuck. */
    void close(ExecutorService threads) throws IOException, InterruptedException {
        // A close would otherwise wait behind the rest of a large message.
        links.forEach(ProxiedConnections::removeRateLimit);
        List<Callable<Void>> closes = new ArrayList<>();
        for (Connection connection : connections) {
            closes.add(() -> {
                connection.close();
                return null;
            });
        }
        threads.invokeAll(closes, CLOSE_TIMEOUT_S, TimeUnit.SECONDS);
        for (ProxiedConnections link : links) {
            link.close();
        }
    }
}
