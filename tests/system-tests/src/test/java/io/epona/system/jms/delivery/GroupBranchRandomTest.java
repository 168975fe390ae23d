package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.transaction.XaTest;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

/**
 * Sessions work on overlapping branches while consumers come and go and the broker restarts. A branch gets a message
 * only if all earlier ones of its group are committed or its own.
 */
class GroupBranchRandomTest extends XaTest {
    private static final int STEPS = 400;
    private static final int GROUPS = 5;
    private static final int EACH = STEPS / 8;

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);
    private final List<Worker> workers = new ArrayList<>();
    private final List<Branch> open = new ArrayList<>();
    /** Per group, the number of the next message and the undecided branch that holds earlier ones. */
    private final int[] next = new int[GROUPS];

    private final Branch[] holder = new Branch[GROUPS];

    private final class Worker {
        private final XAConnection connection;
        private final XASession session;
        private MessageConsumer consumer;

        Worker() throws JMSException {
            int prefetch = new int[] {0, 1, 3, 50}[random.nextInt(4)];
            connection = connectXa("?prefetchMessages=" + prefetch + "&earlyBranchEnds=" + random.nextInt(2));
            session = connection.createXASession();
            reopen();
        }

        void reopen() throws JMSException {
            if (consumer != null) {
                consumer.close();
            }
            consumer = session.createConsumer(session.createQueue("orders"), random.nextInt(4) == 0 ? "n >= 0" : null);
        }
    }

    private static final class Branch {
        private final Xid xid = newXid();
        private final List<Integer> groups = new ArrayList<>();
        private final Worker worker;
        private boolean isPrepared;

        Branch(Worker worker) {
            this.worker = worker;
        }

        XAResource resource() {
            return worker.session.getXAResource();
        }
    }

    @Test
    void shouldKeepEachGroupInOrder() throws Exception {
        fill();
        try {
            for (int i = 0; i < 3; i++) {
                workers.add(new Worker());
            }
            for (int i = 1; i <= STEPS; i++) {
                step();
                if (i % 150 == 0) {
                    restartBroker();
                }
            }
            finish();
        } catch (Exception | AssertionError e) {
            throw new AssertionError("seed=" + seed + " " + e, e);
        } finally {
            for (Worker worker : workers) {
                worker.connection.close();
            }
        }
    }

    private void fill() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                Connection connection = connect()) {
            String delayMs = random.nextBoolean() ? "0" : "5";
            admin.setQueueProperties(
                    "orders",
                    true,
                    Map.of("maxDeliveries", "0", "redeliveryDelayMs", delayMs, "redeliveryBackoff", "1"));
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageProducer producer = session.createProducer(session.createQueue("orders"));
            for (int i = 0; i < GROUPS * EACH; i++) {
                Message message = session.createMessage();
                message.setStringProperty("JMSXGroupID", String.valueOf(i % GROUPS));
                message.setIntProperty("n", i / GROUPS);
                producer.send(message);
            }
            session.commit();
        }
    }

    private void step() throws Exception {
        Worker worker = workers.get(random.nextInt(workers.size()));
        Branch branch = open.isEmpty() ? null : open.get(random.nextInt(open.size()));
        int choice = random.nextInt(10);
        if (choice == 0) {
            worker.reopen();
        } else if (branch == null || choice < 4 && open.size() < 4) {
            open.add(new Branch(worker));
            work(open.getLast(), XAResource.TMNOFLAGS);
        } else if (choice < 6 && !branch.isPrepared) {
            work(branch, XAResource.TMJOIN);
        } else if (choice < 7 && !branch.isPrepared && !branch.groups.isEmpty()) {
            branch.resource().prepare(branch.xid);
            branch.isPrepared = true;
        } else {
            decide(branch, random.nextInt(3) > 0);
        }
    }

    private void work(Branch branch, int flags) throws Exception {
        branch.resource().start(branch.xid, flags);
        for (int i = random.nextInt(3); i >= 0; i--) {
            Message message = branch.worker.consumer.receiveNoWait();
            if (message != null) {
                int group = check(message);
                assertEquals(branch, holder[group] == null ? branch : holder[group], "holder of group " + group);
                holder[group] = branch;
                branch.groups.add(group);
            }
        }
        branch.resource().end(branch.xid, XAResource.TMSUCCESS);
    }

    private int check(Message message) throws JMSException {
        int group = Integer.parseInt(message.getStringProperty("JMSXGroupID"));
        assertEquals(next[group]++, message.getIntProperty("n"), "next of group " + group);
        return group;
    }

    private void decide(Branch branch, boolean isCommit) throws Exception {
        if (isCommit) {
            branch.resource().commit(branch.xid, !branch.isPrepared);
        } else {
            branch.resource().rollback(branch.xid);
            branch.groups.forEach(group -> next[group]--);
        }
        branch.groups.forEach(group -> holder[group] = null);
        open.remove(branch);
    }

    /** No group may be stuck. */
    private void finish() throws Exception {
        for (Branch branch : List.copyOf(open)) {
            decide(branch, true);
        }
        for (Worker worker : workers.subList(1, workers.size())) {
            worker.consumer.close();
        }
        for (int left = GROUPS * EACH - Arrays.stream(next).sum(); left > 0; left--) {
            Message message = workers.getFirst().consumer.receive(TIMEOUT_MS);
            assertNotNull(message, "next=" + Arrays.toString(next));
            check(message);
        }
    }
}
