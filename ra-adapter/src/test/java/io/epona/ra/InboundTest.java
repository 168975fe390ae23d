package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.XAJMSContext;
import jakarta.resource.spi.ActivationSpec;
import jakarta.resource.spi.TransactionSupport.TransactionSupportLevel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jboss.tm.XAResourceWrapper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Message-driven beans in a fake container. */
@Extended
class InboundTest {
    private static final int TIMEOUT_MS = 20_000;
    private static final int MANY = 100;

    @TempDir
    private Path directory;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final EponaActivationSpec spec = new EponaActivationSpec();
    private LocalBroker broker;
    private FakeApplicationServer server;
    private ServerConnectionFactory factory;

    @BeforeEach
    void start() throws Exception {
        broker = LocalBroker.inMemory(Ports.next());
        server = FakeApplicationServer.start(broker.uri());
        factory = server.pool();
        spec.setDestination("in");
        spec.setMaxSessions(1);
    }

    @AfterEach
    void stop() {
        server.close();
        broker.close();
    }

    private void send(String destination, String... texts) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            for (String text : texts) {
                context.createProducer().send(context.createQueue(destination), text);
            }
        }
    }

    private void publish(String topic, String text) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createProducer().send(context.createTopic(topic), text);
        }
    }

    private String receive(String queue, int timeoutMs) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            return context.createConsumer(context.createQueue(queue)).receiveBody(String.class, timeoutMs);
        }
    }

    private String nextReceived() throws InterruptedException {
        return received.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private void reply(Message message) throws JMSException {
        try (JMSContext context = factory.createContext()) {
            context.createProducer().send(context.createQueue("out"), message.getBody(String.class));
        }
        if (!message.getJMSRedelivered()) {
            received.add("failed");
            throw new IllegalStateException("wanted by the test");
        }
        received.add("done " + message.getIntProperty("JMSXDeliveryCount"));
    }

    private void note(Message message) throws JMSException {
        received.add(message.getBody(String.class));
    }

    private FakeEndpointFactory deploy(FakeEndpointFactory bean) throws Exception {
        spec.setResourceAdapter(server.adapter());
        server.adapter().endpointActivation(bean, spec);
        return bean;
    }

    @Test
    void shouldReplyOnceAlthoughTheBeanExceedsTheAcknowledgementTimeout() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            admin.setQueueProperties("in", true, Map.of("ackTimeoutMs", "200"));
            deploy(new FakeEndpointFactory(server.transactions(), MANY, message -> {
                try (JMSContext context = factory.createContext()) {
                    context.createProducer()
                            .send(context.createQueue("out"), "redelivered=" + message.getJMSRedelivered());
                }
                if (!message.getJMSRedelivered()) {
                    awaitRequeue(admin);
                    admin.setQueueProperties("in", false, Map.of("ackTimeoutMs", "0"));
                }
            }));

            send("in", "order");

            assertEquals("redelivered=true", receive("out", TIMEOUT_MS));
            assertNull(receive("out", 1));
            assertEquals(0, admin.queue("in").messages());
        }
    }

    private static void awaitRequeue(EponaAdmin admin) throws JMSException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (admin.queue("in").inFlight() > 0) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "message is still in flight");
        }
    }

    @Test
    void shouldReplyOnceAlthoughTheBeanFailsAfterSending() throws Exception {
        deploy(new FakeEndpointFactory(server.transactions(), MANY, this::reply));

        send("in", "order");

        assertEquals("failed", nextReceived());
        assertEquals("done 2", nextReceived());
        assertEquals("order", receive("out", TIMEOUT_MS));
        assertNull(receive("out", 1));
        assertNull(receive("in", 1));
    }

    @Test
    void shouldReplyInTheXaBranchOfTheDelivery() throws Exception {
        deploy(new FakeEndpointFactory(server.transactions(), MANY, message -> {
            try (JMSContext context = factory.createContext()) {
                context.createProducer().send(context.createQueue("out"), message.getBody(String.class));
            }
            received.add("branches=" + server.branches());
        }));

        send("in", "order");

        assertEquals("branches=1", nextReceived());
        assertEquals("order", receive("out", TIMEOUT_MS));
    }

    @Test
    void shouldCommitADeliveryWhoseRequesterHasGone() throws Exception {
        try (JMSContext requester = new EponaConnectionFactory(broker.uri()).createContext()) {
            TemporaryQueue replyTo = requester.createTemporaryQueue();
            requester.createProducer().setJMSReplyTo(replyTo).send(requester.createQueue("in"), "order");
            replyTo.delete();
        }

        deploy(new FakeEndpointFactory(server.transactions(), MANY, message -> {
            try (JMSContext context = factory.createContext()) {
                context.createProducer().send(message.getJMSReplyTo(), "done");
                context.createProducer().send(context.createQueue("out"), message.getBody(String.class));
            }
        }));

        assertEquals("order", receive("out", TIMEOUT_MS));
    }

    @Test
    void shouldCauseNoTransactionManagerWarnings() throws Exception {
        try (LoggedWarnings complaints = new LoggedWarnings("com.arjuna")) {
            deploy(new FakeEndpointFactory(server.transactions(), MANY, this::reply));

            send("in", "order");

            assertEquals("failed", nextReceived());
            assertEquals("done 2", nextReceived());
            assertEquals("order", receive("out", TIMEOUT_MS));
            assertEquals(List.of(), complaints.texts());
        }
    }

    @Test
    void shouldHaveTheConnectionFactorysNameInTheTransactionLog() throws Exception {
        FakeEndpointFactory bean = deploy(new FakeEndpointFactory(server.transactions(), MANY, this::note));
        send("in", "order");
        assertEquals("order", nextReceived());

        XAResourceWrapper resource = assertInstanceOf(XAResourceWrapper.class, bean.resource());

        assertEquals("java:/jms/cf", resource.getJndiName());
    }

    @Test
    @Extended
    void shouldRedeliverWhenTheServerRejectsTheCallWithoutARollback() throws Exception {
        FakeEndpointFactory bean = new FakeEndpointFactory(server.transactions(), MANY, this::note);
        bean.rejectNextDelivery();
        deploy(bean);

        send("in", "order");

        assertEquals("order", nextReceived());
    }

    @Test
    void shouldRedeliverAfterAFailureWithoutATransaction() throws Exception {
        deploy(new FakeEndpointFactory(null, MANY, this::reply));

        send("in", "order");

        assertEquals("failed", nextReceived());
        assertEquals("done 2", nextReceived());
        assertEquals("order", receive("out", TIMEOUT_MS));
        assertEquals("order", receive("out", TIMEOUT_MS));
    }

    @Test
    void shouldConsumeHistoryFromAStartPosition() throws Exception {
        stop();
        broker = LocalBroker.onDisk(directory, 0);
        server = FakeApplicationServer.start(broker.uri());
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            admin.setTopicProperties("news", true, Map.of("retentionMs", "3600000"));
        }
        publish("news", "old");
        spec.setDestination("news?from=-2h");
        spec.setDestinationType("jakarta.jms.Topic");
        deploy(new FakeEndpointFactory(server.transactions(), MANY, this::note));

        assertEquals("old", nextReceived());
        publish("news", "new");
        assertEquals("new", nextReceived());
    }

    @Test
    void shouldNameThreadAndConnectionAfterTheBean() throws Exception {
        deploy(new FakeEndpointFactory(
                server.transactions(),
                MANY,
                message -> received.add(Thread.currentThread().getName())));

        send("in", "order");

        assertEquals("test", nextReceived());
        List<Object> names = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            admin.forEachRow("connections", "", row -> names.add(row.get("name")));
        }
        assertTrue(names.contains("test"), names::toString);
    }

    @Test
    void shouldDeadLetterAfterTheBeansMaxDeliveries() throws Exception {
        spec.setMaxDeliveries(2);
        spec.setDeadLetterQueue("failed");
        deploy(new FakeEndpointFactory(server.transactions(), MANY, message -> {
            throw new IllegalStateException("wanted by the test");
        }));

        send("in", "order");

        assertEquals("order", receive("failed", TIMEOUT_MS));
    }

    @Test
    void shouldFetchAheadButLeaveNothingBehindAHungInstance() throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        send("in", "hangs", "1", "2");
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            deploy(new FakeEndpointFactory(server.transactions(), MANY, message -> released.join()));
            long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
            while (admin.queue("in").inFlight() < 3) {
                assertTrue(System.nanoTime() - deadlineNs < 0, "the next messages are not fetched");
            }

            deploy(new FakeEndpointFactory(server.transactions(), MANY, this::note));

            assertEquals(Set.of("1", "2"), Set.of(nextReceived(), nextReceived()));
        } finally {
            released.complete(null);
        }
    }

    @Test
    void shouldDeliverConcurrentlyToAllInstances() throws Exception {
        CountDownLatch together = new CountDownLatch(3);
        spec.setMaxSessions(10);
        FakeEndpointFactory bean = deploy(new FakeEndpointFactory(server.transactions(), 3, message -> {
            together.countDown();
            try {
                assertTrue(together.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            note(message);
        }));

        send("in", "1", "2", "3");

        List<String> texts = new ArrayList<>(List.of(nextReceived(), nextReceived(), nextReceived()));
        texts.sort(null);
        assertEquals(List.of("1", "2", "3"), texts);
        assertEquals(3, bean.instances());
    }

    @Test
    void shouldKeepTheOrderOfEachMessageGroupInParallelSessions() throws Exception {
        spec.setMaxSessions(5);
        deploy(new FakeEndpointFactory(server.transactions(), MANY, message -> {
            int number = message.getIntProperty("number");
            if (number % 7 == 3 && !message.getJMSRedelivered()) {
                throw new IllegalStateException("wanted by the test");
            }
            received.add(message.getStringProperty("JMSXGroupID") + " " + number);
        }));

        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            for (int i = 0; i < 3 * MANY; i++) {
                context.createProducer()
                        .setProperty("JMSXGroupID", "account-" + i % 10)
                        .setProperty("number", i / 10)
                        .send(context.createQueue("in"), "movement");
            }
        }

        Map<String, Integer> next = new HashMap<>();
        for (int i = 0; i < 3 * MANY; i++) {
            String[] seen = nextReceived().split(" ");
            assertEquals(next.merge(seen[0], 1, Integer::sum) - 1, Integer.parseInt(seen[1]), seen[0]);
        }
    }

    @Test
    void shouldConnectToALateBrokerAndAfterItsRestart() throws Exception {
        String uri = broker.uri();
        int port = Integer.parseInt(uri.substring(uri.lastIndexOf(':') + 1));
        broker.close();
        spec.setUrl(uri + "?resumeTimeoutMs=1");
        deploy(new FakeEndpointFactory(server.transactions(), MANY, this::note));

        for (String text : new String[] {"1", "2"}) {
            broker = LocalBroker.inMemory(port);
            send("in", text);
            assertEquals(text, nextReceived());
            broker.close();
        }
    }

    @Test
    void shouldStopConsumingAndReleaseInstancesOnDeactivation() throws Exception {
        FakeEndpointFactory bean = deploy(new FakeEndpointFactory(server.transactions(), MANY, this::note));
        send("in", "1");
        assertEquals("1", nextReceived());

        server.adapter().endpointDeactivation(bean, spec);

        assertEquals(0, bean.instances());
        send("in", "2");
        assertEquals("2", receive("in", TIMEOUT_MS));
        assertTrue(received.isEmpty());
    }

    @Test
    void shouldKeepADurableSubscriptionAcrossRedeployment() throws Exception {
        spec.setDestination("news");
        spec.setDestinationType("jakarta.jms.Topic");
        spec.setSubscriptionDurability("Durable");
        spec.setSubscriptionName("desk");
        spec.setClientId("paper");
        FakeEndpointFactory bean = deploy(new FakeEndpointFactory(server.transactions(), MANY, this::note));
        awaitSubscription("news");
        server.adapter().endpointDeactivation(bean, spec);
        publish("news", "1");

        deploy(new FakeEndpointFactory(server.transactions(), MANY, this::note));

        assertEquals("1", nextReceived());
    }

    private void awaitSubscription(String topic) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        do {
            publish(topic, "0");
            assertTrue(System.nanoTime() < deadlineNs, "no subscription came");
        } while (received.poll(10, TimeUnit.MILLISECONDS) == null);
        // Drain the other probe messages.
        while (received.poll(100, TimeUnit.MILLISECONDS) != null) {
            assertFalse(System.nanoTime() > deadlineNs);
        }
    }

    @Test
    void shouldGiveEachMessageOfASharedSubscriptionToOneSession() throws Exception {
        spec.setDestination("news");
        spec.setDestinationType("jakarta.jms.Topic");
        spec.setSharedSubscription(true);
        spec.setSubscriptionName("desk");
        spec.setMaxSessions(3);
        deploy(new FakeEndpointFactory(server.transactions(), MANY, this::note));
        awaitSubscription("news");

        publish("news", "1");
        publish("news", "2");

        List<String> texts = new ArrayList<>(List.of(nextReceived(), nextReceived()));
        texts.sort(null);
        assertEquals(List.of("1", "2"), texts);
        assertNull(received.poll(100, TimeUnit.MILLISECONDS));
    }

    @Test
    void shouldExposeInDoubtBranchesForRecovery() throws Exception {
        AtomicReference<Xid> known = new AtomicReference<>();
        try (XAJMSContext context = new EponaXAConnectionFactory(broker.uri()).createXAContext()) {
            XAResource resource = context.getXAResource();
            Xid xid = new TestXid();
            resource.start(xid, XAResource.TMNOFLAGS);
            context.createProducer().send(context.createQueue("out"), "decided");
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);
            known.set(xid);
        }

        XAResource[] resources = server.adapter().getXAResources(new ActivationSpec[] {spec, spec});

        assertEquals(1, resources.length);
        Xid[] found = resources[0].recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN);
        assertEquals(1, found.length);
        assertTrue(Arrays.equals(known.get().getGlobalTransactionId(), found[0].getGlobalTransactionId()));
        resources[0].commit(found[0], false);
        assertNotNull(receive("out", TIMEOUT_MS));
    }

    private record TestXid() implements Xid {
        @Override
        public int getFormatId() {
            return 1;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return new byte[] {1, 2};
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {3};
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldUseNoAttemptForAFailureDuringUndeployment(boolean isTransacted) throws Exception {
        Thread deployer = Thread.currentThread();
        spec.setMaxDeliveries(1);
        FakeEndpointFactory bean =
                deploy(new FakeEndpointFactory(isTransacted ? server.transactions() : null, MANY, message -> {
                    note(message);
                    long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
                    while (!Arrays.toString(deployer.getStackTrace()).contains("EponaConnection.close")) {
                        assertTrue(System.nanoTime() - deadlineNs < 0, "bean is not being stopped");
                    }
                    throw new IllegalStateException("component is shutting down");
                }));
        send("in", "order");
        assertEquals("order", nextReceived());

        server.adapter().endpointDeactivation(bean, spec);

        assertEquals("order", receive("in", TIMEOUT_MS));
    }

    @Test
    void shouldUseNoAttemptIfThePoolCannotConnect() throws Exception {
        EponaManagedConnectionFactory managed = server.newFactory();
        managed.setUrl("epona://127.0.0.1:" + Ports.next() + "?connectTimeoutMs=100");
        ServerConnectionFactory unreachable = server.pool(managed, TransactionSupportLevel.XATransaction);
        spec.setMaxDeliveries(1);
        deploy(new FakeEndpointFactory(null, MANY, message -> {
            if (!message.getJMSRedelivered()) {
                unreachable.createContext().close();
            }
            received.add("redelivered=" + message.getJMSRedelivered());
        }));

        send("in", "order");

        assertEquals("redelivered=true", nextReceived());
    }

    @Test
    void shouldRedeliverWhatTheServerSkipsSilently() throws Exception {
        FakeEndpointFactory bean = new FakeEndpointFactory(server.transactions(), MANY, this::note);
        bean.skipNextDelivery();
        spec.setMaxDeliveries(1);
        deploy(bean);

        send("in", "order");

        assertEquals("order", nextReceived());
    }

    @Test
    @Extended
    void shouldDeliverOnceIfTheServerAbandonsATransactionThatItHasBegun() throws Exception {
        FakeEndpointFactory bean = new FakeEndpointFactory(server.transactions(), MANY, this::note);
        bean.abandonNextTransaction();
        spec.setMaxSessions(1);
        deploy(bean);

        send("in", "order");
        assertEquals("order", nextReceived());
        send("in", "next");

        assertEquals("next", nextReceived());
    }
}
