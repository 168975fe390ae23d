package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A broker without authentication, and the listen addresses on which that must be explicitly allowed. */
class UnauthenticatedBrokerTest {
    @ParameterizedTest
    @ValueSource(strings = {"0.0.0.0", "::", "192.0.2.1"})
    void shouldRequireOptInOnAReachableAddress(String host) {
        assertTrue(isUnintentionallyOpen(EponaBroker.builder().host(host)));
        assertFalse(isUnintentionallyOpen(EponaBroker.builder().host(host).anonymous(true)));
        assertFalse(isUnintentionallyOpen(EponaBroker.builder().host(host).users(Path.of("users.txt"))));
        assertFalse(isUnintentionallyOpen(EponaBroker.builder().host(host).withoutTcp()));
        assertTrue(isUnintentionallyOpen(
                EponaBroker.builder().host(host).withoutTcp().amqpPort(0)));
    }

    @Test
    void shouldRequireNoOptInOnLoopback() {
        assertFalse(isUnintentionallyOpen(EponaBroker.builder()));
        assertFalse(isUnintentionallyOpen(EponaBroker.builder().host("::1")));
    }

    private static boolean isUnintentionallyOpen(BrokerBuilder builder) {
        return builder.config().isUnintentionallyOpen();
    }
}
