package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.placement.ShardSupervisor;
import io.epona.jms.session.ClientPlatform;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Applications whose transactions each send one id to two shards, one that relays messages between them without a
 * transaction, and an operator who moves a backlog between shards.
 */
final class CrossShardLoad {
    static final String SECOND = "second.ids";
    static final String FIRST = "first.ids";

    private static final List<String> RING = List.of("first.ring", "second.ring");
    private static final int RING_COUNT = 5;
    private static final String BACKLOG = "backlog";
    private static final int BACKLOG_COUNT = 40;
    private static final int RESOLUTION_MS = 15_000;

    private final SiteWorld world;
    private final SimulatedProcess process;
    private final Set<Integer> confirmed = new TreeSet<>();

    /** The transaction manager's log, which survives the site. */
    private final Set<BranchXid> decided = new HashSet<>();

    private int lastId;
    private boolean mayFail;

    private interface Application {
        void run(XAConnection connection) throws JMSException, XAException;
    }

    CrossShardLoad(SiteWorld world) {
        this.world = world;
        process = new SimulatedProcess(world.scheduler);
        world.run(() -> {
            try (XAConnection connection = connect(world.newPlatform(1))) {
                Session session = connection.createSession(Session.AUTO_ACKNOWLEDGE);
                MessageProducer producer = session.createProducer(null);
                for (int id = 0; id < BACKLOG_COUNT; id++) {
                    send(session, producer, id, BACKLOG);
                }
                for (int id = 1; id <= RING_COUNT; id++) {
                    send(session, producer, id, RING.getFirst());
                }
            }
        });
    }

    static XAConnection connect(ClientPlatform platform) throws JMSException {
        return factory(platform).createXAConnection();
    }

    private static EponaXAConnectionFactory factory(ClientPlatform platform) {
        return new EponaXAConnectionFactory(ShardedSites.address(0)
                        + "?heartbeatMs=1000&resumeTimeoutMs=0&requestTimeoutMs=0&sendTimeoutMs=300000")
                .with(SimulatedRuntimes.on(platform));
    }

    private void send(Session session, MessageProducer producer, int id, String... queues) throws JMSException {
        for (String queue : queues) {
            Message message = session.createTextMessage("x".repeat(world.random.nextInt(id % 16 == 0 ? 10_000 : 300)));
            message.setIntProperty("id", id);
            producer.send(session.createQueue(queue), message);
        }
    }

    /** @param targets the shards that get the backlog in turn */
    void start(List<Integer> targets) {
        start("local", this::commitLocally);
        start("managed", this::commitByManager);
        start("relay", this::relay);
        Coroutine.start(process, "mover", () -> {
            ShardSupervisor.Connector connector = SimulatedAdmins.connector(world.platform(process, 1));
            for (int turn = 1; true; turn++) {
                try (EponaAdmin admin = SimulatedAdmins.on(connector.connect(ShardedSites.address(0)))) {
                    admin.shards()
                            .move(
                                    "queue://" + BACKLOG,
                                    List.of(targets.get(turn % targets.size())),
                                    false,
                                    MoveOptions.DEFAULT);
                    pause(500);
                } catch (JMSException _) {
                    // A move needs all shards, and the next one finishes it.
                    pause(2_000);
                }
            }
        });
        world.await("applications commit", () -> confirmed.size() > 10);
    }

    private void start(String name, Application application) {
        EponaXAConnectionFactory factory = factory(world.platform(process, 1));
        Coroutine.start(process, name, () -> {
            while (true) {
                try (XAConnection connection = factory.createXAConnection()) {
                    application.run(connection);
                } catch (JMSException | XAException e) {
                    if (!mayFail) {
                        throw e;
                    }
                    pause(500);
                }
            }
        });
    }

    /** From now on, an application whose call fails connects again. */
    void expectPromotion() {
        mayFail = true;
    }

    private void relay(XAConnection connection) throws JMSException {
        Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageProducer producer = session.createProducer(null);
        List<MessageConsumer> consumers = List.of(
                session.createConsumer(session.createQueue(RING.get(0))),
                session.createConsumer(session.createQueue(RING.get(1))));
        connection.start();
        for (int from = 0; true; from = 1 - from) {
            Message message = consumers.get(from).receive(100);
            if (message != null) {
                send(session, producer, message.getIntProperty("id"), RING.get(1 - from));
                message.acknowledge();
                pause(150);
            }
        }
    }

    private void pause(int maxMs) {
        Coroutine.delay(VirtualScheduler.ms(world.random.nextInt(maxMs)));
    }

    private void commitLocally(XAConnection connection) throws JMSException {
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(null);
        while (true) {
            int id = ++lastId;
            try {
                send(session, producer, id, FIRST, SECOND);
                session.commit();
                confirmed.add(id);
                pause(150);
            } catch (TransactionRolledBackException _) {
                // A shard was away for longer than the other stays prepared.
                pause(1_000);
            }
        }
    }

    private void commitByManager(XAConnection connection) throws JMSException, XAException {
        XASession session = connection.createXASession();
        MessageProducer producer = session.createProducer(null);
        XAResource resource = session.getXAResource();
        while (true) {
            int id = ++lastId;
            BranchXid xid = BranchXid.of(
                    1, ByteBuffer.allocate(Integer.BYTES).putInt(id).array(), new byte[0]);
            try {
                resource.start(xid, XAResource.TMNOFLAGS);
                send(session, producer, id, FIRST, SECOND);
                resource.end(xid, XAResource.TMSUCCESS);
                pause(150);
                resource.prepare(xid);
            } catch (XAException e) {
                if (e.errorCode != XAException.XA_RBCOMMFAIL) {
                    throw e;
                }
                continue;
            }
            decided.add(xid);
            resource.commit(xid, false);
            confirmed.add(id);
        }
    }

    /** Prepares and commits a branch on shard 0 while shard 1 is down, which another process reports as a failure. */
    void commitOnFirstShard(boolean isByOtherProcess) {
        BranchXid xid = BranchXid.of(1, new byte[] {1}, new byte[0]);
        Coroutine manager = Coroutine.start(process, "manager", () -> {
            XASession session = connect(world.platform(process, 1)).createXASession();
            XAResource resource = session.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            send(session, session.createProducer(null), 1, "first.other");
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);
            decided.add(xid);
            if (isByOtherProcess) {
                XAResource other = new EponaXAConnectionFactory(ShardedSites.address(0) + "?requestTimeoutMs=2000")
                        .with(SimulatedRuntimes.on(world.platform(process, 1)))
                        .createXAConnection()
                        .createXASession()
                        .getXAResource();
                assertThrows(XAException.class, () -> other.commit(xid, false));
            } else {
                resource.commit(xid, false);
            }
        });
        world.join(manager);
    }

    Set<Integer> confirmed() {
        return new TreeSet<>(confirmed);
    }

    void kill() {
        world.network.kill(process, false);
    }

    /** Recovers as the transaction manager would, and describes what is torn, duplicated or missing. */
    List<String> violations(Set<Integer> required) {
        List<String> violations = new ArrayList<>();
        world.pass(RESOLUTION_MS);
        world.run(() -> {
            try (XAConnection connection = connect(world.newPlatform(1))) {
                recover(connection.createXASession().getXAResource());
                Coroutine.delay(VirtualScheduler.ms(SiteWorld.GRACE_MS));
                connection.start();
                Session session = connection.createSession(Session.DUPS_OK_ACKNOWLEDGE);
                List<Integer> first = drain(session, FIRST);
                List<Integer> second = drain(session, SECOND);
                for (int id = 1; id <= lastId; id++) {
                    int count = Collections.frequency(first, id);
                    if (count != Collections.frequency(second, id)) {
                        violations.add("torn: id=" + id);
                    } else if (count > 1 || count == 0 && required.contains(id)) {
                        violations.add("lost or duplicated: id=" + id + " count=" + count);
                    }
                }
                Set<Integer> relayed = new TreeSet<>(drain(session, RING.get(0)));
                relayed.addAll(drain(session, RING.get(1)));
                if (relayed.size() != RING_COUNT) {
                    violations.add("relayed message is lost: left=" + relayed);
                }
                List<Integer> backlog = drain(session, BACKLOG);
                if (!backlog.equals(IntStream.range(0, BACKLOG_COUNT).boxed().toList())) {
                    violations.add("backlog has changed: " + backlog);
                }
            }
        });
        return violations;
    }

    private void recover(XAResource resource) throws XAException {
        for (Xid xid : resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN)) {
            if (decided.contains(BranchXid.of(xid))) {
                resource.commit(xid, false);
            } else if (xid.getFormatId() == 1) {
                resource.rollback(xid);
            }
        }
    }

    private static List<Integer> drain(Session session, String queue) throws JMSException {
        List<Integer> ids = new ArrayList<>();
        MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
        for (Message message = consumer.receive(3_000); message != null; message = consumer.receive(3_000)) {
            ids.add(message.getIntProperty("id"));
        }
        return ids;
    }
}
