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
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.Full;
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

/**
 * A shard commits, and is removed before its response arrives. Reporting a rollback would make the application send a
 * duplicate.
 */
@Extended
class RemovedShardOutcomeTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final Queue OTHER = new EponaQueue("other");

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
        proxy.rule((_, template, frame) -> {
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

    /** It takes the shards 10 s to finish a transaction without its client. */
    @Full
    @Test
    void shouldGoOnAfterTheCoordinatorOfAWaitingCommitWasRemoved() throws Exception {
        try (FrameProxy coordinator = new FrameProxy(port(1))) {
            admin.shards().readdress(Map.of(1, coordinator.uri()));
            place("queue://other", 1);
            Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
            send(session, OTHER, null, "committed");
            send(session, ORDERS, null, "committed");
            coordinator.rule(losingCommitResponse());
            FutureTask<Void> committing =
                    new FutureTask<>(() -> assertFails(ErrorCode.OUTCOME_UNKNOWN, "removed", session::commit), null);
            new Thread(committing).start();
            Session receiving = connect(uri(0)).createSession();
            assertEquals(List.of("committed"), receive(receiving.createConsumer(OTHER), 1));

            admin.shards().drain(1, MoveOptions.DEFAULT);

            committing.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertFails(ErrorCode.OUTCOME_UNKNOWN, "removed", session::commit);
            session.rollback();
            send(session, ORDERS, null, "next");
            session.commit();
            assertEquals(List.of("committed", "next"), receive(receiving.createConsumer(ORDERS), 2));
            receiving.close();
            session.close();
        }
    }

    @Full
    @Test
    void shouldStillLearnTheOutcomeOfACommitThatDidNotUseTheRemovedShard() throws Exception {
        place("queue://orders", 1);
        try (FrameProxy coordinator = new FrameProxy(port(0));
                Connection connection = connect(coordinator.uri() + "?requestTimeoutMs=5000")) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            // This gives the session a part on every shard.
            MessageConsumer consumer = session.createConsumer(ORDERS);
            send(session, OTHER, null, "committed");
            send(session, ORDERS, null, "committed");
            coordinator.rule(losingCommitResponse());
            assertFails(ErrorCode.OUTCOME_UNKNOWN, "", session::commit);

            admin.shards().drain(2, MoveOptions.DEFAULT);

            // Shard 0 sends the map before this confirmation.
            send(connection.createSession(), OTHER, null, "m");
            session.commit();
            assertEquals(List.of("committed"), receive(consumer, 1));
        }
    }

    /** Drops the response to a coordinator's first commit, which is the request after its prepare. */
    private static FrameProxy.Rule losingCommitResponse() {
        AtomicInteger requests = new AtomicInteger();
        return (_, template, frame) -> {
            if (template == CompleteBranchDecoder.TEMPLATE_ID) {
                requests.incrementAndGet();
            } else if (template == BranchResponseDecoder.TEMPLATE_ID && requests.get() == 2) {
                frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
            }
            return frame.limit();
        };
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
        ConditionPoller.await(() -> code.updateAndGet(_ -> codeOf(retry)) != XAException.XAER_RMFAIL, TIMEOUT_MS);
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
        send(session, OTHER, null, "m");
        assertFalse(failure.isDone());

        acknowledged.acknowledge();
        assertFails(ErrorCode.ACK_TIMED_OUT, "not acknowledged", overdue::acknowledge);
    }

    private static int codeOf(Executable call) {
        return assertThrows(XAException.class, call).errorCode;
    }
}
