package io.epona.broker.core.inbound;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.WireClient;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.wire.BrowseResponseDecoder;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DisconnectDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The broker's checks of compressed messages, and their delivery to clients that cannot decompress them. */
class CompressionWireTest {
    /** More than the bytes of one {@link WireClient#credit}. */
    private static final String TEXT = "x".repeat(2 << 20);

    private EponaBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) throws BrokerStartException {
        broker = EponaBroker.builder().dataDirectory(directory).port(0).start();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    private WireClient connect(int version) throws IOException {
        WireClient client = new WireClient(broker.port()).hello(version, version, false, "", 10_000);
        client.openSession(1, version).read(SessionOpenedDecoder.TEMPLATE_ID);
        return client;
    }

    private static byte[] compressed(String text) {
        byte[] plain = WireClient.message("orders", text);
        return MessageCompression.compress(plain, 0, plain.length);
    }

    private static String body(WireClient.Frame frame) {
        return WireClient.body(
                new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version()));
    }

    @Test
    void shouldDisconnectASenderWhoseMessageWouldExceedTheLimit() throws IOException {
        try (WireClient client = connect(Protocol.VERSION)) {
            client.send(1, 1, false, compressed("x".repeat(Protocol.MAX_MESSAGE_LENGTH)));

            WireClient.Frame frame = client.read(DisconnectDecoder.TEMPLATE_ID);
            assertEquals(
                    ErrorCode.MALFORMED_FRAME.number(),
                    new DisconnectDecoder()
                            .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())
                            .code());
        }
    }

    @Test
    void shouldChargeAnOldClientTheDecompressedSize() throws IOException {
        try (WireClient sender = connect(Protocol.VERSION);
                WireClient old = connect(Protocol.COMPRESSION_VERSION - 1)) {
            for (int sequence = 1; sequence <= 3; sequence++) {
                sender.send(1, sequence, false, compressed(TEXT)).read(SendConfirmedDecoder.TEMPLATE_ID);
            }

            old.openQueueConsumer(1, 1, "orders").credit(1, 10);
            assertEquals(TEXT, body(old.read(DeliveryDecoder.TEMPLATE_ID)));

            // The credit is used up, so the response to a later request is next.
            WireClient.Frame frame = old.browse(1, 1, 0, 0, "orders").read();
            assertEquals(BrowsedDecoder.TEMPLATE_ID, frame.template());
            NioBuffer message = new NioBuffer();
            new BrowsedDecoder()
                    .wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version())
                    .wrapMessage(message);
            assertFalse(MessageCompression.isCompressed(message, 0, message.capacity()));
            assertEquals(BrowseResponseDecoder.TEMPLATE_ID, old.read().template());
        }
    }
}
