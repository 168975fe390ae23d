package io.epona.stomp;

import static io.epona.stomp.RawClient.frame;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.Limits;
import io.epona.protocol.ErrorCode;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Clients that need many times the gateway's 4 MiB of buffers. */
@Extended
class BackpressureTest {
    private static final int MESSAGE_SIZE = 2 << 20;
    private static final String LARGE = "x".repeat(MESSAGE_SIZE - 4_096);

    @RegisterExtension
    static final TestBroker BROKER =
            new TestBroker(broker -> broker.limits(Limits.defaults().withMessageSize(MESSAGE_SIZE))
                    .budgets(new Budgets(128 << 20, 32 << 20, 1_000)));

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<RawClient> stalled = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        threads.shutdownNow();
        for (RawClient client : stalled) {
            client.close();
        }
    }

    private RawClient connectWithSmallBuffer() throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(64 * 1024);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), BROKER.port()));
        RawClient client = new RawClient(socket);
        stalled.add(client);
        return client.connect(TestBroker.LOGIN);
    }

    private static void fill(String destination, int count, String body) throws IOException {
        BROKER.connect()
                .write(frame("SEND", body, "destination:" + destination).repeat(count - 1))
                .send(destination, body);
    }

    private static Object sendOverWebSocket(HttpClient http) throws Exception {
        WebSocketTest.Events events = new WebSocketTest.Events();
        WebSocket socket = http.newWebSocketBuilder()
                .buildAsync(URI.create("ws://127.0.0.1:" + BROKER.port()), events)
                .get();
        try {
            socket.sendText(frame("CONNECT", "", TestBroker.LOGIN), true).get();
            assertTrue(events.next().contains("CONNECTED"));
            socket.sendText(frame("SEND", LARGE, "destination:" + BROKER.queue(), "receipt:1"), true)
                    .get();
            assertTrue(events.next().contains("RECEIPT"));
            return socket;
        } finally {
            socket.abort();
        }
    }

    @Test
    void shouldTakeLargeMessagesFromManySendersAtOnce() throws Exception {
        HttpClient http = HttpClient.newHttpClient();
        List<Callable<Object>> senders = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            RawClient plain = BROKER.connect();
            RawClient transacted = BROKER.connect().call("BEGIN", "transaction:t");
            senders.add(() -> plain.send(BROKER.queue(), LARGE));
            senders.add(() ->
                    transacted.send(BROKER.queue(), LARGE, "transaction:t").call("COMMIT", "transaction:t"));
            senders.add(() -> sendOverWebSocket(http));
        }

        for (Future<Object> sender : threads.invokeAll(senders)) {
            sender.get();
        }

        try (JMSConsumer consumer = BROKER.jms().createConsumer(BROKER.jms().createQueue(BROKER.name()))) {
            for (int i = 0; i < senders.size(); i++) {
                assertNotNull(consumer.receive(RawClient.WAIT_MS));
            }
        }
    }

    @Test
    void shouldPauseWorkersThatHaveTooManyUnacknowledgedMessages() throws Exception {
        int count = 30_000;
        fill(BROKER.queue(), count, "job");
        List<RawClient> workers = new ArrayList<>();
        List<RawClient.Reply> jobs = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            workers.add(BROKER.connect().subscribe(BROKER.queue(), "ack:client-individual"));
            jobs.add(workers.get(i).message("job"));
        }

        // Each has a job, and is still connected. The last has only one at a time, until the others have left.
        RawClient last = workers.removeLast();
        RawClient.Reply job = jobs.get(workers.size());
        job = last.post("ACK", "id:" + job.header("ack")).message("job");
        for (RawClient worker : workers) {
            worker.post("DISCONNECT", "receipt:bye");
            assertTrue(worker.readToEnd().contains("receipt-id:bye"));
        }

        Set<String> ids = new HashSet<>(Set.of(job.header("message-id")));
        for (int i = 1; i < 1_000; i++) {
            assertTrue(ids.add(last.message("job").header("message-id")));
        }
    }

    @Test
    void shouldDeliverFromAQueueBesideStalledSubscribers() throws Exception {
        for (int i = 0; i < 10; i++) {
            connectWithSmallBuffer().subscribe(BROKER.topic());
        }
        fill(BROKER.topic(), 500, "x".repeat(10_000));
        BROKER.fill(LARGE, "short");

        RawClient consumer = BROKER.connect().subscribe(BROKER.queue());

        assertEquals(LARGE.length(), consumer.expect("MESSAGE").body().length);
        consumer.message("short");
    }

    @Test
    void shouldRespondToEveryFrameOfAClientThatReadsItsReceiptsLate() throws Exception {
        RawClient client = connectWithSmallBuffer();
        String receipt = "r".repeat(20_000);
        String frames = frame("BEGIN", "", "transaction:t", "receipt:" + receipt) + frame("ABORT", "", "transaction:t");
        Future<RawClient> writer = threads.submit(() -> client.write(frames.repeat(400)));
        BROKER.connect().send(BROKER.queue(), LARGE);

        for (int i = 0; i < 400; i++) {
            assertEquals(receipt, client.expect("RECEIPT").header("receipt-id"));
        }
        writer.get();
    }

    /** Takes the ten seconds after which a sender counts as stalled. */
    @Test
    void shouldCloseASenderThatStopsInItsMessageForOneThatWaits() throws Exception {
        RawClient stopped = BROKER.connect().write("SEND\ndestination:" + BROKER.queue() + "\n\n" + LARGE);
        Future<RawClient.Reply> error = threads.submit(() -> stopped.expectError(ErrorCode.RESOURCES_EXHAUSTED));
        RawClient healthy = BROKER.connect();

        // The first may overtake the stalled message.
        for (int i = 0; i < 5; i++) {
            healthy.send(BROKER.topic(), LARGE);
        }

        assertTrue(error.get().text().contains("does not complete its message"));
    }
}
