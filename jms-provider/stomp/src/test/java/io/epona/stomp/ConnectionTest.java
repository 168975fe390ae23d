package io.epona.stomp;

import static io.epona.stomp.RawClient.frame;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.protocol.ErrorCode;
import io.epona.stomp.RawClient.Reply;
import io.epona.testing.Extended;
import io.epona.testing.Seeds;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Receipts, errors, heartbeats and backpressure. */
class ConnectionTest {
    private static final int MESSAGE_SIZE = 64 * 1024;

    @RegisterExtension
    static final TestBroker BROKER =
            new TestBroker(builder -> builder.limits(Limits.defaults().withMessageSize(MESSAGE_SIZE))
                    .destinations(DestinationSettings.DEFAULT
                            .with(
                                    "refusing.#",
                                    DeliveryPolicy.DEFAULT,
                                    new DestinationLimits(1, 0, 0, DestinationLimits.AtLimit.REFUSE))
                            .with(
                                    "blocking.#",
                                    DeliveryPolicy.DEFAULT,
                                    new DestinationLimits(1, 0, 0, DestinationLimits.AtLimit.BLOCK))));

    @Test
    void shouldKeepTheOrderOfFramesAndReceiptsAndStoreWhatWasConfirmed(@TempDir Path directory) throws Exception {
        StringBuilder frames = new StringBuilder(frame("CONNECT", "", "accept-version:1.2"));
        int count = 500;
        for (int i = 0; i < count; i++) {
            String send = "SEND\ndestination:/queue/q\npersistent:true";
            frames.append(
                    i % 50 != 7
                            ? frame(send, "m" + i, "receipt:" + i)
                            : frame("BEGIN", "", "transaction:t")
                                    + frame(send, "m" + i, "transaction:t")
                                    + frame("COMMIT", "", "transaction:t", "receipt:" + i));
        }
        try (EponaBroker broker = EponaBroker.builder()
                        .dataDirectory(directory)
                        .port(0)
                        .stompPort(0)
                        .start();
                RawClient client = new RawClient(broker.stompPort())) {
            client.write(frames + frame("DISCONNECT", "", "receipt:" + count)).expect("CONNECTED");
            for (int i = 0; i <= count; i++) {
                assertEquals("" + i, client.expect("RECEIPT").header("receipt-id"));
            }
            assertEquals("", client.readToEnd());
        }

        try (EponaBroker broker = EponaBroker.builder()
                        .dataDirectory(directory)
                        .port(0)
                        .stompPort(0)
                        .start();
                RawClient client = new RawClient(broker.stompPort())) {
            // A broker without users ignores the credentials that many clients send by default.
            client.connect("login:guest", "passcode:guest").subscribe("/queue/q");
            for (int i = 0; i < count; i++) {
                client.message("m" + i);
            }
        }
    }

    @Test
    void shouldProcessTheFramesOfAClientThatClosesWithoutWaiting() throws Exception {
        RawClient client = BROKER.socket();

        client.write(frame("CONNECT", "", TestBroker.LOGIN) + frame("SEND", "a", "destination:" + BROKER.queue()))
                .close();

        assertEquals("a", BROKER.receive(BROKER.name()).getBody(String.class));
    }

    @Test
    void shouldConfirmEarlierFramesBeforeAnErrorAndIgnoreLaterOnes() throws Exception {
        String destination = "destination:" + BROKER.queue();
        RawClient client = BROKER.connect();

        client.write(frame("SEND", "a", destination, "receipt:1")
                + frame("SEND", "b", "receipt:2")
                + frame("SEND", "c", destination));

        assertEquals("1", client.expect("RECEIPT").header("receipt-id"));
        assertEquals("2", client.expectError(ErrorCode.PROTOCOL_VIOLATION).header("receipt-id"));
        assertEquals(List.of("a"), BROKER.drain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"persistent:true", "persistent:false"})
    void shouldReportARejectedSendInsteadOfTheReceiptOfDisconnect(String header) throws Exception {
        String full = "/queue/refusing." + BROKER.name();
        RawClient client = BROKER.connect().send(full, "a", header);

        client.write(frame("SEND", "b", "destination:" + full, header) + frame("DISCONNECT", "", "receipt:bye"));

        assertNull(client.expectError(ErrorCode.RESOURCES_EXHAUSTED).header("receipt-id"));
    }

    @Test
    void shouldReportANonPersistentSendToAMissingQueue() throws Exception {
        try (EponaBroker broker = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .stompPort(0)
                        .destinations(DestinationSettings.DEFAULT.autoCreated(false))
                        .start();
                RawClient client = new RawClient(broker.stompPort())) {
            client.connect()
                    .post("SEND", "destination:/queue/missing", "persistent:false", "receipt:1")
                    .expectError(ErrorCode.INVALID_DESTINATION);
        }
    }

    @Test
    void shouldRejectAReplyToARequesterThatHasGoneOnlyIfItIsPersistentAndNotTransacted() throws Exception {
        BROKER.connect().send(BROKER.queue(), "ping", "reply-to:/temp-queue/r").call("DISCONNECT");
        RawClient responder = BROKER.connect().subscribe(BROKER.queue());
        String replyTo = responder.message("ping").header("reply-to");

        responder
                .post("BEGIN", "transaction:t")
                .send(replyTo, "dropped", "transaction:t", "persistent:true")
                .call("COMMIT", "transaction:t");
        responder.post("SEND", "destination:" + replyTo).send(replyTo, "dropped");
        responder.send(replyTo.substring("/queue/".length()), "dropped");
        responder.post("SEND", "destination:" + BROKER.queue()).message("");
        responder.post("SEND", "destination:" + replyTo, "persistent:1");

        responder.expectError(ErrorCode.INVALID_DESTINATION);
    }

    @Test
    void shouldFailTheCommitOfARejectedSend() throws Exception {
        RawClient client = BROKER.connect().post("BEGIN", "transaction:t").send(BROKER.queue(), "a", "transaction:t");

        client.send("/topic/a.*", "b", "transaction:t").post("COMMIT", "transaction:t", "receipt:commit");

        assertEquals("commit", client.expect("ERROR").header("receipt-id"));
        assertEquals(List.of(), BROKER.drain());
    }

    @ParameterizedTest
    @CsvSource({
        "PUBLISH,MALFORMED_FRAME",
        "SEND|no colon,MALFORMED_FRAME",
        "SEND|a:\\t,MALFORMED_FRAME",
        "SEND|content-length:-1,PROTOCOL_VIOLATION",
        "SEND|content-length:9999999999,MESSAGE_TOO_LONG",
        "SEND|destination:/exchange/e,INVALID_DESTINATION",
        "SEND|destination:/queue/,INVALID_DESTINATION",
        "SEND|destination:/topic/a.*,INVALID_DESTINATION",
        "SEND|destination:q|persistent:yes,PROTOCOL_VIOLATION",
        "SEND|destination:q|JMSXGroupSeq:x,INVALID_MESSAGE",
        "SEND|destination:q|transaction:t,PROTOCOL_VIOLATION",
        "SUBSCRIBE|destination:q,PROTOCOL_VIOLATION",
        "SUBSCRIBE|destination:q|id:0,PROTOCOL_VIOLATION",
        "SUBSCRIBE|destination:q|id:1|ack:never,PROTOCOL_VIOLATION",
        "SUBSCRIBE|destination:q|id:1|selector:a ==,INVALID_SELECTOR",
        "SUBSCRIBE|destination:q|id:1|browser:true,NOT_SUPPORTED",
        "ACK|id:1,PROTOCOL_VIOLATION",
        "COMMIT,PROTOCOL_VIOLATION",
        "CONNECT,PROTOCOL_VIOLATION"
    })
    void shouldRejectAnInvalidFrame(String lines, ErrorCode code) throws Exception {
        BROKER.connect()
                .subscribe(BROKER.queue())
                .post(lines.replace('|', '\n'))
                .expectError(code);
    }

    @Test
    void shouldRejectEndlessHeadersAndBodies() throws Exception {
        String endless = "x".repeat(2 * MESSAGE_SIZE);

        BROKER.socket().write("CONNECT\na:" + endless).expectError(ErrorCode.FRAME_TOO_LONG);
        BROKER.socket().write("CONNECT\n\n" + endless).expectError(ErrorCode.MESSAGE_TOO_LONG);
        BROKER.connect().write("SEND\ndestination:q\n\n" + endless).expectError(ErrorCode.MESSAGE_TOO_LONG);
    }

    @Test
    void shouldLimitOpenTransactions() throws Exception {
        RawClient client = BROKER.connect();
        for (int i = 0; i < StompSession.MAX_TRANSACTIONS; i++) {
            client.call("BEGIN", "transaction:" + i);
        }

        client.post("BEGIN", "transaction:more").expectError(ErrorCode.RESOURCES_EXHAUSTED);
    }

    @Test
    void shouldRejectAnInvalidHandshake() throws Exception {
        BROKER.connect("client-id:taken");

        Reply error = BROKER.socket().post("STOMP", "accept-version:2.0").expectError(ErrorCode.UNSUPPORTED_VERSION);
        BROKER.socket().post("SEND", "destination:q").expectError(ErrorCode.PROTOCOL_VIOLATION);
        BROKER.socket().post("CONNECT", "heart-beat:1").expectError(ErrorCode.PROTOCOL_VIOLATION);
        BROKER.socket().post("CONNECT", TestBroker.LOGIN, "client-id:taken").expectError(ErrorCode.CLIENT_ID_IN_USE);

        assertEquals("1.0,1.1,1.2", error.header("version"));
    }

    @Test
    void shouldSendHeartbeatsAndDropASilentClient() throws Exception {
        RawClient listening = BROKER.connect("heart-beat:0,1");
        RawClient silent =
                BROKER.socket().post("CONNECT", TestBroker.LOGIN, "accept-version:1.1,1.2", "heart-beat:1,0");

        assertEquals("0,100", silent.expect("CONNECTED").header("heart-beat"));
        assertEquals("", listening.readLine());
        silent.expectError(ErrorCode.PEER_SILENT);
    }

    @Test
    void shouldDropALoginWithoutAnErrorWhenTheBrokerStops() throws Exception {
        EponaBroker stopping =
                EponaBroker.builder().inMemory().port(0).stompPort(0).start();
        try (stopping;
                RawClient loggingIn = new RawClient(stopping.stompPort()).write("CONNECT\n");
                RawClient connected = new RawClient(stopping.stompPort()).connect()) {
            stopping.close();

            assertEquals("", loggingIn.readToEnd());
            connected.expectError(ErrorCode.BROKER_CLOSING);
        }
    }

    @Test
    void shouldStopReadingWhileADestinationIsFullAndLoseNothing() throws Exception {
        String queue = "/queue/blocking." + BROKER.name();
        ByteBuffer send = StandardCharsets.UTF_8.encode(
                frame("SEND", "x".repeat(60_000), "destination:" + queue, "persistent:true"));
        int sent = 0;
        try (SocketChannel producer =
                        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), BROKER.port()));
                Selector selector = Selector.open()) {
            producer.write(StandardCharsets.UTF_8.encode(frame("CONNECT", "", TestBroker.LOGIN)));
            producer.configureBlocking(false).register(selector, SelectionKey.OP_WRITE);
            // A stall that is only a slow broker ends this loop early, and the test still passes.
            while (selector.select(_ -> {}, 200) > 0) {
                producer.write(send);
                if (!send.hasRemaining()) {
                    send.rewind();
                    assertTrue(++sent < 2_000, "the broker does not stop reading");
                }
            }

            RawClient consumer = BROKER.connect().subscribe(queue);
            for (int i = 0; i < sent; i++) {
                assertEquals(60_000, consumer.expect("MESSAGE").body().length);
            }
        }
    }

    @Test
    @Extended
    void shouldSurviveRandomFrames() throws Exception {
        long seed = Seeds.any();
        Random random = new Random(seed);
        String[] valid = {
            "SEND|destination:/queue/f",
            "SEND|destination:/topic/f|reply-to:/temp-queue/f",
            "SEND|destination:f|transaction:t",
            "SUBSCRIBE|id:%|destination:/queue/f|ack:client",
            "SUBSCRIBE|id:%|destination:/topic/f|durable:true",
            "SUBSCRIBE|id:%|destination:/temp-queue/f",
            "UNSUBSCRIBE|id:%",
            "ACK|id:a-1",
            "NACK|id:a-2|transaction:t",
            "COMMIT|transaction:t||\0BEGIN|transaction:t",
            "ABORT|transaction:t||\0BEGIN|transaction:t"
        };
        String[] names =
                "receipt priority expires delay selector durable id destination reply-to type x-queue-name content-type"
                        .split(" ");
        String[] values = {
            "", "1", "true", "-1", "9223372036854775807", ";", "/topic/#", "$temp.x", "é".repeat(600), "\\n"
        };
        for (int round = 0; round < 100; round++) {
            StringBuilder frames = new StringBuilder(frame("BEGIN", "", "transaction:t"));
            for (int i = 0; i < 20; i++) {
                String extra = random.nextInt(8) > 0
                        ? ""
                        : names[random.nextInt(names.length)] + ":" + values[random.nextInt(values.length)] + "|";
                String[] parts = valid[random.nextInt(valid.length)]
                        .replace("%", "" + random.nextInt(20))
                        .split("\\|", 2);
                frames.append(frame((parts[0] + "|" + extra + parts[1]).replace('|', '\n'), "body"));
            }
            try (RawClient client = BROKER.connect()) {
                String replies = client.write(frames + frame("DISCONNECT", "", "receipt:bye"))
                        .readToEnd();

                assertTrue(
                        replies.contains("ERROR\n") != replies.endsWith("receipt-id:bye\n\n\0"),
                        "seed=" + seed + " " + replies);
                assertFalse(replies.contains(ErrorCode.INTERNAL_ERROR.label()), "seed=" + seed);
            }
        }
    }
}
