package io.epona.server.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandTimeoutTest {
    @ParameterizedTest
    @CsvSource(delimiter = ' ', textBlock = """
            epona://127.0.0.1 15000
            epona://[::1]:7667?heartbeatMs=500 15000
            epona://127.0.0.1?connectTimeoutMs=1s 1000
            epona://127.0.0.1:7667,127.0.0.1:7677 5000
            """)
    void shouldWaitLongerWhereThatDelaysNoRefusal(String url, int timeoutMs) {
        assertEquals(timeoutMs, EponaUri.parse(CommandTimeout.applyTo(url)).option(UriOption.CONNECT_TIMEOUT_MS));
    }

    @Test
    void shouldLeaveAnInvalidUrlAsItWasTyped() {
        assertEquals("tcp:/broker", CommandTimeout.applyTo("tcp:/broker"));
    }
}
