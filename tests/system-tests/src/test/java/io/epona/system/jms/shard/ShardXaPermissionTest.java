package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.destination.EponaQueue;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.XASession;
import java.util.List;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;

/** Other users recover a branch that has sent to two shards. */
@Extended
class ShardXaPermissionTest extends ShardedJmsTest {
    private static final int SCAN = XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN;
    private static final List<Queue> QUEUES = List.of(new EponaQueue("local"), new EponaQueue("remote"));

    private XAResource resourceOf(Login login, EponaRuntime runtime) throws JMSException {
        return new EponaXAConnectionFactory(uri(0))
                .with(runtime)
                .createXAConnection(login.user(), Login.PASSWORD)
                .createXASession()
                .getXAResource();
    }

    @Test
    void shouldLeaveTheBranchToAUserWhoMaySend() throws Exception {
        place("queue://remote", 1);
        XASession session = connect(uri(0)).createXASession();
        Xid xid = xid("both");
        session.getXAResource().start(xid, XAResource.TMNOFLAGS);
        for (Queue queue : QUEUES) {
            send(session, queue, null, "order");
        }
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
        session.getXAResource().prepare(xid);
        stop(1);
        restart(1);

        try (EponaRuntime runtime = new EponaRuntime()) {
            XAResource stranger = resourceOf(Login.CONSUMER, runtime);
            assertEquals(List.of(), List.of(stranger.recover(SCAN)));
            assertEquals(
                    XAException.XAER_RMFAIL, assertThrows(XAException.class, () -> stranger.rollback(xid)).errorCode);
            assertEquals(
                    XAException.XAER_RMFAIL,
                    assertThrows(XAException.class, () -> stranger.commit(xid, false)).errorCode);

            XAResource recovery = resourceOf(Login.PRODUCER, runtime);
            assertEquals(List.of(xid), List.of(recovery.recover(SCAN)));
            recovery.commit(xid, false);
        }

        for (Queue queue : QUEUES) {
            assertEquals(
                    List.of("order"), receive(connect(uri(0)).createSession().createConsumer(queue), 1));
        }
    }
}
