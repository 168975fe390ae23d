package io.epona.spring;

import java.time.Duration;
import java.util.List;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * The {@code epona.*} properties. Unknown keys are rejected: a misspelt {@code url} would silently select the embedded
 * broker.
 *
 * @param url Connection URI of the broker or cluster. If not set, an embedded broker is started when epona-broker is on
 *     the class path; otherwise epona://127.0.0.1:7667 is used.
 * @param user User to authenticate as.
 * @param password Password of the user.
 * @param failFast Whether startup fails if no broker can be reached.
 */
@ConfigurationProperties(prefix = "epona", ignoreUnknownFields = false)
public record EponaProperties(
        String url,
        String user,
        String password,
        @DefaultValue("false") boolean failFast,
        @DefaultValue Ssl ssl,
        @DefaultValue Pool pool,
        @DefaultValue Embedded embedded) {

    @Override
    public String toString() {
        // Not even the URL: it is not validated yet, and may hold a password.
        return "EponaProperties{user=" + user + "}";
    }

    /**
     * TLS settings.
     *
     * @param bundle Name of the SSL bundle with the trust and key material for an epona+tls:// URL.
     */
    public record Ssl(String bundle) {}

    /**
     * Connection pool settings, named as those of Boot's other JMS providers.
     *
     * @param enabled Whether to pool connections with org.messaginghub:pooled-jms instead of caching one.
     * @param maxConnections Maximum number of pooled connections.
     * @param maxSessionsPerConnection Maximum number of sessions per connection.
     * @param blockIfFull Whether a request for a session blocks when the pool is full, instead of failing.
     * @param blockIfFullTimeout How long such a request blocks before it fails. Negative for no limit.
     * @param idleTimeout Time after which an unused connection is closed. 0 for never.
     * @param timeBetweenExpirationCheck Interval of the background check for idle connections. Negative for none.
     * @param useAnonymousProducers Whether each session uses one anonymous producer for all destinations.
     */
    public record Pool(
            @DefaultValue("false") boolean enabled,
            @DefaultValue("1") int maxConnections,
            @DefaultValue("500") int maxSessionsPerConnection,
            @DefaultValue("true") boolean blockIfFull,
            @DefaultValue("-1ms") Duration blockIfFullTimeout,
            @DefaultValue("30s") Duration idleTimeout,
            @DefaultValue("-1ms") Duration timeBetweenExpirationCheck,
            @DefaultValue("true") boolean useAnonymousProducers) {}

    /**
     * Embedded broker settings.
     *
     * @param enabled Whether to start an embedded broker when epona-broker is on the class path and no URL is set.
     * @param dataDirectory Directory of the journal. If not set, messages are kept in memory and lost at shutdown.
     * @param port TCP port on 127.0.0.1, 0 for a free one. If not set, only this JVM can connect.
     * @param amqpPort Port for AMQP 1.0 clients on 127.0.0.1, 0 for a free one. Needs epona-amqp on the class path.
     * @param stompPort Port for STOMP clients on 127.0.0.1, 0 for a free one. Needs epona-stomp on the class path.
     * @param stompOrigins Origins of the web pages that may open a WebSocket to the STOMP port, * for all. If not set,
     *     only pages of the same host may.
     * @param amqpIdleTimeout How long an AMQP client may be silent, 0 for no limit. If not set, a minute for clients
     *     that ask for heartbeats, and no limit for others.
     * @param stompIdleTimeout How long a STOMP client may be silent, 0 for no limit. If not set, no limit for clients
     *     without heartbeats.
     * @param gatewayKeepAlive How long the host of an AMQP or STOMP client may not respond to TCP. If not set, a
     *     minute.
     */
    public record Embedded(
            @DefaultValue("true") boolean enabled,
            String dataDirectory,
            Integer port,
            Integer amqpPort,
            Integer stompPort,
            List<String> stompOrigins,
            Duration amqpIdleTimeout,
            Duration stompIdleTimeout,
            Duration gatewayKeepAlive) {
        /** The constructor that Spring binds. */
        @ConstructorBinding
        public Embedded {
            stompOrigins = stompOrigins == null ? List.of() : List.copyOf(stompOrigins);
        }

        /** With the gateways' default timeouts. */
        public Embedded(
                @DefaultValue("true") boolean enabled,
                String dataDirectory,
                Integer port,
                Integer amqpPort,
                Integer stompPort,
                List<String> stompOrigins) {
            this(enabled, dataDirectory, port, amqpPort, stompPort, stompOrigins, null, null, null);
        }

        /** Without gateways. */
        public Embedded(@DefaultValue("true") boolean enabled, String dataDirectory, Integer port) {
            this(enabled, dataDirectory, port, null, null, null);
        }
    }
}
