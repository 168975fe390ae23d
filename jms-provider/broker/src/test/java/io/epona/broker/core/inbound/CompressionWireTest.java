package io.epona.broker.core.inbound;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.WireClient;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The broker's checks of compressed messages. */
class CompressionWireTest {
    private EponaBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) throws BrokerStartException {
        broker = EponaBroker.builder().dataDirectory(directory).port(0).start();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private WireClient connect() throws IOException {
        WireClient client = new WireClient(broker.port()).hello(1, false, "");
        client.openSession(1, 1).read(SessionOpenedDecoder.TEMPLATE_ID);
        return client;
    }

    private static byte[] compressed(String text) {
        byte[] plain = WireClient.message("orders", text);
        return MessageCompression.compress(plain, 0, plain.length);
    }

    @Test
    void shouldDisconnectASenderWhoseMessageWouldExceedTheLimit() throws IOException {
        try (WireClient client = connect()) {
            client.send(1, 1, false, compressed("x".repeat(Protocol.MAX_MESSAGE_LENGTH)));

            WireClient.Frame frame = client.read(DisconnectDecoder.TEMPLATE_ID);
            assertEquals(
                    ErrorCode.MALFORMED_FRAME.number(),
                    new DisconnectDecoder()
                            .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())
                            .code());
        }
    }
}
