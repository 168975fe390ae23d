package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.destination.EponaQueue;
import io.epona.jms.link.BackupRequestSender;
import io.epona.jms.link.ResumableConnection;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Fails one shard in the middle of a transaction manager's two-phase commit on two. The random faults rarely hit those
 * moments, and the history shows neither what a backup has nor when a manager's commit has released a group.
 */
final class ManagedBranchFaults {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(10);

    /** Enough for any request that no fault delays. */
    private static final long STEP_NS = VirtualScheduler.ms(500);

    /** Longer than the steps of {@link #backUpBetweenPrepares} take, and shorter than any timeout of a branch. */
    private static final long CLIENT_PAUSE_NS = VirtualScheduler.ms(5_000);

    private final Workload workload;
    private final Scenario scenario;
    private final VirtualScheduler scheduler;
    private final ClientMachine manager;
    private final ClientMachine operator;
    private final List<SimulatedBroker> brokers;

    private interface Task<T> {
        T run() throws JMSException, XAException;
    }

    private interface Step {
        void run() throws JMSException, XAException;
    }

    /** @param manager a machine without other applications */
    ManagedBranchFaults(
            Workload workload, ClientMachine manager, ClientMachine operator, List<SimulatedBroker> brokers) {
        this.workload = workload;
        this.scenario = workload.scenario;
        this.scheduler = workload.scheduler;
        this.manager = manager;
        this.operator = operator;
        this.brokers = brokers;
    }

    /** Runs when the other applications and the faults have ended. */
    void run(ShardOperator shards) {
        for (int shard = 0; shard < 2; shard++) {
            shards.place("queue://managed" + shard + ".*", shard);
        }
        commitDuringOutage(0);
        commitDuringOutage(1);
        backUpBetweenPrepares(workload.random.nextInt(2));
    }

    private static EponaQueue input(int shard) {
        return new EponaQueue("managed" + shard + ".input");
    }

    private static EponaQueue output(int shard) {
        return new EponaQueue("managed" + shard + ".output");
    }

    private static EponaQueue unread(int shard) {
        return new EponaQueue("managed" + shard + ".unread");
    }

    /** The next worker of a group must not get its message while the branch's send to a failed shard is unpublished. */
    private void commitDuringOutage(int failed) {
        int healthy = 1 - failed;
        boolean isRecovered = workload.random.nextInt(3) == 0;
        Xid xid = xid("order" + failed);
        XAConnection worker = call(manager, () -> connect(manager));
        XAConnection next = call(operator, () -> connect(operator));
        XAResource preparing = call(manager, () -> prepareForwarding(worker, xid, failed));
        XAResource committing =
                isRecovered ? call(operator, () -> next.createXASession().getXAResource()) : preparing;
        Session session = call(operator, () -> next.createSession(Session.AUTO_ACKNOWLEDGE));
        MessageConsumer consumer = call(operator, () -> {
            send(session, input(healthy), "second");
            return session.createConsumer(input(healthy));
        });

        // A recovery may release a group if it has given up on a shard, so its outage is a short freeze.
        long outageNs =
                VirtualScheduler.ms(isRecovered ? 2_000 : Scenario.oneOf(workload.random, List.of(2_000, 20_000)));
        long endNs = scheduler.nowNs() + outageNs;
        if (isRecovered || workload.random.nextBoolean()) {
            brokers.get(failed).pause(outageNs);
        } else {
            brokers.get(failed).stop(SimulatedBroker.Stop.GRACEFUL);
            scheduler.after(outageNs, brokers.get(failed)::start);
        }
        Coroutine commit = start(isRecovered ? operator : manager, () -> commit(committing, xid));
        complete(operator, () -> {
            assertEquals("second", consumer.receive().getBody(String.class));
            assertTrue(scheduler.nowNs() >= endNs, "a commit has released a group before it has published its sends");
            send(session, output(failed), "second");
            MessageConsumer results = session.createConsumer(output(failed));
            assertEquals("first", results.receive().getBody(String.class), "the next worker has overtaken a commit");
            assertEquals("second", results.receive().getBody(String.class));
        });
        await(commit);
        complete(manager, worker::close);
        complete(operator, next::close);
        workload.observer.count(isRecovered ? "recovered commit in order" : "manager's commit in order", "");
    }

    /**
     * The branch receives from the healthy shard and sends to the other. It usually does the reverse too, which takes a
     * commit in two steps.
     */
    private XAResource prepareForwarding(XAConnection connection, Xid xid, int failed)
            throws JMSException, XAException {
        Session plain = connection.createSession(Session.AUTO_ACKNOWLEDGE);
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        resource.start(xid, XAResource.TMNOFLAGS);
        for (int shard = 0; shard < 2; shard++) {
            if (shard != failed || workload.random.nextInt(4) > 0) {
                send(plain, input(shard), "first");
                try (MessageConsumer consumer = session.createConsumer(input(shard))) {
                    consumer.receive();
                }
            }
            if (shard == failed || workload.random.nextInt(4) > 0) {
                send(session, shard == failed ? output(shard) : unread(shard), "first");
            }
        }
        resource.end(xid, XAResource.TMSUCCESS);
        assertEquals(XAResource.XA_OK, resource.prepare(xid));
        return resource;
    }

    private static void commit(XAResource resource, Xid xid) {
        while (true) {
            try {
                resource.commit(xid, false);
                return;
            } catch (XAException e) {
                assertEquals(XAException.XAER_RMFAIL, e.errorCode, e::toString);
                Coroutine.delay(STEP_NS);
            }
        }
    }

    /**
     * A restore rolls back a branch that the backup has prepared on one shard and open on another. One that it has on
     * only one shard looks complete, so its manager must never get to commit it.
     */
    private void backUpBetweenPrepares(int late) {
        Xid xid = xid("backup");
        XAConnection worker = call(manager, () -> connect(manager));
        XAResource resource = call(manager, () -> sendToBoth(worker, xid));
        scheduler.run(STEP_NS);
        brokers.get(late).pause(2 * STEP_NS);
        AtomicBoolean isPrepared = new AtomicBoolean();
        Coroutine prepare = start(manager, () -> isPrepared.set(tryPrepare(resource, xid)));
        scheduler.run(STEP_NS);
        manager.process().pause(CLIENT_PAUSE_NS);

        // The late shard loses the branch before the backup, after it, at both times or never.
        int restartsBefore = workload.random.nextInt(4) == 0 ? 0 : 1;
        int restartsAfter = workload.random.nextInt(2);
        restart(late, restartsBefore);
        List<Integer> holders = call(operator, () -> backUp(BranchXid.of(xid)));
        restart(late, restartsAfter);
        await(prepare);

        if (holders.size() == 1) {
            assertFalse(
                    isPrepared.get(), "a branch may commit, but a backup has it only on shard " + holders.getFirst());
            workload.observer.count("branch excluded by a backup", "");
            if (restartsAfter > 0) {
                workload.observer.count("branch excluded by a backup epoch", "");
            }
        } else if (isPrepared.get()) {
            workload.observer.count("branch prepared across a backup", "");
        }
        complete(manager, () -> {
            if (isPrepared.get()) {
                commit(resource, xid);
            }
            worker.close();
        });
    }

    private XAResource sendToBoth(XAConnection connection, Xid xid) throws JMSException, XAException {
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        resource.start(xid, XAResource.TMNOFLAGS);
        send(session, unread(0), "part");
        send(session, unread(1), "part");
        resource.end(xid, XAResource.TMSUCCESS);
        return resource;
    }

    private static boolean tryPrepare(XAResource resource, Xid xid) {
        try {
            return resource.prepare(xid) == XAResource.XA_OK;
        } catch (XAException e) {
            assertTrue(e.errorCode >= XAException.XA_RBBASE && e.errorCode <= XAException.XA_RBEND, e::toString);
            return false;
        }
    }

    private void restart(int shard, int count) {
        for (int left = count; left > 0; left--) {
            brokers.get(shard).stop(SimulatedBroker.Stop.KILL);
            scheduler.run(VirtualScheduler.ms(5));
            brokers.get(shard).start();
        }
        scheduler.run(STEP_NS);
    }

    /** Makes the cut of a backup on both shards, and returns those that have the branch in it. */
    private List<Integer> backUp(BranchXid xid) throws JMSException {
        List<ResumableConnection> links = List.of(linkForBackup(0), linkForBackup(1));
        List<BackupRequestSender> senders = new ArrayList<>();
        List<Long> snapshots = new ArrayList<>();
        List<Integer> holders = new ArrayList<>();
        for (int shard = 0; shard < links.size(); shard++) {
            senders.add(new BackupRequestSender(links.get(shard)));
            snapshots.add(senders.get(shard).begin(true).id());
            if (senders.get(shard).openBranches().contains(xid)) {
                holders.add(shard);
            }
        }
        for (int shard = 0; shard < links.size(); shard++) {
            senders.get(shard).endHold(snapshots.get(shard));
            senders.get(shard).end(snapshots.get(shard));
        }
        links.forEach(ResumableConnection::close);
        return holders;
    }

    private ResumableConnection linkForBackup(int shard) throws JMSException {
        ResumableConnection link = ShardOperator.connectForBackup(scenario, scenario.address(shard), operator);
        link.handshake("");
        return link;
    }

    private static Xid xid(String name) {
        return BranchXid.of(1, name.getBytes(StandardCharsets.US_ASCII), new byte[] {1});
    }

    /** It has the default timeouts, which outlast the outages. */
    private XAConnection connect(ClientMachine machine) throws JMSException {
        XAConnection connection = scenario.accounts()
                .xaFactory(scenario.address(workload.random.nextInt(2)), Login.APPLICATION)
                .with(machine.runtime())
                .createXAConnection();
        connection.start();
        return connection;
    }

    private static void send(Session session, Queue queue, String text) throws JMSException {
        Message message = session.createTextMessage(text);
        message.setStringProperty("JMSXGroupID", "group");
        session.createProducer(queue).send(message);
    }

    private <T> T call(ClientMachine machine, Task<T> task) {
        List<T> result = new ArrayList<>();
        complete(machine, () -> result.add(task.run()));
        return result.getFirst();
    }

    private void complete(ClientMachine machine, Step step) {
        await(start(machine, step));
    }

    private static Coroutine start(ClientMachine machine, Step step) {
        return Coroutine.start(machine.process(), "managed branch", step::run);
    }

    private void await(Coroutine thread) {
        if (!scheduler.runUntil(thread::isOver, TIMEOUT_NS)) {
            throw thread.stuck("call does not end after the outage has");
        }
    }
}
