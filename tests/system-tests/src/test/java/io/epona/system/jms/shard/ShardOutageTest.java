package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.DurableSubscriptionInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.NamedReplay;
import io.epona.jms.admin.Replay;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.ErrorCode;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XASession;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shard 1 is down, or is not the broker that the map names. */
@Extended
class ShardOutageTest extends ShardedJmsTest {
    private static final Queue REMOTE = new EponaQueue("remote");
    private static final Queue LOCAL = new EponaQueue("local");
    private static final Topic NEWS = new EponaTopic("news");
    private static final String SHORT_OUTAGE = "?resumeTimeoutMs=200";

    @BeforeEach
    void placeDestinations() throws JMSException {
        place("queue://remote", 1);
        place("topic://news", 0, 1);
    }

    @Test
    void shouldGoOnWithTheOtherShardAndReturnToThisOne() throws Exception {
        // If it stayed open, the report below could list it in the middle of its resume, without its session.
        try (Connection earlier = connect(uri(0))) {
            send(earlier.createSession(), REMOTE, null, "stored");
        }
        stop(1);
        Connection connection = connect(uri(0) + SHORT_OUTAGE);
        Session session = connection.createSession();
        MessageConsumer remote = session.createConsumer(REMOTE);

        assertFails(ErrorCode.SEND_TIMED_OUT, "shard=1", () -> send(session, REMOTE, null, "never stored"));
        send(session, LOCAL, null, "m");
        assertEquals(List.of("m"), receive(session.createConsumer(LOCAL), 1));
        connection.createSession().close();
        restart(1);

        assertEquals(List.of("stored"), receive(remote, 1));
        assertNull(remote.receiveNoWait());
        List<Long> sessions = new ArrayList<>();
        admin.shards().forEachRow(1, "connections", "", row -> sessions.add((Long) row.get("sessions")));
        assertEquals(Set.of(1L), Set.copyOf(sessions));
    }

    @Test
    void shouldOpenASessionOnAShardOnlyOnceItIsUsed() throws Exception {
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        long before = sessionsOn(1);
        Session other = connect(uri(0)).createSession();
        send(other, LOCAL, null, "m");
        send(session, LOCAL, null, "m");
        session.commit();
        assertEquals(before, sessionsOn(1));

        send(other, REMOTE, null, "m");
        send(session, REMOTE, null, "m");
        session.commit();

        assertEquals(before + 2, sessionsOn(1));
        assertEquals(List.of(2L, 2L), backlogs());
    }

    private long sessionsOn(int shard) throws JMSException {
        List<Long> sessions = new ArrayList<>();
        admin.shards().forEachRow(shard, "connections", "", row -> sessions.add((Long) row.get("sessions")));
        return sessions.stream().mapToLong(Long::longValue).sum();
    }

    @Test
    void shouldRollBackATransactionWhoseShardStaysDown() throws Exception {
        Session session = connect(uri(0) + SHORT_OUTAGE).createSession(Session.SESSION_TRANSACTED);
        send(session, LOCAL, null, "undone");
        send(session, REMOTE, null, "undone");
        stop(1);

        assertThrows(TransactionRolledBackException.class, session::commit);
        send(session, LOCAL, null, "done");
        session.commit();

        restart(1);
        assertEquals(List.of(1L, 0L), backlogs());
    }

    @Test
    void shouldOpenButNeitherCreateNorDeleteADurableSubscription() throws Exception {
        Session session = connect(uri(0) + SHORT_OUTAGE).createSession();
        session.createSharedDurableConsumer(NEWS, "old").close();
        stop(1);

        session.createSharedDurableConsumer(NEWS, "old").close();
        assertFails(ErrorCode.OUTCOME_UNKNOWN, "shard=1", () -> session.createSharedDurableConsumer(NEWS, "new"));
        assertFails(ErrorCode.OUTCOME_UNKNOWN, "shard=1", () -> session.unsubscribe("old"));

        restart(1);
        assertEquals(
                List.of("old"),
                admin.durableSubscriptions().list("").stream()
                        .map(DurableSubscriptionInfo::name)
                        .toList());
    }

    @Test
    void shouldNotBrowseAPartOfAQueue() throws Exception {
        place("queue://partitioned", 0, 1);
        admin.setQueueProperties("remote", true, Map.of("deadLetterQueue", "dead"));
        Session session = connect(uri(0) + SHORT_OUTAGE).createSession();
        stop(1);

        for (String queue : List.of("partitioned", "dead")) {
            assertFails(
                    ErrorCode.OUTCOME_UNKNOWN,
                    "shard=1",
                    () -> session.createBrowser(new EponaQueue(queue)).getEnumeration());
        }
    }

    @Test
    void shouldListInPartOnlyOnRequestAndChangeNothing() throws Exception {
        stop(1);

        assertFails(ErrorCode.SHARD_UNAVAILABLE, "shard=1", () -> admin.destinations(""));
        List<List<Integer>> leftOut = new ArrayList<>();
        admin.allowPartialResults(leftOut::add);
        assertFails(ErrorCode.SHARD_UNAVAILABLE, "shard=1", () -> admin.createQueue("new"));
        assertNull(admin.queue("new"));
        assertEquals(List.of(List.of(1)), leftOut);
    }

    @Test
    void shouldNotTakeAShardThatWasNeverReachedForAnOldOne() throws Exception {
        stop(1);
        Connection connection = connect(uri(0) + SHORT_OUTAGE);
        ErrorCode unreachable = ErrorCode.OUTCOME_UNKNOWN;
        Replay replay = Replay.ofQueue("remote", Instant.EPOCH);

        assertFails(unreachable, "shard=1", () -> EponaJms.isStored(connection, "ID:none"));
        try (EponaAdmin late = EponaAdmin.connect(uri(0) + SHORT_OUTAGE, Login.OPERATOR.user(), Login.PASSWORD)) {
            assertFails(unreachable, "shard=1", () -> late.shards().forEachRow(1, "status", "", _ -> {}));
            assertFails(unreachable, "shard=1", () -> late.replay(replay, _ -> {}));
        }
    }

    @Test
    void shouldKeepTheNameOfAReplayWhoseShardWasNeverReached() throws Exception {
        admin.setQueueProperties("remote", true, Map.of("retentionMs", "3600000"));
        Session session = connect(uri(0)).createSession();
        Message message = session.createTextMessage("m");
        session.createProducer(REMOTE).send(message);
        Replay replay = Replay.ofQueue("remote", Instant.ofEpochMilli(message.getJMSTimestamp()));
        stop(1);

        try (EponaAdmin late = EponaAdmin.connect(uri(0), Login.OPERATOR.user(), Login.PASSWORD)) {
            NamedReplay named = late.namedReplay("repair", replay);
            restart(1);
            long number = named.begin().number();

            assertEquals(
                    new NamedReplay.Start(number, true),
                    late.namedReplay("repair", replay).begin());
        }
    }

    @Test
    void shouldNotUseABrokerThatHasLostTheShardsData() throws Exception {
        stop(1);
        start(1, "empty");
        Session session = connect(uri(0) + "?resumeTimeoutMs=1000").createSession();

        assertFails(ErrorCode.SEND_TIMED_OUT, "broker is not a shard", () -> send(session, REMOTE, null, "m"));
        assertFails(ErrorCode.WRONG_SHARD, "lost the data", () -> admin.shards().add(uri(1), MoveOptions.DEFAULT));
    }

    @Test
    void shouldReplaceAShardThatHasLostItsDataWhileAClientIsConnected() throws Exception {
        Session session = connect(uri(0)).createSession();
        session.createSharedDurableConsumer(NEWS, "kept").close();
        send(session, REMOTE, null, "lost");
        stop(1);
        start(1, "empty");

        admin.shards().replace(1, MoveOptions.DEFAULT);

        send(session, REMOTE, null, "m");
        assertEquals(List.of("m"), receive(session.createConsumer(REMOTE), 1));
        List<Object> subscriptions = new ArrayList<>();
        admin.shards().forEachRow(1, "subscriptions", "", row -> subscriptions.add(row.get("subscription")));
        assertEquals(List.of("kept"), subscriptions);
        admin.shards().drain(1, MoveOptions.DEFAULT);
        assertEquals(Set.of(0), admin.shards().addresses().keySet());
    }

    @Test
    void shouldMarkAMessageAsRedeliveredWhenAnotherShardEndsItsConnection() throws Exception {
        Session session = connect(uri(0) + "?connectionName=closed").createSession(Session.CLIENT_ACKNOWLEDGE);
        send(session, REMOTE, null, "m");
        assertEquals(List.of("m"), receive(session.createConsumer(REMOTE), 1));
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.shards().forEachRow(0, "connections", "", rows::add);
        rows.removeIf(row -> !"closed".equals(row.get("name")));

        admin.closeConnection((String) rows.getFirst().get("connection"));

        Message again = connect(uri(0)).createSession().createConsumer(REMOTE).receive(TIMEOUT_MS);
        assertEquals(2, again.getIntProperty("JMSXDeliveryCount"));
    }

    @Test
    void shouldCommitAPreparedBranchWhoseOwnConnectionCannotReachItsShard() throws Exception {
        Xid xid = xid("branch");
        try (FrameProxy proxy = new FrameProxy(port(0))) {
            XASession session = connect(proxy.uri() + SHORT_OUTAGE).createXASession();
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            send(session, LOCAL, null, "m");
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            session.getXAResource().prepare(xid);
        }

        connect(uri(0)).createXASession().getXAResource().commit(xid, false);

        assertEquals(List.of(1L, 0L), backlogs());
    }

    @Test
    void shouldFailTheConnectionOnceAllShardsAreOverdue() throws Exception {
        Session session = connect(uri(0) + SHORT_OUTAGE + "&resumeForever=0").createSession();
        MessageConsumer consumer = session.createConsumer(LOCAL);

        stop(0);
        stop(1);

        assertFails(ErrorCode.CONNECT_FAILED, "could not be resumed", () -> consumer.receive(TIMEOUT_MS));
    }
}
