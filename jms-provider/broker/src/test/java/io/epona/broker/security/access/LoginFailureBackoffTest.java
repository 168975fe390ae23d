package io.epona.broker.security.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LoginFailureBackoffTest {
    private final LoginFailureBackoff backoff = new LoginFailureBackoff(() -> 0);

    @ParameterizedTest
    @CsvSource({
        "/127.0.0.1:4000, /127.0.0.1:4001#2, 100",
        "/127.0.0.1:4000, 127.0.0.1:4001, 100",
        "/[0:0:0:0:0:0:0:1]:4000, 0:0:0:0:0:0:0:1:4001, 100",
        "/127.0.0.1:4000, 127.0.0.2:4000, 0",
        "/[0:0:0:0:0:0:0:1]:4000, 0:0:0:0:0:0:0:2:4000, 0"
    })
    void shouldCountTheFailuresOfAHostAcrossSocketsAndGateways(String first, String second, long delayMs) {
        assertEquals(0, backoff.onFailure(first));

        assertEquals(delayMs, backoff.onFailure(second));
    }
}
