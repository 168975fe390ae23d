package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.wire.EndBranchDecoder;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

/** Races between the sockets of sessions that share an XA branch on shards. */
class ShardXaTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");

    @Test
    void shouldRollBackAfterAFailedPrepareWhileTheEndOfAJoinedSessionIsOnItsWay() throws Exception {
        Xid xid = xid("branch");
        try (FrameProxy proxy = new FrameProxy(port(0))) {
            XASession first = connect(uri(0)).createXASession();
            XASession joined = connect(proxy.uri() + "?earlyBranchEnds=1").createXASession();
            XAResource resource = first.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            send(first, ORDERS, null, "first");
            resource.end(xid, XAResource.TMSUSPEND);
            joined.getXAResource().start(xid, XAResource.TMJOIN);
            send(joined, ORDERS, null, "joined");
            CompletableFuture<Void> release = new CompletableFuture<>();
            proxy.rule((_, template, frame) -> {
                if (template == EndBranchDecoder.TEMPLATE_ID) {
                    release.join();
                }
                return frame.limit();
            });
            try {
                joined.getXAResource().end(xid, XAResource.TMSUCCESS);
                resource.end(xid, XAResource.TMFAIL);
                XAException failure = assertThrows(XAException.class, () -> resource.prepare(xid));
                assertEquals(XAException.XA_RBROLLBACK, failure.errorCode);

                resource.rollback(xid);
            } finally {
                release.complete(null);
            }

            // This send follows the joined session's end and its own rollback.
            send(joined, ORDERS, null, "later");
            assertEquals(List.of(1L, 0L), backlogs());
        }
    }

    @Test
    void shouldRollBackWhileAnotherThreadIsEndingTheBranch() throws Exception {
        Xid xid = xid("branch");
        try (FrameProxy proxy = new FrameProxy(port(0))) {
            XASession session = connect(proxy.uri() + "?earlyBranchEnds=0").createXASession();
            XAResource resource = session.getXAResource();
            resource.start(xid, XAResource.TMNOFLAGS);
            send(session, ORDERS, null, "undone");
            BackgroundCall end;
            BackgroundCall rollback;
            try (HeldFrame held = new HeldFrame(proxy, EndBranchDecoder.TEMPLATE_ID)) {
                end = new BackgroundCall(() -> resource.end(xid, XAResource.TMSUCCESS));
                held.await();
                rollback = new BackgroundCall(() -> resource.rollback(xid));
                rollback.awaitBlockedOrDone();
            }

            end.join();
            rollback.join();
            assertEquals(List.of(0L, 0L), backlogs());
        }
    }

    @Test
    void shouldCommitThroughAFailedConnectionThatHasNotUsedTheBranchsShard() throws Exception {
        place("queue://orders", 1);
        XAConnection failed = connect(uri(0) + "?connectionName=failed");
        CompletableFuture<JMSException> failure = new CompletableFuture<>();
        failed.setExceptionListener(failure::complete);
        XASession working = connect(uri(0)).createXASession();
        Map<Xid, XAResource> resources = new HashMap<>();
        for (byte i = 0; i < GROUPS; i++) {
            Xid xid = xid("branch" + i);
            resources.put(xid, failed.createXASession().getXAResource());
            working.getXAResource().start(xid, XAResource.TMNOFLAGS);
            send(working, ORDERS, null, "m");
            working.getXAResource().end(xid, XAResource.TMSUCCESS);
            working.getXAResource().prepare(xid);
        }
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.shards().forEachRow(0, "connections", "", rows::add);
        rows.removeIf(row -> !"failed".equals(row.get("name")));
        admin.closeConnection((String) rows.getFirst().get("connection"));
        failure.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);

        for (Map.Entry<Xid, XAResource> each : resources.entrySet()) {
            each.getValue().commit(each.getKey(), false);
        }

        assertEquals(List.of(0L, (long) GROUPS), backlogs());
    }
}
