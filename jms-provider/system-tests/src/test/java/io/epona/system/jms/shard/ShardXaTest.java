package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.EndBranchDecoder;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.Queue;
import jakarta.jms.XASession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

/** Races between the sockets of sessions that share an XA branch on shards. */
class ShardXaTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");

    @Test
    void shouldRollBackAfterAFailedPrepareWhileTheEndOfAJoinedSessionIsOnItsWay() throws Exception {
        Xid xid = BranchXid.of(1, new byte[] {1}, new byte[] {1});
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
            proxy.rule((isToBroker, template, frame) -> {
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
}
