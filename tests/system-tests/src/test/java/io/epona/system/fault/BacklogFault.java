package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.model.ModelBroker;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Queue;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Clients fill disks, and nobody frees space. A purge and a drain must bring the cluster back, with all its nodes. */
final class BacklogFault {
    private static final String DRAINED = ModelBroker.FOREIGN_PREFIX + "backlog.drained";
    private static final String PURGED = ModelBroker.FOREIGN_PREFIX + "backlog.purged";
    private static final String SUSPENDED = "node is suspended";
    private static final String LEFT_BEHIND = "node resyncs: reason=LEFT_BEHIND";
    private static final String NO_ROOM = "disk has no room for the copy";
    private static final long SMALLEST_FREE_MIB = 260;
    private static final int MAX_PURGE_ROUNDS = 4;
    private static final int BODY_LENGTH = 4_096;
    private static final int TRANSACTION_LENGTH = 100;
    private static final int ROLLBACKS = 50;
    private static final long RECEIVE_TIMEOUT_MS = 60_000;

    /** Longer than a node takes to purge its Raft log, which makes room once more. */
    private static final long LASTING_MS = 3_000;

    private final FaultTestCluster rig;
    private final ProcessCluster cluster;
    private final JMSContext context;
    private final Queue drained;
    private final Queue purged;
    private int sentCount;
    private int receivedCount;

    private BacklogFault(FaultTestCluster rig, JMSContext context) {
        this.rig = rig;
        this.context = context;
        cluster = rig.cluster;
        drained = context.createQueue(DRAINED);
        purged = context.createQueue(PURGED);
    }

    @FunctionalInterface
    private interface Scenario {
        void run(BacklogFault fault) throws Exception;
    }

    /** The full cluster must survive a failover and the loss of all processes with all nodes in service. */
    static void fillAll(FaultTestCluster rig) throws Exception {
        inject(rig, BacklogFault::fillAll);
    }

    /**
     * The backlog outgrows the disk of a node that is down. It must not hold up the others, and return after the drain.
     */
    static void outgrowOne(FaultTestCluster rig) throws Exception {
        inject(rig, BacklogFault::outgrowOne);
    }

    private static void inject(FaultTestCluster rig, Scenario scenario) throws Exception {
        rig.finishLoad();
        try (JMSContext context =
                new EponaConnectionFactory(rig.cluster.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            scenario.run(new BacklogFault(rig, context));
        }
        for (ClusterNodeProcess node : rig.cluster.nodes) {
            TmpfsDisks.free(node);
        }
        rig.startLoad();
    }

    private void outgrowOne() throws Exception {
        ClusterNodeProcess small = rig.follower();
        small.kill();
        TmpfsDisks.fill(small, SMALLEST_FREE_MIB << 20);
        while (2L * sentCount * BODY_LENGTH < Files.getFileStore(small.disk).getTotalSpace()) {
            assertTrue(trySend(), "a node that is down must not bound the backlog");
        }
        int refusals = small.logged(NO_ROOM).size();
        small.start();
        cluster.await(small + " logs: " + NO_ROOM, () -> small.logged(NO_ROOM).size() > refusals);
        assertTrue(trySend(), "a node that cannot hold the backlog must not bound it");
        purge();
        drain();
        cluster.awaitRejoin();
        cluster.await("sends are accepted with all nodes", this::trySend);
        purge();
        drain();
    }

    private void purge() throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(cluster.uri())) {
            admin.purge(PURGED, "", EponaAdmin.NO_LIMIT, _ -> {});
        }
    }

    private void fillAll() throws Exception {
        int suspensions = cluster.countLogged(SUSPENDED);
        List<ClusterNodeProcess> bySize = new ArrayList<>(cluster.nodes);
        Collections.shuffle(bySize, rig.random);
        long freeMib = SMALLEST_FREE_MIB;
        for (ClusterNodeProcess node : bySize) {
            TmpfsDisks.fill(node, freeMib << 20);
            freeMib += rig.pick(List.of(0, 20, 500));
        }
        fill();
        int resyncs = cluster.countLogged(LEFT_BEHIND);
        long fullPosition = NodeStatus.of(cluster.leader()).logPosition();
        long fullFreeSpace = Files.getFileStore(bySize.getFirst().disk).getUsableSpace();

        ClusterNodeProcess killed = cluster.leader();
        killed.kill();
        rollBackAndReceive();
        killed.start();
        cluster.awaitRejoin();

        // A graceful stop leaves a checkpoint, before which the node then has no index of its batches.
        cluster.leader().terminate();
        ClusterNodeProcess.kill(cluster.others(cluster.leader()));
        for (ClusterNodeProcess node : cluster.nodes) {
            node.start();
        }
        cluster.awaitRejoin();
        rollBackAndReceive();
        assertEquals(resyncs, cluster.countLogged(LEFT_BEHIND), "a restarted node must catch up from the Raft log");

        // The free space depends on how far the Raft log had just shrunk, so one round may not exceed it.
        long written = 0;
        for (int round = 0; round < MAX_PURGE_ROUNDS && written <= fullFreeSpace; round++) {
            // Frees a part of each segment, which takes a copy of all the rest.
            purge();
            cluster.await("sends are accepted after the purge", this::trySend);
            fill();
            written = NodeStatus.of(cluster.leader()).logPosition() - fullPosition;
        }
        assertTrue(written > fullFreeSpace, "Raft log should have outgrown the free space: written=" + written);
        drain();
        cluster.await("sends are accepted after the drain", this::trySend);
        purge();
        drain();
        cluster.awaitRejoin();
        assertEquals(suspensions, cluster.countLogged(SUSPENDED), "a node that messages have filled must stay");
        FaultLogClock.print("  backlog drained: messages=" + sentCount + " raftBytesSinceFull=" + written);
    }

    private void fill() {
        int before;
        do {
            before = sentCount;
            while (trySend()) {
                cluster.nodes.forEach(ClusterNodeProcess::checkAlive);
            }
            cluster.hold(LASTING_MS);
        } while (sentCount > before);
        cluster.awaitRejoin();
        FaultLogClock.print("  disks are full: messages=" + sentCount);
    }

    /** Both queues are in every segment, so the purge frees nothing without compaction. */
    private boolean trySend() {
        try {
            for (int i = 0; i < TRANSACTION_LENGTH; i++) {
                byte[] body = new byte[BODY_LENGTH];
                rig.random.nextBytes(body);
                ByteBuffer.wrap(body).putInt(sentCount + i);
                context.createProducer().send(drained, body).send(purged, body);
            }
            context.commit();
            sentCount += TRANSACTION_LENGTH;
            return true;
        } catch (JMSRuntimeException e) {
            assertTrue(e.getMessage().contains("disk is full"), e::toString);
            context.rollback();
            return false;
        }
    }

    private void rollBackAndReceive() {
        for (int round = 0; round < ROLLBACKS; round++) {
            try (JMSConsumer consumer = context.createConsumer(purged)) {
                assertNotNull(consumer.receive(RECEIVE_TIMEOUT_MS), "no message to roll back");
                for (int i = 1; i < TRANSACTION_LENGTH; i++) {
                    consumer.receive(RECEIVE_TIMEOUT_MS);
                }
                context.rollback();
            }
        }
        try (JMSConsumer consumer = context.createConsumer(drained)) {
            receive(consumer);
        }
    }

    private void drain() {
        try (JMSConsumer consumer = context.createConsumer(drained)) {
            while (receivedCount < sentCount) {
                receive(consumer);
            }
            assertNull(consumer.receiveNoWait(), "a rejected message was stored");
        }
    }

    private void receive(JMSConsumer consumer) {
        for (int i = 0; i < TRANSACTION_LENGTH; i++) {
            byte[] body = consumer.receiveBody(byte[].class, RECEIVE_TIMEOUT_MS);
            assertNotNull(body, "message is lost: number=" + receivedCount);
            assertEquals(receivedCount++, ByteBuffer.wrap(body).getInt(), "message is lost or duplicated");
        }
        context.commit();
    }
}
