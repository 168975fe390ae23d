package io.epona.server.http;

import io.epona.broker.EponaBroker;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.users.Quota;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.SiteRow;
import io.epona.protocol.scram.SecretFingerprints;
import io.epona.protocol.transport.InJvmCertificateAlias;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Caches the broker connections of recent HTTP callers. The broker verifies passwords, which is slow, so requests with
 * the same address and credentials share a connection for a few minutes. Thread-safe.
 */
final class HttpUserConnectionCache implements AutoCloseable {
    /** After this time, the credentials are authenticated again. */
    private static final long LIFETIME_S = 300;

    private static final int LIMIT = 32;
    /** A send to a paused or full destination occupies a handler thread for this long. */
    private static final int SEND_TIMEOUT_MS = 5_000;

    private static final String MONITOR_KEY = "monitor";

    private final String vmName;
    private final String shardTrust;
    private final HttpLoginThrottle throttle = new HttpLoginThrottle();
    private final HttpDirectoryAuthenticator directory = new HttpDirectoryAuthenticator(throttle);
    private final FollowerHttpAuthenticator nodeAccess = new FollowerHttpAuthenticator(throttle, directory);
    private final SecretFingerprints fingerprints = new SecretFingerprints();
    private final LocalNodeState local;
    /**
     * Keyed by client address, so that the broker knows each caller's, and by either the certificate or a fingerprint
     * of the Authorization header.
     */
    private final Map<Object, HttpUserBrokerConnection> byHeader = new LinkedHashMap<>();

    private final ScheduledThreadPoolExecutor cleaner = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "epona-http-logins");
        thread.setDaemon(true);
        return thread;
    });

    /**
     * @param vmName the broker's name for in-VM connections
     * @param shardTrust the URI options that verify the certificates of other shards
     */
    HttpUserConnectionCache(String vmName, LocalNodeState local, String shardTrust) {
        this.shardTrust = shardTrust;
        this.local = local;
        this.vmName = vmName;
        cleaner.setRemoveOnCancelPolicy(true);
        cleaner.setKeepAliveTime(1, TimeUnit.SECONDS);
        cleaner.allowCoreThreadTimeOut(true);
    }

    /**
     * Returns the login for an {@code Authorization} header, which the caller must close. Blocks to authenticate on a
     * cache miss.
     *
     * @param header null if the request has none
     * @param isRouting whether the login connects to all shards
     */
    HttpUserBrokerConnection acquire(String header, HttpPeer peer, boolean isRouting) throws HttpException {
        String options = "?resumeForever=0&resumeTimeoutMs=1000&sendTimeoutMs=" + SEND_TIMEOUT_MS + "&shardRouting="
                + (isRouting ? "1" + shardTrust : "0");
        String credentials = header == null ? "" : header;
        if (credentials.isEmpty() && !peer.certificateNames().isEmpty()) {
            return acquire(List.of(peer, options), () -> connect(peer, options));
        }
        // Verified for each request, so that a cached connection outlives neither a token nor the directory's cache.
        Optional<User> fromDirectory = directoryUser(credentials, peer);
        String login = options
                + fromDirectory
                        .map(user -> "&authentication=" + user.source().label())
                        .orElse("");
        return acquire(
                List.of(peer.address(), fingerprints.of(credentials), login, fromDirectory.map(User::roles)),
                () -> connect(credentials, peer.address(), login, fromDirectory));
    }

    /** Null if a quota limits the user's connections, since an idle session would take one from an application. */
    private ScheduledExecutorService sessionTimer(Function<Users, User> caller) {
        boolean isLimited = users().filter(
                        users -> users.quotasOf(caller.apply(users)).containsKey(Quota.CONNECTIONS))
                .isPresent();
        return isLimited ? null : cleaner;
    }

    private Optional<User> directoryUser(String header, HttpPeer peer) throws HttpException {
        Optional<EponaBroker> broker = local.broker();
        return broker.isEmpty()
                ? Optional.empty()
                : directory.authenticate(broker.get().users(), credentials(header), peer.address());
    }

    private Optional<Users> users() {
        return local.broker().map(EponaBroker::users).or(local::users);
    }

    private HttpCredentials credentials(String header) throws HttpException {
        return HttpCredentials.parse(header, users());
    }

    /** Returns the login of the built-in monitor, which the caller must close. */
    HttpUserBrokerConnection acquireMonitor() throws HttpException {
        return acquire(MONITOR_KEY, () -> {
            EponaBroker broker = local.broker()
                    .orElseThrow(() -> new HttpException(HttpException.UNAVAILABLE, local.unavailability()));
            try {
                return new HttpUserBrokerConnection(
                        broker.monitorVmUri() + "?resumeTimeoutMs=1000&shardRouting=0", null, null, null);
            } catch (JMSException e) {
                throw toHttpException(e, true);
            }
        });
    }

    private interface Connector {
        HttpUserBrokerConnection connect() throws HttpException;
    }

    private HttpUserBrokerConnection acquire(Object caller, Connector connector) throws HttpException {
        if (local.isPassive()) {
            throw new HttpException(HttpException.UNAVAILABLE, local.unavailability());
        }
        // A reload may have disconnected the cached login, or mapped its certificate to another user.
        Object key = List.of(caller, local.broker().map(EponaBroker::users).filter(Users::isConfigured));
        synchronized (byHeader) {
            HttpUserBrokerConnection known = byHeader.get(key);
            if (known != null && known.isConnected() && known.ageNs() < TimeUnit.SECONDS.toNanos(LIFETIME_S)) {
                return known.retain();
            }
        }
        HttpUserBrokerConnection connection = connector.connect().retain();
        HttpUserBrokerConnection evicted;
        synchronized (byHeader) {
            evicted = byHeader.put(key, connection);
            if (byHeader.size() > LIMIT) {
                evicted = byHeader.remove(byHeader.keySet().iterator().next());
            }
        }
        if (evicted != null) {
            evicted.close();
        }
        cleaner.schedule(() -> evict(key, connection), LIFETIME_S, TimeUnit.SECONDS);
        return connection;
    }

    boolean isPassive() {
        return local.isPassive();
    }

    /** Looks up the user that an already authenticated request names. */
    HttpCaller caller(String header, HttpPeer peer) throws HttpException {
        Users users = users().orElseThrow(() -> new HttpException(HttpException.UNAVAILABLE, local.unavailability()));
        HttpCredentials credentials = credentials(header);
        return new HttpCaller(
                credentials.isAnonymous()
                        ? users.ofCertificate(peer.certificateNames())
                        : directory
                                .authenticate(users, credentials, peer.address())
                                .orElseGet(() -> users.user(credentials.user())),
                users);
    }

    /** The broker maps the certificate to a user, as it does on its own TLS port. */
    private HttpUserBrokerConnection connect(HttpPeer peer, String options) throws HttpException {
        ScheduledExecutorService timer = sessionTimer(users -> users.ofCertificate(peer.certificateNames()));
        InJvmCertificateAlias alias =
                InJvmCertificateAlias.open(vmName + "/" + peer.address(), peer.certificateNames());
        try {
            return new HttpUserBrokerConnection("vm://" + alias.name() + options, null, null, timer, alias::close);
        } catch (JMSException e) {
            alias.close();
            throw toHttpException(e, true);
        }
    }

    private HttpUserBrokerConnection connect(
            String header, String address, String options, Optional<User> fromDirectory) throws HttpException {
        HttpCredentials credentials = credentials(header);
        throttle.check(address, credentials.user());
        ScheduledExecutorService timer = sessionTimer(
                users -> credentials.isAnonymous() ? null : fromDirectory.orElse(users.user(credentials.user())));
        try {
            String uri = "vm://" + vmName + "/" + address + options;
            HttpUserBrokerConnection connection =
                    new HttpUserBrokerConnection(uri, credentials.user(), credentials.password(), timer);
            throttle.onSuccess(address, credentials.user());
            return connection;
        } catch (JMSException e) {
            if (ErrorCode.AUTHENTICATION_FAILED.label().equals(e.getErrorCode())) {
                throttle.onFailure(address, credentials.user());
            }
            throw toHttpException(e, !header.isEmpty());
        }
    }

    /**
     * The cluster as this node sees it, for a caller who may monitor it. Needs no broker; may block.
     *
     * @param header null for none
     */
    ClusterView cluster(String header, HttpPeer peer) throws HttpException {
        if (!local.isClustered()) {
            throw new HttpException(HttpException.NOT_FOUND, "broker is not part of a cluster");
        }
        requireMonitor(header, peer);
        return local.view().orElseThrow(HttpUserConnectionCache::starting);
    }

    /** Likewise, the status of a site that is not the primary; empty anywhere else. */
    Optional<SiteRow> passiveSite(String header, HttpPeer peer) throws HttpException {
        Optional<SiteRow> site = local.passiveSite();
        if (site.isPresent()) {
            requireMonitor(header, peer);
        }
        return site;
    }

    /** Checks a caller against the node's own users. Needs no broker; may block. */
    void requireMonitor(String header, HttpPeer peer) throws HttpException {
        nodeAccess.requireMonitor(
                local.users().orElseThrow(HttpUserConnectionCache::starting), credentials(header), peer);
    }

    private static HttpException starting() {
        return new HttpException(HttpException.UNAVAILABLE, "node is starting");
    }

    /**
     * Maps an exception from the broker to an HTTP status.
     *
     * @param hasCredentials whether the request had credentials
     */
    static HttpException toHttpException(JMSException e, boolean hasCredentials) {
        String code = e.getErrorCode() == null ? "" : e.getErrorCode();
        int status;
        if (code.equals(ErrorCode.AUTHENTICATION_FAILED.label())
                || code.equals(ErrorCode.AUTHENTICATION_REQUIRED.label())
                || code.equals(ErrorCode.NOT_AUTHORIZED.label()) && !hasCredentials) {
            status = HttpException.UNAUTHORIZED;
        } else if (code.equals(ErrorCode.NOT_AUTHORIZED.label()) || code.equals(ErrorCode.FORGED_SENDER.label())) {
            status = HttpException.FORBIDDEN;
        } else if (code.equals(ErrorCode.NO_SUCH_DESTINATION.label())
                || code.equals(ErrorCode.NO_SUCH_SUBSCRIPTION.label())) {
            status = HttpException.NOT_FOUND;
        } else if (code.equals(ErrorCode.DESTINATION_IN_USE.label())
                || code.equals(ErrorCode.SUBSCRIPTION_IN_USE.label())) {
            status = HttpException.CONFLICT;
        } else if (code.equals(ErrorCode.INTERNAL_ERROR.label())) {
            status = HttpException.INTERNAL_ERROR;
        } else if (code.equals(ErrorCode.OUTCOME_UNKNOWN.label())) {
            status = HttpException.OUTCOME_UNKNOWN;
        } else if (code.startsWith("EPONA-1")
                || code.equals(ErrorCode.CLOSED.label())
                || code.equals(ErrorCode.RESOURCES_EXHAUSTED.label())
                || code.equals(ErrorCode.QUOTA_EXCEEDED.label())) {
            status = HttpException.UNAVAILABLE;
        } else {
            status = HttpException.BAD_REQUEST;
        }
        return new HttpException(status, e.getMessage(), e);
    }

    private void evict(Object key, HttpUserBrokerConnection connection) {
        boolean wasThere;
        synchronized (byHeader) {
            wasThere = byHeader.remove(key, connection);
        }
        if (wasThere) {
            connection.close();
        }
    }

    @Override
    public void close() {
        cleaner.shutdownNow();
        clear();
    }

    /** Drops all cached connections. */
    void clear() {
        synchronized (byHeader) {
            byHeader.values().forEach(HttpUserBrokerConnection::close);
            byHeader.clear();
        }
    }
}
