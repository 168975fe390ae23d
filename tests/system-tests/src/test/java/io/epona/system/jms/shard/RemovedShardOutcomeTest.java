package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaJms;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shard commits, and is removed before its response arrives. Reporting a rollback would make the application send a duplicate. */
@Extended
class RemovedShardOutcomeTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");

    private FrameProxy proxy;

    @BeforeEach
    void addShard() throws Exception {
        proxy = new FrameProxy(port(2));
        admin.shards().add(proxy.uri(), MoveOptions.DEFAULT);
        place("queue://orders", 2);
    }

    @AfterEach
    void closeProxy() throws Exception {
        proxy.close();
    }

    private void removeShardDuring(Runnable commit, int lostResponse) throws Exception {
        MessageConsumer consumer = connect(uri(0)).createSession().createConsumer(ORDERS);
        proxy.rule((isToBroker, template, frame) -> {
            if (template == lostResponse) {
                frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
            }
            return frame.limit();
        });
        FutureTask<Void> committing = new FutureTask<>(commit, null);
        new Thread(committing).start();
        assertEquals(List.of("committed"), receive(consumer, 1));
        admin.shards().drain(2, MoveOptions.DEFAULT);
        committing.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Test
    void shouldKeepTheOutcomeOfALocalCommitUnknown() throws Exception {
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        send(session, ORDERS, null, "committed");
        Runnable commit = () -> assertFails(ErrorCode.OUTCOME_UNKNOWN, "shard was removed", session::commit);

        removeShardDuring(commit, SendConfirmedDecoder.TEMPLATE_ID);

        commit.run();
        commit.run();

        send(session, ORDERS, null, "next");
        session.commit();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheOutcomeOfAOnePhaseCommitUnknown(boolean isRepeated) throws Exception {
        Xid xid = xid("branch");
        XASession session = connect(uri(0)).createXASession();
        XAResource resource = session.getXAResource();
        resource.start(xid, XAResource.TMNOFLAGS);
        send(session, ORDERS, null, "committed");
        resource.end(xid, XAResource.TMSUCCESS);
        Executable commit = () -> resource.commit(xid, true);

        removeShardDuring(
                () -> assertEquals(XAException.XAER_RMFAIL, codeOf(commit)), BranchResponseDecoder.TEMPLATE_ID);

        // Like a transaction manager, this retries until the client has closed its link to the shard.
        Executable retry = isRepeated ? commit : () -> resource.rollback(xid);
        AtomicInteger code = new AtomicInteger();
        ConditionPoller.await(() -> code.updateAndGet(last -> codeOf(retry)) != XAException.XAER_RMFAIL, TIMEOUT_MS);
        assertEquals(XAException.XA_HEURHAZ, code.get());
    }

    @Test
    void shouldTellTheOutcomeOfEachIndividualAcknowledgement() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("ackTimeoutMs", "1000"));
        Connection connection = connect(uri(0));
        CompletableFuture<JMSException> failure = new CompletableFuture<>();
        connection.setExceptionListener(e -> {
            if (ErrorCode.WRONG_SHARD.label().equals(e.getErrorCode())) {
                failure.complete(e);
            }
        });
        Session session = connection.createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE);
        send(session, ORDERS, null, "acknowledged");
        send(session, ORDERS, null, "overdue");
        MessageConsumer consumer = session.createConsumer(ORDERS);
        Message acknowledged = consumer.receive(TIMEOUT_MS);
        acknowledged.acknowledge();
        Message overdue = consumer.receive(TIMEOUT_MS);
        assertEquals(List.of("overdue"), receive(connect(uri(0)).createSession().createConsumer(ORDERS), 1));

        admin.shards().drain(2, MoveOptions.DEFAULT);
        // Shard 0 sends the map before this confirmation.
        send(session, new EponaQueue("other"), null, "m");
        assertFalse(failure.isDone());

        acknowledged.acknowledge();
        assertFails(ErrorCode.ACK_TIMED_OUT, "not acknowledged", overdue::acknowledge);
    }

    private static int codeOf(Executable call) {
        return assertThrows(XAException.class, call).errorCode;
    }
}
