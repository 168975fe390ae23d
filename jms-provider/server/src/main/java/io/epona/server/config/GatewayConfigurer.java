package io.epona.server.config;

import io.epona.broker.BrokerBuilder;
import java.time.Duration;
import java.util.List;

/** Translates the settings of the AMQP and STOMP gateways. */
public final class GatewayConfigurer {
    private static final List<ConfigKey> PORTS = List.of(
            ConfigKey.PORT,
            ConfigKey.TLS_PORT,
            ConfigKey.HTTP_PORT,
            ConfigKey.PROBE_PORT,
            ConfigKey.AMQP_PORT,
            ConfigKey.STOMP_PORT);

    private GatewayConfigurer() {}

    /** @throws IllegalArgumentException if an origin is invalid, or another setting has a gateway's port */
    public static void apply(ServerConfiguration configuration, BrokerBuilder builder) {
        if (configuration.has(ConfigKey.AMQP_PORT)) {
            builder.amqpPort(ownPort(configuration, ConfigKey.AMQP_PORT));
        }
        if (configuration.has(ConfigKey.STOMP_PORT)) {
            builder.stompPort(ownPort(configuration, ConfigKey.STOMP_PORT));
        }
        if (configuration.has(ConfigKey.STOMP_ORIGINS)) {
            builder.stompOrigins(
                    List.of(configuration.text(ConfigKey.STOMP_ORIGINS).split("\\s*,\\s*")));
        }
        if (configuration.has(ConfigKey.AMQP_IDLE_TIMEOUT_MS)) {
            builder.amqpIdleTimeout(Duration.ofMillis(configuration.number(ConfigKey.AMQP_IDLE_TIMEOUT_MS)));
        }
        if (configuration.has(ConfigKey.STOMP_IDLE_TIMEOUT_MS)) {
            builder.stompIdleTimeout(Duration.ofMillis(configuration.number(ConfigKey.STOMP_IDLE_TIMEOUT_MS)));
        }
        builder.amqpDetachOnAckTimeout(configuration.flag(ConfigKey.AMQP_DETACH_ON_ACK_TIMEOUT));
        builder.gatewayKeepAlive(Duration.ofMillis(configuration.number(ConfigKey.GATEWAY_KEEP_ALIVE_MS)));
    }

    /** A cluster node would otherwise notice a clash only at a failover, when it begins to listen. */
    private static int ownPort(ServerConfiguration configuration, ConfigKey key) {
        int port = configuration.integer(key);
        for (ConfigKey other : PORTS) {
            if (port != 0 && other != key && configuration.has(other) && configuration.integer(other) == port) {
                throw new IllegalArgumentException("a gateway needs a port of its own: " + key.key() + "=" + port + " "
                        + other.key() + "=" + port);
            }
        }
        return port;
    }
}
