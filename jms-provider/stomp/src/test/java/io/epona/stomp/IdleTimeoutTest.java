package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.gateway.IdleTimeouts;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdleTimeoutTest {
    @ParameterizedTest
    @CsvSource({"-1,0,0", "-1,100,300", "0,100,0", "500,0,500", "500,100,500", "500,200,600"})
    void shouldCombineTheSettingWithTheClientsHeartbeats(long settingMs, long intervalMs, long timeoutMs) {
        ConnectRequest request = new ConnectRequest("", "", "", 0, intervalMs);

        assertEquals(timeoutMs, request.idleTimeoutMs(new IdleTimeouts(settingMs, 60_000)));
    }

    @Test
    void shouldCloseASilentClientWithoutHeartbeats() throws Exception {
        try (EponaBroker broker = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .stompPort(0)
                        .stompIdleTimeout(Duration.ofMillis(100))
                        .start();
                RawClient client = new RawClient(broker.stompPort())) {
            client.connect().expectError(ErrorCode.PEER_SILENT);
        }
    }
}
