package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.Queue;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** XA branches that are open while the shards change. */
@Extended
class ShardXaMoveTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final Queue LOCAL = new EponaQueue("local");

    private Xid xid;
    private XAResource early;

    /** When the shard is removed on which a branch has started in vain. */
    private enum Removal {
        DURING_START,
        BEFORE_END,
        DURING_END,
        BEFORE_PREPARE,
        DURING_PREPARE,
        NEVER
    }

    @Override
    void beforeSharding() throws Exception {
        xid = xid("branch");
        early = connect(uri(0)).createXASession().getXAResource();
    }

    @Test
    void shouldBeOneResourceManagerThroughAnyShardForClientsThatRoute() throws Exception {
        XAResource second = connect(uri(1)).createXASession().getXAResource();
        assertTrue(early.isSameRM(second));

        stop(0);
        XAResource duringOutage = connect(uri(1)).createXASession().getXAResource();
        restart(0);

        assertTrue(early.isSameRM(second) && early.isSameRM(duringOutage));
        assertFalse(second.isSameRM(
                connect(uri(1) + "?shardRouting=0").createXASession().getXAResource()));
    }

    @Test
    void shouldMoveWhileAClosedConnectionAwaitsTheCommitOfItsBranch() throws Exception {
        XAConnection connection = connect(uri(0));
        XASession session = connection.createXASession();
        XAResource resource = session.getXAResource();
        resource.start(xid, XAResource.TMNOFLAGS);
        send(session, LOCAL, null, "m");
        resource.end(xid, XAResource.TMSUCCESS);
        connection.close();

        admin.shards().add(uri(2), BOUNDED);
        admin.shards().move("queue://orders", List.of(1), false, BOUNDED);
        admin.shards().move("queue://orders", List.of(2), false, BOUNDED);

        resource.commit(xid, true);
        assertEquals(List.of(1L, 0L, 0L), backlogs());
    }

    @ParameterizedTest
    @EnumSource
    void shouldCommitABranchThatHasStartedOnAShardWhoseKeysThenMoved(Removal removal) throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(2))) {
            admin.shards().add(proxy.uri(), BOUNDED);
            place("queue://orders", 2);
            XASession session = connect(uri(0) + "?connectionsPerSocket=1").createXASession();
            XAResource resource = session.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            Step send = () -> send(session, ORDERS, null, "m");
            if (removal == Removal.DURING_START) {
                drainDuring(proxy, send);
            } else {
                moveDuring(proxy, send);
            }

            run(proxy, removal, Removal.BEFORE_END, Removal.DURING_END, () -> resource.end(xid, XAResource.TMSUCCESS));
            run(
                    proxy,
                    removal,
                    Removal.BEFORE_PREPARE,
                    Removal.DURING_PREPARE,
                    () -> assertEquals(XAResource.XA_OK, resource.prepare(xid)));
            resource.commit(xid, false);

            assertEquals(removal == Removal.NEVER ? List.of(1L, 0L, 0L) : List.of(1L, 0L), backlogs());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCommitABranchThatStartsOnADrainingShard(boolean isOnePhase) throws Exception {
        place("queue://orders", 1);
        XASession session = connect(uri(0)).createXASession();
        XAResource resource = session.getXAResource();
        send(session, ORDERS, "g", "first");
        resource.start(xid, XAResource.TMNOFLAGS);
        assertEquals(List.of("first"), receive(session.createConsumer(ORDERS), 1));
        // The drain waits for that message. The branch starts on its shard only at the end.
        BackgroundCall drain = new BackgroundCall(() -> admin.shards().drain(1, BOUNDED));
        try (EponaAdmin observer = EponaAdmin.connect(uri(0), Login.OPERATOR.user(), Login.PASSWORD)) {
            await(
                    () -> observer.shards().status().rules().stream()
                            .anyMatch(rule -> !rule.move().isEmpty()),
                    "drain has begun");
        }

        send(session, LOCAL, "g", "second");
        resource.end(xid, XAResource.TMSUCCESS);
        if (!isOnePhase) {
            assertEquals(XAResource.XA_OK, resource.prepare(xid));
        }
        resource.commit(xid, isOnePhase);

        drain.join();
        assertEquals(List.of(1L), backlogs());
        assertEquals(List.of("second"), receive(session.createConsumer(LOCAL), 1));
    }

    private interface Step {
        void run() throws Exception;
    }

    private void run(FrameProxy proxy, Removal removal, Removal before, Removal during, Step step) throws Exception {
        if (removal == before) {
            admin.shards().drain(2, BOUNDED);
        }
        if (removal == during) {
            drainDuring(proxy, step);
        } else {
            step.run();
        }
    }

    /** The shard's response is lost. */
    private void drainDuring(FrameProxy proxy, Step step) throws Exception {
        CountDownLatch responded = new CountDownLatch(1);
        proxy.rule((_, template, frame) -> {
            if (template == BranchResponseDecoder.TEMPLATE_ID) {
                frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
                responded.countDown();
            }
            return frame.limit();
        });
        FutureTask<Void> task = start(step, responded);
        admin.shards().drain(2, BOUNDED);
        task.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    /** The shard's response is late. */
    private void moveDuring(FrameProxy proxy, Step step) throws Exception {
        CountDownLatch responded = new CountDownLatch(1);
        Semaphore release = new Semaphore(0);
        proxy.rule((_, template, frame) -> {
            if (template == BranchResponseDecoder.TEMPLATE_ID && responded.getCount() > 0) {
                responded.countDown();
                release.acquireUninterruptibly();
            }
            return frame.limit();
        });
        FutureTask<Void> task = start(step, responded);
        try {
            admin.shards().move("queue://orders", List.of(0), false, BOUNDED);
        } finally {
            release.release();
        }
        task.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private static FutureTask<Void> start(Step step, CountDownLatch responded) throws InterruptedException {
        FutureTask<Void> task = new FutureTask<>(() -> {
            step.run();
            return null;
        });
        new Thread(task).start();
        assertTrue(responded.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        return task;
    }
}
