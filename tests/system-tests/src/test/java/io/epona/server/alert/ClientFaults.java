package io.epona.server.alert;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.BranchXid;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ObjIntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Faults that applications cause. */
final class ClientFaults {
    private static final long RECEIVE_TIMEOUT_MS = 60_000;

    private ClientFaults() {}

    /** Creates a queue with these properties, and returns its name. */
    static String createQueue(MonitoredDeployment deployment, String... properties) {
        String name = "q" + UUID.randomUUID();
        deployment.run("destinations create queue://" + name
                + Stream.of(properties).map(property -> " --set " + property).collect(Collectors.joining()));
        return name;
    }

    /** Sends some messages to a queue, and receives the first in a transaction that stays open. */
    static JMSContext receiveOne(MonitoredDeployment deployment, String queue, int sentCount) {
        deployment.run("send queue://" + queue + " --count " + sentCount);
        JMSContext context = deployment.connect("app", JMSContext.SESSION_TRANSACTED);
        assertNotNull(context.createConsumer(context.createQueue(queue)).receive(RECEIVE_TIMEOUT_MS));
        return context;
    }

    static void rollBack(MonitoredDeployment deployment) {
        receiveOne(deployment, createQueue(deployment, "maxDeliveries=1"), 1).rollback();
    }

    static void missAckTimeout(MonitoredDeployment deployment) {
        receiveOne(deployment, createQueue(deployment, "ackTimeoutMs=1000"), 1);
    }

    static void stopAcknowledging(MonitoredDeployment deployment) {
        receiveOne(deployment, createQueue(deployment), 3);
    }

    static void sendToNobody(MonitoredDeployment deployment) {
        deployment.run("send queue://" + createQueue(deployment) + " --count 3");
    }

    /** The broker itself measures the 30 s after which a consumer is slow, so this advances its clock. */
    static void stopAcknowledgingForAMinute(MonitoredDeployment deployment) throws Exception {
        // A consumer is slow only while messages wait beyond its prefetch.
        String queue = createQueue(deployment);
        deployment.run("send queue://" + queue + " --count 5");
        JMSContext context = deployment.onRepair(
                new EponaConnectionFactory(deployment.serving().uri() + "?prefetchMessages=1")
                        .createContext(JMSContext.SESSION_TRANSACTED));
        assertNotNull(context.createConsumer(context.createQueue(queue)).receive(RECEIVE_TIMEOUT_MS));
        for (ScrapedBroker broker : deployment.brokers) {
            broker.clock.set(Duration.ofMinutes(1));
            deployment.onRepair(() -> broker.clock.set(Duration.ZERO));
        }
    }

    static void exceedDeliveryRate(MonitoredDeployment deployment) {
        receiveOne(deployment, createQueue(deployment, "deliveryRate=0.01"), 3);
    }

    static void sendToFullQueue(MonitoredDeployment deployment) {
        String queue = createQueue(deployment, "maxMessages=1");
        deployment.inBackground(() -> deployment.run("send queue://" + queue + " --count 2"));
        deployment.onRepair(() -> deployment.run("receive queue://" + queue + " --count 2"));
    }

    static void prepareBranch(MonitoredDeployment deployment) throws Exception {
        XAJMSContext context = deployment.onRepair(
                new EponaXAConnectionFactory(deployment.serving().uri()).createXAContext());
        String queue = createQueue(deployment);
        Xid xid = BranchXid.of(1, queue.getBytes(StandardCharsets.UTF_8), new byte[] {1});
        XAResource resource = context.getXAResource();
        resource.start(xid, XAResource.TMNOFLAGS);
        context.createProducer().send(context.createQueue(queue), "in doubt");
        resource.end(xid, XAResource.TMSUCCESS);
        resource.prepare(xid);
        deployment.onRepair(() -> resource.rollback(xid));
    }

    static void useQuota(MonitoredDeployment deployment) {
        JMSContext context = deployment.connect("limited", JMSContext.AUTO_ACKNOWLEDGE);
        context.createConsumer(context.createQueue("empty"));
    }

    /** The user has no series yet, so the first scrape already has the rejection. */
    static void exceedQuotaAtFirstLogin(MonitoredDeployment deployment) {
        JMSContext context = deployment.connect("banned", JMSContext.AUTO_ACKNOWLEDGE);
        assertThrows(JMSRuntimeException.class, () -> context.createConsumer(context.createQueue("empty")));
    }

    static void exceedSendRate(MonitoredDeployment deployment) {
        JMSContext context = deployment.connect("limited", JMSContext.AUTO_ACKNOWLEDGE);
        AtomicBoolean isRepaired = new AtomicBoolean();
        deployment.inBackground(() -> {
            while (!isRepaired.get()) {
                context.createProducer().send(context.createTopic("flood"), new byte[20_000]);
            }
        });
        deployment.onRepair(() -> isRepaired.set(true));
    }

    static void fillHeap(MonitoredDeployment deployment) {
        JMSContext context = deployment.connect("app", JMSContext.AUTO_ACKNOWLEDGE);
        fillBudget(
                deployment.serving(),
                "epona_heap_budget_used_bytes",
                "epona_heap_budget_bytes",
                200,
                context::createTemporaryQueue);
    }

    static void openSockets(MonitoredDeployment deployment) {
        String uri = deployment.serving().uri() + "?shardRouting=0&connectionsPerSocket=1";
        fillBudget(
                deployment.serving(),
                "epona_sockets",
                "epona_socket_budget",
                5,
                () -> deployment
                        .onRepair(new EponaConnectionFactory(uri).createContext())
                        .start());
    }

    /** If the metric does not move, this fails when the broker rejects a step. */
    private static void fillBudget(
            ScrapedBroker broker, String used, String budget, int stepsPerScrape, Runnable step) {
        double wanted = 0.85 * broker.metric(budget);
        while (!(broker.metric(used) > wanted)) {
            IntStream.range(0, stepsPerScrape).forEach(_ -> step.run());
        }
    }

    /** The broker reserves the announced length of a frame, whose rest never arrives. */
    static void stallLargeFrame(MonitoredDeployment deployment) throws IOException {
        sendAltered(deployment, (frame, _) -> frame.putInt(0, 15 << 20));
    }

    static void damageFrame(MonitoredDeployment deployment) throws IOException {
        sendAltered(deployment, (frame, bodyOffset) -> frame.put(bodyOffset, (byte) 'X'));
    }

    private static void sendAltered(MonitoredDeployment deployment, ObjIntConsumer<ByteBuffer> change)
            throws IOException {
        String body = "to be altered";
        FrameProxy proxy = deployment.onRepair(new FrameProxy(deployment.serving().port));
        JMSContext context = deployment.onRepair(
                new EponaConnectionFactory(proxy.uri() + "?shardRouting=0&heartbeatMs=60000").createContext());
        proxy.rule((_, _, frame) -> {
            int offset = new String(frame.array(), StandardCharsets.ISO_8859_1).indexOf(body);
            if (offset >= 0) {
                change.accept(frame, offset);
                proxy.rule(FrameProxy.ALL);
            }
            return frame.limit();
        });
        deployment.inBackground(
                () -> context.createProducer().send(context.createQueue("sink"), body + " ".repeat(200_000)));
        deployment.onRepair(proxy::cut);
    }

    /** A gateway has room for only one large frame at a time. */
    static void stallStompFrames(MonitoredDeployment deployment) throws Exception {
        String start =
                "CONNECT\naccept-version:1.2\nhost:/\n\n\0SEND\ndestination:/queue/sink\ncontent-length:15000000\n\n";
        List<SocketChannel> sockets = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            SocketChannel socket = deployment.onRepair(
                    SocketChannel.open(new InetSocketAddress("127.0.0.1", deployment.serving().stompPort)));
            socket.write(StandardCharsets.UTF_8.encode(start));
            socket.configureBlocking(false);
            sockets.add(socket);
        }
        MonitoredDeployment.await(
                "a sender is paused",
                () -> {
                    for (SocketChannel socket : sockets) {
                        socket.write(ByteBuffer.allocate(1 << 20));
                    }
                    return deployment.serving().metric("epona_gateway_paused_senders");
                },
                count -> count > 0);
    }
}
