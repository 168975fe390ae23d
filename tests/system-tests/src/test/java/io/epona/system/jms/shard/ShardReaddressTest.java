package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.BrokerBuilder;
import io.epona.harness.Ports;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.ShardMapChangedDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard keeps its data, and gets another address. */
@Extended
class ShardReaddressTest extends ShardedJmsTest {
    private static final List<Queue> QUEUES = List.of(new EponaQueue("local"), new EponaQueue("remote"));

    /** 0 for the shard's usual one. */
    private int nextPort;

    @Override
    BrokerBuilder configure(BrokerBuilder builder) {
        return nextPort == 0 ? builder : builder.port(nextPort);
    }

    @BeforeEach
    void placeDestinations() throws JMSException {
        place("queue://remote", 1);
    }

    /** Restarts a shard on another port, and returns its address. */
    private String relocate(int shard) throws Exception {
        stop(shard);
        nextPort = Ports.next();
        start(shard, "shard" + shard);
        return "epona://127.0.0.1:" + nextPort;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldResumeARunningClientAtTheNewAddress(int shard) throws Exception {
        Queue queue = QUEUES.get(shard);
        Session session = connect(uri(0)).createSession();
        Session transacted = connect(uri(1) + "?clientId=shop").createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = connect(uri(0)).createSession().createConsumer(queue);
        send(session, queue, null, "before");
        send(transacted, queue, null, "open");
        String address = relocate(shard);

        admin.shards().readdress(Map.of(shard, address));

        transacted.commit();
        send(session, queue, null, "after");
        assertEquals(List.of("before", "open", "after"), receive(consumer, 3));
        assertNull(consumer.receiveNoWait());
        await(() -> admin.shards().isReachable(shard), "administrator has reached the shard");
        long version = admin.shards().status().version();
        admin.shards().readdress(Map.of(shard, address));
        assertEquals(version, admin.shards().status().version());
        assertEquals(address, admin.shards().addresses().get(shard));
        admin.shards().drain(1, MoveOptions.DEFAULT);
    }

    @Test
    void shouldReaddressAllShardsAtOnce() throws Exception {
        send(connect(uri(0)).createSession(), QUEUES.get(1), null, "m");
        Map<Integer, String> addresses = Map.of(0, relocate(0), 1, relocate(1));

        try (EponaAdmin moved = EponaAdmin.connect(addresses.get(0), Login.OPERATOR.user(), Login.PASSWORD)) {
            assertFails(
                    ErrorCode.SHARD_UNAVAILABLE,
                    "shard=1",
                    () -> moved.shards().readdress(Map.of(0, addresses.get(0))));
            moved.shards().readdress(addresses);
        }

        assertEquals(
                List.of("m"), receive(connect(addresses.get(0)).createSession().createConsumer(QUEUES.get(1)), 1));
    }

    @Test
    void shouldFailAConnectionThatCannotTellANewAddressFromANewShard() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(0))) {
            MessageConsumer consumer = connect(proxy.uri()).createSession().createConsumer(QUEUES.get(1));
            proxy.leadTo(Ports.next());
            proxy.cut();
            admin.shards().readdress(Map.of(1, relocate(1)));
            admin.shards().readdress(Map.of(1, relocate(1)));

            proxy.leadTo(port(0));

            assertFails(ErrorCode.WRONG_SHARD, "connect again", () -> consumer.receive(TIMEOUT_MS));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldAwaitMissedVersionsFromTheShardWhileItsLinkLasts(boolean lasts) throws Exception {
        try (FrameProxy first = new FrameProxy(port(0));
                FrameProxy second = new FrameProxy(port(1));
                FrameProxy alias = new FrameProxy(port(1));
                FrameProxy otherAlias = new FrameProxy(port(1))) {
            admin.shards().readdress(Map.of(0, first.uri()));
            Session session = connect(second.uri() + "?connectionsPerSocket=1").createSession();
            MessageConsumer consumer = session.createConsumer(QUEUES.get(1));
            try (HeldFrame late = new HeldFrame(second, ShardMapChangedDecoder.TEMPLATE_ID)) {
                try (HeldFrame lost = new HeldFrame(first, ShardMapChangedDecoder.TEMPLATE_ID)) {
                    admin.shards().readdress(Map.of(1, alias.uri()));
                    admin.shards().readdress(Map.of(1, otherAlias.uri()));
                    lost.await();
                    late.await();
                    first.cut();
                }
                send(session, QUEUES.get(0), null, "resumed with the newest map");
                if (!lasts) {
                    second.cut();
                    assertFails(ErrorCode.WRONG_SHARD, "connect again", () -> consumer.receive(TIMEOUT_MS));
                    return;
                }
            }

            send(session, QUEUES.get(1), null, "m");
            assertEquals(List.of("m"), receive(consumer, 1));
            session.close();
        }
    }

    @Test
    void shouldRejectACopyOfAShard() throws Exception {
        stop(1);
        Path original = directory.resolve("shard1");
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("copy").resolve(original.relativize(file)));
            }
        }
        restart(1);
        stop(2);
        start(2, "copy");

        assertFails(ErrorCode.WRONG_SHARD, "still runs", () -> admin.shards().readdress(Map.of(1, uri(2))));
        place("queue://other", 1);
        stop(1);
        assertFails(ErrorCode.WRONG_SHARD, "old copy", () -> admin.shards().readdress(Map.of(1, uri(2))));
        assertEquals(uri(1), admin.shards().addresses().get(1));
    }
}
