package io.epona.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.ExpectsBackgroundFailure;
import io.epona.testing.Full;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Large responses, slow clients and failing handlers. */
@Full
class ResponseStreamingTest {
    private static final int MIB = 1 << 20;
    private static final int STREAM_LIMIT = 8;
    private static final int CLIENTS = 40;

    private final List<Socket> sockets = new ArrayList<>();
    private final CountDownLatch endlessStopped = new CountDownLatch(1);
    private final HttpRoute[] routes = {
        new HttpRoute("GET", "/digits", request -> {
            int size = request.number("size", 0, 2 * MIB);
            boolean isFailing = !request.all("fail").isEmpty();
            return text(out -> {
                for (int i = 0; i < size; i++) {
                    out.write('0' + i % 10);
                }
                if (isFailing) {
                    throw new StackOverflowError("planted");
                }
            });
        }),
        new HttpRoute("GET", "/endless", _ -> text(this::writeEndlessly)),
        new HttpRoute("GET", "/error", _ -> {
            throw new NoClassDefFoundError("planted");
        }),
        new HttpRoute("GET", "/unprintable", _ -> {
            throw new UnprintableException();
        })
    };

    /** Makes the error response fail, too. */
    private static final class UnprintableException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        @Override
        public String getMessage() {
            throw new IllegalStateException("planted");
        }
    }

    private static HttpHandlerResponse text(HttpHandlerResponse.Body body) {
        return new HttpHandlerResponse(200, "text/plain", body, Map.of());
    }

    private static String digits(int size) {
        return "0123456789".repeat(size / 10 + 1).substring(0, size);
    }

    private void writeEndlessly(OutputStream out) throws IOException {
        try {
            while (true) {
                out.write(new byte[4096]);
            }
        } finally {
            endlessStopped.countDown();
        }
    }

    private Socket open(HttpBrokerFixture rig, String request) throws IOException {
        Socket socket = HttpBrokerFixture.send(rig.url(), request);
        sockets.add(socket);
        return socket;
    }

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void shouldSendContentLengthUpToTheBufferLimitAndChunksBeyond() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, routes)) {
            for (int size : List.of(0, MIB - 1, MIB, MIB + 1, 2 * MIB)) {
                HttpResponse<String> get = rig.get("/digits?size=" + size);
                HttpResponse<String> head = rig.ask("HEAD", "/digits?size=" + size, null);

                Optional<String> length = size <= MIB ? Optional.of(Integer.toString(size)) : Optional.empty();
                assertTrue(digits(size).equals(get.body()), "size=" + size);
                assertEquals(length, get.headers().firstValue("Content-Length"));
                assertEquals(length, head.headers().firstValue("Content-Length"));
                assertEquals(200, head.statusCode());
            }
        }
    }

    @Test
    void shouldServePipelinedRequestsBehindAStreamedResponse() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, routes)) {
            String all = rig.raw("HEAD /endless HTTP/1.1\r\n\r\nGET /digits?size=1100000 HTTP/1.1\r\n\r\n"
                    + "GET /health/live HTTP/1.1\r\n\r\n");

            String[] responses = all.split("HTTP/1.1 200 OK\r\n");
            assertEquals(4, responses.length);
            assertEquals(responses[1].length() - 4, responses[1].indexOf("\r\n\r\n"), "HEAD has no body");
            assertTrue(responses[2].endsWith("\r\n0\r\n\r\n"));
            assertTrue(responses[3].endsWith("{\"status\":\"live\"}\n"));
        }
    }

    @Test
    void shouldEndALargeHttp10ResponseByClosingTheSocket() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, routes)) {
            String response = rig.raw("GET /digits?size=1100000 HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");

            assertTrue(response.contains("connection: close\r\n"));
            assertTrue(response.endsWith("\r\n\r\n" + digits(1_100_000)));
        }
    }

    @Test
    @ExpectsBackgroundFailure("planted")
    void shouldRespondWith500IfAHandlerThrowsAnErrorBeforeTheResponseIsCommitted() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, routes)) {
            for (String path : List.of("/error", "/digits?fail&size=" + MIB)) {
                HttpResponse<String> response = rig.get(path);

                assertEquals(500, response.statusCode());
                assertEquals("{\"error\":\"planted\"}\n", response.body());
            }
        }
    }

    @Test
    @ExpectsBackgroundFailure("planted")
    void shouldCloseTheSocketIfTheErrorResponseFails() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, routes)) {
            assertEquals(
                    -1,
                    open(rig, "GET /unprintable HTTP/1.1\r\n\r\n")
                            .getInputStream()
                            .read());
        }
    }

    @Test
    @ExpectsBackgroundFailure("planted")
    void shouldMakeAFailureAfterTheCommitVisibleToTheClient() throws Exception {
        String path = "/digits?fail&size=1100000";
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, routes)) {
            for (int i = 0; i <= STREAM_LIMIT; i++) {
                String truncated = rig.raw("GET " + path + " HTTP/1.1\r\n\r\n");
                assertTrue(truncated.startsWith("HTTP/1.1 200 "), "each failure releases its permit");
                assertFalse(truncated.endsWith("\r\n0\r\n\r\n"));
            }
            assertThrows(IOException.class, () -> rig.get(path));
            assertThrows(SocketException.class, () -> rig.raw("GET " + path + " HTTP/1.0\r\n\r\n"));
        }
    }

    @Test
    void shouldServeOthersWhileSomeAreSlow() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, routes).start()) {
            List<Integer> buffered = new ArrayList<>();
            List<Integer> streamed = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                open(rig, "GET /health/live HTTP/1.1\r\nHost: local");
                streamed.add(HttpBrokerFixture.status(open(rig, "GET /endless HTTP/1.1\r\n\r\n")));
            }
            for (int i = 0; i < 10; i++) {
                buffered.add(HttpBrokerFixture.status(open(rig, "GET /digits?size=" + MIB + " HTTP/1.1\r\n\r\n")));
            }

            assertEquals(STREAM_LIMIT, Collections.frequency(streamed, 200));
            assertEquals(CLIENTS - STREAM_LIMIT, Collections.frequency(streamed, 503));
            assertEquals(List.of(200, 200, 200, 200, 200, 200, 200, 200, 503, 503), buffered);
            assertTrue(rig.get("/endless").body().contains("too many large responses"));
            for (String path : List.of("/health/live", "/health/ready", "/metrics", "/api/overview", "/api/syncs")) {
                assertEquals(200, rig.get(path).statusCode(), path);
            }
        }
    }

    @Test
    void shouldStopTheHandlerWhenItsClientDisconnects() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, TimeUnit.HOURS.toMillis(1), routes)) {
            try (Socket socket = open(rig, "GET /endless HTTP/1.1\r\n\r\n")) {
                assertEquals(200, HttpBrokerFixture.status(socket));
            }

            assertTrue(endlessStopped.await(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void shouldDisconnectClientsThatStopSendingOrReading() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, 1000, routes)) {
            Socket reader = open(rig, "GET /endless HTTP/1.1\r\n\r\n");
            Socket sender = open(rig, "GET /health/live HTTP/1.1\r\nHost: local");

            assertTrue(endlessStopped.await(30, TimeUnit.SECONDS));
            assertTrue(reader.getInputStream().readNBytes(2 * MIB).length < 2 * MIB);
            assertEquals(-1, sender.getInputStream().read());
        }
    }
}
