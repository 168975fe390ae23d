package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.system.jms.JmsTest;
import io.epona.system.proxy.SlowLink;
import io.epona.testing.Full;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large message or a slow link delays only those who depend on it. */
@Full
class SlowLinkTest extends JmsTest {
    private static final int MIB = 1024 * 1024;

    /** More than the kernel buffers, and than the budget of unsent frames. */
    private static final int HUGE = 10 * MIB;

    /** Too slow for a huge message to arrive within a test. */
    private static final int CRAWL = 100_000;

    private final List<AutoCloseable> opened = new ArrayList<>();
    private SlowLink link;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).budgets(new Budgets(256 * MIB, 64 * MIB, 1024));
    }

    @AfterEach
    void close() throws Exception {
        link.setBytesPerSecond(SlowLink.UNLIMITED);
        for (AutoCloseable each : opened) {
            each.close();
        }
        link.close();
    }

    private void openLink(long bytesPerSecond) throws Exception {
        link = new SlowLink(URI.create(uri()).getPort(), bytesPerSecond);
    }

    private String farUri(String options) {
        return "epona://127.0.0.1:" + link.port() + (options.isEmpty() ? "" : "?" + options);
    }

    private JMSContext far(String options) {
        return keep(new EponaConnectionFactory(farUri(options)).createContext());
    }

    private JMSContext near() {
        return keep(new EponaConnectionFactory(uri()).createContext());
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.add(0, resource);
        return resource;
    }

    private static byte[] body(int length) {
        byte[] body = new byte[length];
        new Random(length).nextBytes(body);
        return body;
    }

    private static void send(JMSContext context, String queue, int length) {
        context.createProducer().send(context.createQueue(queue), body(length));
    }

    private static JMSConsumer consumer(JMSContext context, String queue) {
        return context.createConsumer(context.createQueue(queue));
    }

    private static void expect(JMSConsumer consumer, int length) {
        assertArrayEquals(body(length), consumer.receiveBody(byte[].class, 3 * TIMEOUT_MS));
    }

    private static void exchange(JMSContext context, int length) {
        try (JMSConsumer consumer = consumer(context, "bystander")) {
            send(context, "bystander", length);
            expect(consumer, length);
        }
    }

    private void awaitCarried(long bytes) {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (link.carriedBytes() < bytes) {
            assertTrue(System.nanoTime() < endNs, "transfer has begun");
            LockSupport.parkNanos(1_000_000);
        }
    }

    private void assertStillUnderWayAndSpeedUp() {
        assertTrue(link.carriedBytes() < HUGE, "carriedBytes=" + link.carriedBytes());
        link.setBytesPerSecond(SlowLink.UNLIMITED);
    }

    @Test
    void shouldDeliverAMessageThatTakesLongerThanThreeHeartbeats() throws Exception {
        int length = HUGE / 4;
        openLink(length / 2);
        send(near(), "large", length);

        expect(consumer(far("heartbeatMs=300"), "large"), length);

        assertEquals(1, link.socketCount());
    }

    @Test
    void shouldSendAMessageThatTakesLongerThanTheTimeouts() throws Exception {
        openLink(MIB);

        send(far("heartbeatMs=400&requestTimeoutMs=1200"), "large", 2 * MIB);

        expect(consumer(near(), "large"), 2 * MIB);
        assertEquals(1, link.socketCount());
    }

    @Test
    void shouldFinishANonPersistentSendWhenTheConnectionIsClosed() throws Exception {
        openLink(MIB);
        try (JMSContext context = far("")) {
            context.createProducer()
                    .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                    .send(context.createQueue("large"), body(3 * MIB / 2));
        }

        expect(consumer(near(), "large"), 3 * MIB / 2);
    }

    @Test
    void shouldFinishANonPersistentSendWhoseFirstFragmentIsLate() throws Exception {
        openLink(SlowLink.UNLIMITED);
        JMSContext context = far("connectTimeoutMs=60000");
        JMSProducer producer = context.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        producer.send(context.createQueue("small"), "opens the session");
        link.setBytesPerSecond(100);
        long carriedBytes = link.carriedBytes();
        producer.send(context.createQueue("large"), body(MIB));

        CompletableFuture<Void> closed = CompletableFuture.runAsync(context::close);
        awaitCarried(carriedBytes + 300);
        link.setBytesPerSecond(SlowLink.UNLIMITED);
        closed.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);

        expect(consumer(near(), "large"), MIB);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeOtherSessionsAndConnectionsOfTheSocket(boolean isUpload) throws Exception {
        openLink(CRAWL);
        JMSContext large = far("");
        JMSContext otherSession = keep(large.createContext(JMSContext.AUTO_ACKNOWLEDGE));
        JMSContext sender = isUpload ? large : near();
        JMSConsumer receiver = consumer(isUpload ? near() : large, "large");
        CompletableFuture<Void> sent = CompletableFuture.runAsync(() -> send(sender, "large", HUGE));
        awaitCarried(16 * 1024);

        exchange(otherSession, 10);
        otherSession.createTemporaryQueue().delete();
        exchange(far(""), 10);

        assertStillUnderWayAndSpeedUp();
        expect(receiver, HUGE);
        sent.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        assertEquals(1, link.socketCount());
    }

    @Test
    void shouldServeOthersBesideSlowSubscribersOfALargeMessage() throws Exception {
        openLink(CRAWL);
        List<JMSConsumer> subscribers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            JMSContext context = far("connectionsPerSocket=1");
            subscribers.add(context.createConsumer(context.createTopic("news")));
        }
        JMSContext near = near();
        JMSConsumer fast = near.createConsumer(near.createTopic("news"));
        near.createProducer().send(near.createTopic("news"), body(HUGE));

        expect(fast, HUGE);
        exchange(near, 10);
        exchange(near, MIB);

        assertStillUnderWayAndSpeedUp();
        subscribers.forEach(subscriber -> expect(subscriber, HUGE));
        assertEquals(subscribers.size(), link.socketCount());
    }

    @Test
    void shouldServeOthersBesideSlowSendersOfLargeMessages() throws Exception {
        openLink(CRAWL);
        for (int i = 0; i < 2; i++) {
            JMSContext context = far("connectionsPerSocket=1");
            context.createProducer()
                    .setDeliveryMode(DeliveryMode.NON_PERSISTENT)
                    .send(context.createQueue("large"), body(HUGE));
        }
        awaitCarried(160 * 1024);

        exchange(near(), MIB);

        assertStillUnderWayAndSpeedUp();
        JMSConsumer consumer = consumer(near(), "large");
        expect(consumer, HUGE);
        expect(consumer, HUGE);
        assertEquals(2, link.socketCount());
    }

    @Test
    void shouldDeliverAndBrowseALargeMessageOnceThereIsMemory() throws Exception {
        openLink(CRAWL);
        JMSContext near = near();
        for (String queue : List.of("slow", "plain", "selected", "browsed")) {
            send(near, queue, HUGE);
        }
        JMSConsumer slow = consumer(far(""), "slow");
        awaitCarried(16 * 1024);
        JMSContext browsing = near();
        CompletableFuture<List<?>> browsed = CompletableFuture.supplyAsync(() -> browse(browsing));
        JMSConsumer plain = consumer(near, "plain");
        JMSConsumer selective = near.createConsumer(near.createQueue("selected"), "JMSPriority = 4");
        exchange(near, 10);

        assertStillUnderWayAndSpeedUp();

        List.of(slow, plain, selective).forEach(consumer -> expect(consumer, HUGE));
        List<?> messages = browsed.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        assertEquals(1, messages.size());
        assertArrayEquals(body(HUGE), ((Message) messages.getFirst()).getBody(byte[].class));
    }

    private static List<?> browse(JMSContext context) {
        try {
            Enumeration<?> messages =
                    context.createBrowser(context.createQueue("browsed")).getEnumeration();
            return Collections.list(messages);
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotLetAnXaCommitOvertakeTheEndOfALargeSend(boolean isSameConnection) throws Exception {
        openLink(4 * MIB);
        XAConnection connection = xaConnection();
        XASession sender = connection.createXASession();
        XAResource committer = (isSameConnection ? connection : xaConnection())
                .createXASession()
                .getXAResource();
        Xid xid = new TestXid(1, new byte[] {1}, new byte[] {2});
        BytesMessage message = sender.createBytesMessage();
        message.writeBytes(body(MIB / 2));
        sender.getXAResource().start(xid, XAResource.TMNOFLAGS);
        sender.createProducer(sender.createQueue("large")).send(message);
        sender.getXAResource().end(xid, XAResource.TMSUCCESS);

        committer.commit(xid, true);

        expect(consumer(near(), "large"), MIB / 2);
    }

    private XAConnection xaConnection() throws Exception {
        return keep(new EponaXAConnectionFactory(farUri("earlyBranchEnds=1")).createXAConnection());
    }

    private record TestXid(int getFormatId, byte[] getGlobalTransactionId, byte[] getBranchQualifier) implements Xid {}
}
