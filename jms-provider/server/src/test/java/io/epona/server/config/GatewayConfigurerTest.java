package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class GatewayConfigurerTest {
    @Test
    void shouldStartBothGatewaysFromTheEnvironment() throws Exception {
        ServerConfiguration configuration = ServerConfiguration.read(
                null,
                Map.of(
                        "EPONA_MEMORY",
                        "true",
                        "EPONA_PORT",
                        "0",
                        "EPONA_AMQP_PORT",
                        "0",
                        "EPONA_STOMP_PORT",
                        "0",
                        "EPONA_STOMP_ORIGINS",
                        "https://a.example , http://b.example:8080"));

        try (EponaBroker broker = BrokerConfigurer.builder(configuration).start()) {
            assertNotEquals(0, broker.amqpPort());
            assertNotEquals(0, broker.stompPort());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"PORT", "TLS_PORT", "HTTP_PORT", "PROBE_PORT", "STOMP_PORT"})
    void shouldRejectAPortThatAnotherSettingHas(ConfigKey other) throws Exception {
        ServerConfiguration configuration = ServerConfiguration.defaults()
                .override(ConfigKey.AMQP_PORT, 5672)
                .override(other, 5672);

        IllegalArgumentException e =
                assertThrows(IllegalArgumentException.class, () -> BrokerConfigurer.builder(configuration));

        assertEquals("a gateway needs a port of its own: amqp.port=5672 " + other.key() + "=5672", e.getMessage());
    }

    @Test
    void shouldNameAnInvalidOrigin() throws Exception {
        ServerConfiguration configuration =
                ServerConfiguration.defaults().override(ConfigKey.STOMP_ORIGINS, "https://a.example,b.example");

        IllegalArgumentException e =
                assertThrows(IllegalArgumentException.class, () -> BrokerConfigurer.builder(configuration));

        assertTrue(e.getMessage().endsWith(" origin=b.example"), e::getMessage);
    }
}
