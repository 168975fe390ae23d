package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.gateway.GatewayServer;
import io.epona.gateway.GatewaySocket;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.gateway.GatewayPlatform;
import io.epona.protocol.gateway.GatewaySettings;
import io.epona.protocol.gateway.IdleTimeouts;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.epona.stomp.transport.AllowedOrigins;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WebSocketTest {
    private static final String REQUEST = "GET /ws HTTP/1.1\r\nHost: broker.example:61613\r\nUpgrade: websocket\r\n"
            + "Connection: keep-alive, Upgrade\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n";

    @RegisterExtension
    static final TestBroker BROKER = new TestBroker();

    /** Describes each whole message that the JDK's client receives. */
    static final class Events implements WebSocket.Listener {
        private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
        private final StringBuilder parts = new StringBuilder();

        String next() throws InterruptedException {
            return Objects.requireNonNull(events.poll(RawClient.WAIT_MS, TimeUnit.MILLISECONDS), "nothing received");
        }

        private CompletionStage<?> add(WebSocket socket, String kind, CharSequence part, boolean isLast) {
            parts.append(part);
            if (isLast) {
                events.add(kind + " " + parts);
                parts.setLength(0);
            }
            socket.request(1);
            return null;
        }

        @Override
        public CompletionStage<?> onText(WebSocket socket, CharSequence part, boolean isLast) {
            return add(socket, "text", part, isLast);
        }

        @Override
        public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer part, boolean isLast) {
            return add(socket, "binary", StandardCharsets.ISO_8859_1.decode(part), isLast);
        }

        @Override
        public CompletionStage<?> onPong(WebSocket socket, ByteBuffer payload) {
            return add(socket, "pong", StandardCharsets.ISO_8859_1.decode(payload), true);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
            return add(socket, "close", "" + code, true);
        }
    }

    @Test
    void shouldExchangeFragmentedTextAndBinaryMessages() throws Exception {
        Events events = new Events();
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("v10.stomp", "v12.stomp")
                .buildAsync(URI.create("ws://127.0.0.1:" + BROKER.port() + "/any"), events)
                .join();
        String large = "é".repeat(100_000);
        String send = "SEND\ndestination:" + BROKER.queue() + "\n\n";

        socket.sendText("CONNECT\n" + TestBroker.LOGIN + "\naccept-", false).join();
        socket.sendPing(ByteBuffer.wrap(new byte[] {'p'})).join();
        socket.sendText("version:1.2\n\n\0SUBSCRIBE\nid:0\ndestination:" + BROKER.queue() + "\n\n\0", true)
                .join();
        socket.sendText(send + large, true).join();
        socket.sendBinary(StandardCharsets.ISO_8859_1.encode("\0" + send + "ÿ\0"), true)
                .join();

        assertEquals("v12.stomp", socket.getSubprotocol());
        assertEquals("pong p", events.next());
        assertTrue(events.next().startsWith("text CONNECTED\n"));
        assertTrue(events.next().matches("(?s)text MESSAGE\n.*\n\né{100000}\0"));
        assertTrue(events.next().matches("(?s)binary MESSAGE\n.*\n\nÿ\0"));
        socket.sendClose(WebSocket.NORMAL_CLOSURE, "").join();
        assertEquals("close 1000", events.next());
    }

    @ParameterizedTest
    @CsvSource({
        "Origin: https://broker.example,101",
        "Origin: https://other.example,403",
        "Origin: null,403",
        "Sec-WebSocket-Version: 8,426",
        "no colon,400"
    })
    void shouldCheckTheRequest(String header, String status) throws Exception {
        assertEquals(
                status,
                BROKER.socket().write(REQUEST + header + "\r\n\r\n").readLine().split(" ")[1]);
    }

    @Test
    void shouldFrameMessagesAtTheLimitsOfEachLengthField() throws Exception {
        Events events = new Events();
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + BROKER.port()), events)
                .join();
        socket.sendText("CONNECT\n" + TestBroker.LOGIN + "\naccept-version:1.2\n\n\0", true)
                .join();
        events.next();

        for (int length : new int[] {125, 126, 65_535, 65_536}) {
            // A colon doubles in the receipt, which can thus be longer than the headers of a client's frame.
            String id = ":".repeat(50) + "x".repeat(length - 100 - "RECEIPT\nreceipt-id:\n\n\0".length());
            socket.sendText("BEGIN\ntransaction:" + length + "\nreceipt:" + id + "\n\n\0", true)
                    .join();

            assertEquals("text RECEIPT\nreceipt-id:" + id.replace(":", "\\c") + "\n\n\0", events.next());
        }
        socket.abort();
    }

    @Test
    void shouldCheckEveryOriginOfARequest() throws Exception {
        String origins = "Origin: https://broker.example\r\nOrigin: https://other.example\r\n\r\n";

        assertTrue(BROKER.socket().write(REQUEST + origins).readLine().startsWith("HTTP/1.1 403"));
    }

    @Test
    void shouldAcceptARequestUpToItsLimit() throws Exception {
        String cookie = "Cookie: " + "x".repeat(32 * 1024 - REQUEST.length() - "Cookie: \r\n\r\n".length());

        assertTrue(
                BROKER.socket().write(REQUEST + cookie + "\r\n\r\n").readLine().startsWith("HTTP/1.1 101"));
        assertTrue(
                BROKER.socket().write(REQUEST + cookie + "x\r\n\r\n").readLine().startsWith("HTTP/1.1 431"));
    }

    @Test
    void shouldRejectOtherHttpRequests() throws Exception {
        assertTrue(BROKER.socket()
                .write("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
                .readToEnd()
                .startsWith("HTTP/1.1 400"));
        assertTrue(
                BROKER.socket().write(REQUEST + "x".repeat(40_000)).readToEnd().startsWith("HTTP/1.1 431"));
        BROKER.socket().write("POST / HTTP/1.1\r\n\r\nCONNECT\n\n\0").expectError(ErrorCode.MALFORMED_FRAME);
    }

    @Test
    void shouldReportAnUnmaskedFrameAndClose() throws Exception {
        String replies = BROKER.socket()
                .write(REQUEST + "\r\n")
                .write(new byte[] {(byte) 0x81, 1, '\n'})
                .readToEnd();

        assertTrue(replies.contains("sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=\r\n"), replies);
        assertTrue(replies.contains("ERROR\nmessage:EPONA-1001"), replies);
        assertTrue(replies.endsWith("\u0088\u0002\u0003ê"), replies);
    }

    @ParameterizedTest
    @CsvSource({"false,CONNECT,ERROR", "true,Cookie: a,HTTP/1.1 408", "true,'',ERROR"})
    void shouldEndAStalledHandshake(boolean isHttp, String lastLine, String expected) throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        GatewaySettings settings =
                new GatewaySettings(address, null, false, 10, 1 << 20, 1 << 10, List.of(), IdleTimeouts.DEFAULT);
        // A handshake that never ends needs only the platform.
        GatewayHost host = (GatewayHost) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GatewayHost.class}, (_, _, _) -> GatewayPlatform.SYSTEM);
        try (GatewayServer server = GatewayServer.start("stomp", host, settings, WebSocketTest::withShortDeadline);
                RawClient client = new RawClient(server.port())) {
            String replies =
                    client.write((isHttp ? REQUEST : "") + lastLine + "\r\n").readToEnd();

            assertTrue(replies.contains(expected) && replies.contains(ErrorCode.HANDSHAKE_TIMEOUT.label()), replies);
        }
    }

    /** Saves waiting ten seconds: the deadline passes right after the client's first bytes. */
    private static StompConnection withShortDeadline(GatewaySocket socket) {
        StompConnection connection =
                new StompConnection(socket, new AllowedOrigins(List.of(), "localhost", () -> false));
        socket.channel().pipeline().addLast(connection, new ChannelInboundHandlerAdapter() {
            @Override
            public void channelReadComplete(ChannelHandlerContext context) {
                socket.setHandshakeDeadline(1);
            }
        });
        return connection;
    }
}
