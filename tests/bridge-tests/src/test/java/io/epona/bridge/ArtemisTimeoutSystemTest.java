package io.epona.bridge;

import static io.epona.bridge.OpenBatchFaults.COUNT;
import static io.epona.bridge.OpenBatchFaults.MAX_BODY_SIZE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.Guarantee;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSession;
import io.epona.bridge.provider.ProviderSettings;
import io.epona.bridge.provider.Providers;
import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.MessageProducer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * XA batches that outlast Artemis's transaction timeout. It hides a message that is acknowledged in such a branch until
 * it restarts.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Full
class ArtemisTimeoutSystemTest {
    /** The number of a message that needs a check of its sections, in the middle of the second batch. */
    private static final int AMQP_MESSAGE = 3;

    private final int artemisPort = Ports.next();
    private final int eponaPort = Ports.next();
    private Path directory;
    private EmbeddedActiveMQ artemis;
    private volatile EponaBroker epona;
    private Provider source;
    private Provider target;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        ConfigurationImpl configuration = new ConfigurationImpl();
        configuration.setBrokerInstance(directory.resolve("artemis").toFile());
        configuration
                .setJMXManagementEnabled(false)
                .setPersistenceEnabled(false)
                .setSecurityEnabled(false)
                .setMaxDiskUsage(-1)
                .setTransactionTimeout(1_000)
                .setTransactionTimeoutScanPeriod(50)
                .addAcceptorConfiguration("tcp", Peer.url(artemisPort));
        artemis = new EmbeddedActiveMQ().setConfiguration(configuration).start();
        startEpona();
        source = provider(
                Peer.url(artemisPort),
                Peer.ARTEMIS.classPath().stream().map(Path::of).toList());
        target = provider(epona.uri(), List.of());
    }

    @AfterAll
    void stop() throws Exception {
        epona.close();
        artemis.stop();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, AMQP_MESSAGE})
    void shouldMoveEachMessageOnceAndInOrderAfterALongOutageOfTheTarget(int lastSent) throws Exception {
        String queue = "outage." + lastSent;
        fill(queue);
        AtomicInteger sendCount = new AtomicInteger();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        Flow flow = OpenBatchFaults.flow(source, target, queue, Guarantee.XA, (method, _, _) -> {
            if (method.equals("send") && sendCount.getAndIncrement() == lastSent) {
                epona.close();
                stopped.complete(null);
            }
        });

        Bridge bridge = Bridge.start(List.of(flow));
        try {
            stopped.get(Await.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            awaitTimeoutOfOpenBranches();
            startEpona();
            assertMoved(flow);
        } finally {
            bridge.stop();
        }
    }

    /** As it does if the parking queue is full and blocks its producers. */
    @Test
    void shouldMoveEachMessageOnceAndInOrderIfParkingOutlastsTheBranch() throws Exception {
        String queue = "blocked";
        send(queue, new byte[MAX_BODY_SIZE + 1]);
        fill(queue);
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        AtomicInteger receiveCount = new AtomicInteger();
        Provider slow = OpenBatchFaults.observed(Provider.class, source, MessageProducer.class, (method, _, _) -> {
            // The flow tries the parking queue before it receives.
            if (method.equals("send") && receiveCount.get() > 0) {
                blocked.complete(null);
                released.join();
            }
        });
        Flow flow = OpenBatchFaults.flow(slow, target, queue, Guarantee.XA, (method, _, result) -> {
            if (method.equals("receive") && result != null) {
                receiveCount.incrementAndGet();
            }
        });

        Bridge bridge = Bridge.start(List.of(flow));
        try {
            blocked.get(Await.TIMEOUT_MS, TimeUnit.MILLISECONDS);
            awaitTimeoutOfOpenBranches();
            released.complete(null);
            assertMoved(flow);
        } finally {
            released.complete(null);
            bridge.stop();
        }
        assertTrue(flow.status().failures() > 0);
        assertEquals(1, length("PARKED." + queue));
    }

    private void startEpona() throws Exception {
        epona = EponaBroker.builder()
                .dataDirectory(directory.resolve("epona"))
                .port(eponaPort)
                .start();
    }

    private static Provider provider(String url, List<Path> classPath) {
        return Providers.of(new ProviderSettings(url, null, null, classPath, Map.of(), null, false));
    }

    private void fill(String queue) throws Exception {
        for (byte i = 0; i < COUNT; i++) {
            if (i == AMQP_MESSAGE) {
                try (AmqpLink sender = new AmqpLink(artemisPort, queue, true)) {
                    sender.send(AmqpLink.encode(new Data(new Binary(new byte[] {i}))));
                }
            } else {
                send(queue, new byte[] {i});
            }
        }
    }

    private void send(String queue, byte[] body) {
        try (JMSContext context = Peer.ARTEMIS.factory(artemisPort).createContext()) {
            context.createProducer().send(context.createQueue(queue), body);
        }
    }

    /** Waits for the timeout of a younger branch. */
    private void awaitTimeoutOfOpenBranches() throws Exception {
        var branches = artemis.getActiveMQServer().getResourceManager();
        Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
        try (ProviderSession connection = source.connect(true, null)) {
            connection.resource().start(xid, XAResource.TMNOFLAGS);
            Await.until(() -> branches.size() == 0, Await.TIMEOUT_MS, () -> "a branch is still open");
        }
    }

    private long length(String queue) {
        return artemis.getActiveMQServer().locateQueue(queue).getMessageCount();
    }

    private void assertMoved(Flow flow) throws Exception {
        String queue = flow.ends().source().name();
        Await.until(
                () -> flow.status().moved() == COUNT && length(queue) == 0,
                Await.TIMEOUT_MS,
                () -> "moved=" + flow.status().moved() + " left=" + length(queue) + " "
                        + flow.status().problem());
        try (JMSContext context = new EponaConnectionFactory(epona.uri()).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(queue));
            for (byte i = 0; i < COUNT; i++) {
                assertArrayEquals(new byte[] {i}, consumer.receiveBody(byte[].class, Await.TIMEOUT_MS));
            }
            assertNull(consumer.receiveNoWait());
        }
    }
}
