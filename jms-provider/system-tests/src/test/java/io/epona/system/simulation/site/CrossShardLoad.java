package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.SimulatedRuntimes;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.SimulatedAdmins;
import io.epona.jms.link.Credentials;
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

/** Applications whose transactions each send one id to two shards, and an operator who moves a backlog between shards. */
final class CrossShardLoad {
    static final String SECOND = "second";

    private static final String FIRST = "first";
    private static final String BACKLOG = "backlog";
    private static final int BACKLOG_COUNT = 40;
    private static final int RESOLUTION_MS = 15_000;

    private final SiteWorld world;
    private final SimulatedProcess process;
    private final Set<Integer> confirmed = new TreeSet<>();

    /** The transaction manager's log, which survives the site. */
    private final Set<BranchXid> decided = new HashSet<>();

    private int lastId;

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
            }
        });
    }

    private static XAConnection connect(ClientPlatform platform) throws JMSException {
        return new EponaXAConnectionFactory(ShardedSites.address(0)
                        + "?heartbeatMs=1000&resumeTimeoutMs=0&requestTimeoutMs=0&sendTimeoutMs=300000")
                .with(SimulatedRuntimes.on(platform))
                .createXAConnection();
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
        Coroutine.start(process, "local", this::commitLocally);
        Coroutine.start(process, "managed", this::commitByManager);
        Coroutine.start(process, "mover", () -> {
            EponaAdmin admin =
                    SimulatedAdmins.connect(ShardedSites.address(0), Credentials.ANONYMOUS, world.platform(process, 1));
            for (int turn = 1; true; turn++) {
                try {
                    admin.shards()
                            .move(
                                    "queue://" + BACKLOG,
                                    List.of(targets.get(turn % targets.size())),
                                    false,
                                    MoveOptions.DEFAULT);
                    pause(500);
                } catch (JMSException e) {
                    // A move needs all shards, and the next one finishes it.
                    pause(2_000);
                }
            }
        });
        world.await("applications commit", () -> confirmed.size() > 10);
    }

    private void pause(int maxMs) {
        Coroutine.delay(VirtualScheduler.ms(world.random.nextInt(maxMs)));
    }

    private void commitLocally() throws JMSException {
        Session session = connect(world.platform(process, 1)).createSession(Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(null);
        while (true) {
            int id = ++lastId;
            try {
                send(session, producer, id, FIRST, SECOND);
                session.commit();
                confirmed.add(id);
                pause(150);
            } catch (TransactionRolledBackException e) {
                // A shard was away for longer than the other stays prepared.
                pause(1_000);
            }
        }
    }

    private void commitByManager() throws JMSException, XAException {
        XASession session = connect(world.platform(process, 1)).createXASession();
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
                assertEquals(XAException.XA_RBCOMMFAIL, e.errorCode, e.toString());
                continue;
            }
            decided.add(xid);
            resource.commit(xid, false);
            confirmed.add(id);
        }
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
