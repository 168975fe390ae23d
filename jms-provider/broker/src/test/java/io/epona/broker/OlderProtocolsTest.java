package io.epona.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.wire.BrowseResponseDecoder;
import io.epona.protocol.wire.BrowsedDecoder;
import io.epona.protocol.wire.ConsumerOpenedDecoder;
import io.epona.protocol.wire.DeliveryDecoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.ResponseDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SessionOpenedDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of the older protocol versions, whose frames lack the later fields, are served. */
class OlderProtocolsTest {
    private static final int TIMEOUT_MS = 20_000;

    @TempDir
    private static Path directory;

    private static EponaBroker broker;

    @BeforeAll
    static void startBroker() throws BrokerStartException {
        broker = EponaBroker.builder().dataDirectory(directory).port(0).start();
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    /**
     * Earlier builds have 7 (315fe54), 12 (7c3f67c2), 15 (6b6f2173), 20 (ca7401f4), 27 (a9438020), 28 (454e9b0d), 29
     * (0088d3ff) and 30 (ec3e590a).
     */
    static IntStream versions() {
        return IntStream.of(7, 8, 9, 10, 11, 12, 15, 20, 27, 28, 29, 30);
    }

    private static WireClient connect(int version, long id) throws IOException {
        Socket socket = new Socket("127.0.0.1", broker.port());
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        WireClient client =
                new WireClient(socket, new FrameDowngrader(socket.getOutputStream(), version), socket.getInputStream());
        WireClient.Frame welcome =
                client.hello(version, id, false, "client-" + id, 10_000).read(WelcomeDecoder.TEMPLATE_ID);
        assertEquals(
                version,
                new WelcomeDecoder()
                        .wrap(welcome.buffer(), welcome.body(), welcome.blockLength(), welcome.version())
                        .protocolVersion());
        client.openSession(1, id).read(SessionOpenedDecoder.TEMPLATE_ID);
        return client;
    }

    private static String delivery(WireClient client) throws IOException {
        WireClient.Frame frame = client.read(DeliveryDecoder.TEMPLATE_ID);
        DeliveryDecoder delivery =
                new DeliveryDecoder().wrap(frame.buffer(), frame.body(), frame.blockLength(), frame.version());
        return WireClient.body(delivery) + ":" + delivery.deliveryCount();
    }

    private static int browsedCount(WireClient client, String queue) throws IOException {
        client.browse(1, 10, 0, 0, queue);
        int count = 0;
        WireClient.Frame frame = client.read();
        while (frame.template() != BrowseResponseDecoder.TEMPLATE_ID) {
            count += frame.template() == BrowsedDecoder.TEMPLATE_ID ? 1 : 0;
            frame = client.read();
        }
        return count;
    }

    @ParameterizedTest
    @MethodSource("versions")
    void shouldSendBrowseRedeliverAndCommit(int version) throws IOException {
        String queue = "orders" + version;
        try (WireClient client = connect(version, version)) {
            client.send(1, 1, false, WireClient.message(DestinationKind.QUEUE, queue, "first", 0, "group"));
            client.read(SendConfirmedDecoder.TEMPLATE_ID);
            assertEquals(1, browsedCount(client, queue));

            client.openQueueConsumer(1, 1, queue).read(ConsumerOpenedDecoder.TEMPLATE_ID);
            assertEquals("first:1", delivery(client.credit(1, 1)));
            assertEquals("first:2", delivery(client.recover(5, 1, 1, 1).credit(1, 1)));

            client.send(1, 0, true, queue, "second").commit(1, 2, 1, 1, List.of(2L));
            client.read(SendConfirmedDecoder.TEMPLATE_ID);
            assertEquals(1, browsedCount(client, queue));
            assertEquals("second:1", delivery(client.credit(1, 1)));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {12, 15, 20})
    void shouldNotOverdrawTheCreditOfAnOlderClient(int version) throws IOException {
        String queue = "limited" + version;
        try (WireClient client = connect(version, 300 + version)) {
            client.send(1, 1, false, queue, "first").read(SendConfirmedDecoder.TEMPLATE_ID);
            client.send(1, 2, false, queue, "second").read(SendConfirmedDecoder.TEMPLATE_ID);
            client.openQueueConsumer(1, 1, queue).read(ConsumerOpenedDecoder.TEMPLATE_ID);

            assertEquals("first:1", delivery(client.credit(1, 1).look(9, 1)));
            assertEquals(ResponseDecoder.TEMPLATE_ID, client.read().template());
        }
    }

    @ParameterizedTest
    @MethodSource("versions")
    void shouldExchangeMessagesWithACurrentClient(int version) throws IOException {
        String topic = "prices" + version;
        try (WireClient older = connect(version, 100 + version);
                WireClient current = new WireClient(broker.port())) {
            current.hello(200 + version, false, "current-" + version).openSession(1, 200 + version);
            for (WireClient client : List.of(older, current)) {
                client.openDurableConsumer(1, 1, topic, "all", "").read(ConsumerOpenedDecoder.TEMPLATE_ID);
            }

            older.publish(1, 1, topic, "old").read(SendConfirmedDecoder.TEMPLATE_ID);
            current.publish(1, 1, topic, "new").read(SendConfirmedDecoder.TEMPLATE_ID);

            for (WireClient client : List.of(older, current)) {
                client.credit(1, 2);
                assertEquals(List.of("old:1", "new:1"), List.of(delivery(client), delivery(client)));
            }
        }
    }
}
