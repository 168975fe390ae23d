package io.epona.server.http;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Shards;
import io.epona.protocol.EponaUri;
import io.epona.server.shell.BrokerLogin;
import io.epona.server.transaction.XaAdminClient;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An authenticated HTTP user's connection to the broker. It has the same permissions as a JMS client of that user.
 * Thread-safe.
 */
public final class HttpUserBrokerConnection implements AutoCloseable {
    /** Covers the default page of a browse, which would otherwise fetch hundreds of short messages. */
    private static final String SESSION_OPTIONS = "&prefetchMessages=32";

    private final String uri;
    private final String user;
    private final String password;
    private final Runnable onClosed;
    private final EponaAdmin admin;
    private final HttpSessionPool sessions;
    private final ThreadLocal<Set<Integer>> missingShards = new ThreadLocal<>();
    private final long sinceNs = System.nanoTime();
    /** One for the cache, and one for each request in progress: a streamed response may outlast the cache entry. */
    private final AtomicInteger references = new AtomicInteger(1);

    /**
     * @param user null for anonymous access
     * @param timer null to keep no idle sessions
     */
    HttpUserBrokerConnection(String uri, String user, String password, ScheduledExecutorService timer)
            throws JMSException {
        this(uri, user, password, timer, () -> {});
    }

    /** @param onClosed releases what the URI needs */
    HttpUserBrokerConnection(
            String uri, String user, String password, ScheduledExecutorService timer, Runnable onClosed)
            throws JMSException {
        this.onClosed = onClosed;
        this.uri = uri;
        this.user = user;
        this.password = password;
        this.sessions = new HttpSessionPool(() -> BrokerLogin.connect(uri + SESSION_OPTIONS, user, password), timer);
        this.admin = EponaAdmin.connect(uri, user, password);
        admin.allowPartialResults(shards -> missingShards.get().addAll(shards));
    }

    /** Sets where this thread's listings note the shards that they leave out; null when its request ends. */
    void collectMissingShards(Set<Integer> target) {
        if (target == null) {
            missingShards.remove();
        } else {
            missingShards.set(target);
        }
    }

    /** Shared by all requests of this user. */
    public EponaAdmin admin() {
        return admin;
    }

    /** For requests that send or browse. */
    public HttpSessionPool sessions() {
        return sessions;
    }

    /** Opens a JMS connection, which the caller must close. */
    public Connection connect() throws JMSException {
        return BrokerLogin.connect(uri, user, password);
    }

    /** Returns a client for listing and resolving XA branches. */
    public XaAdminClient transactions() throws JMSException {
        return XaAdminClient.of(EponaUri.parse(uri), user, password);
    }

    /** False once it has failed, as it does when its broker joins a deployment, or when another shard rejects it. */
    boolean isConnected() {
        Shards shards = admin.shards();
        return shards.isReachable(0) || shards.addresses().keySet().stream().anyMatch(shards::isReachable);
    }

    long ageNs() {
        return System.nanoTime() - sinceNs;
    }

    HttpUserBrokerConnection retain() {
        references.incrementAndGet();
        return this;
    }

    /** Releases one reference; the last one closes the connection. */
    @Override
    public void close() {
        if (references.decrementAndGet() == 0) {
            sessions.clear();
            admin.close();
            onClosed.run();
        }
    }
}
