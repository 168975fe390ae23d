package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.ErrorCode;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import jakarta.jms.XASession;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Sends, consumers and transactions on shards that are all up. */
@Extended
class ShardRoutingTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final Queue REMOTE = new EponaQueue("remote");
    private static final Queue LOCAL = new EponaQueue("local");

    @Override
    boolean hasAmqp(int shard) {
        return shard == 1;
    }

    @BeforeEach
    void placeQueues() throws JMSException {
        place("queue://orders", 0, 1);
        place("queue://remote", 1);
    }

    @Test
    void shouldPartitionByGroupAndShowOneQueue() throws Exception {
        Session session = connect(uri(1)).createSession();
        sendToGroups(session, ORDERS, "m");

        assertTrue(backlogs().stream().allMatch(count -> count > 0), "backlogs=" + backlogs());
        assertEquals(GROUPS, admin.queue("orders").messages());
        Enumeration<?> browsed = session.createBrowser(ORDERS).getEnumeration();
        assertEquals(GROUPS, Collections.list(browsed).size());
        assertFails(ErrorCode.DESTINATION_IN_USE, "orders", () -> admin.deleteQueue("orders", false));
        assertEquals(3, admin.purge("orders", "", 3, _ -> {}).count());
        assertEquals(GROUPS - 3, admin.deleteQueue("orders", true));
    }

    @Test
    void shouldSpreadUngroupedMessagesOnlyIfTheRuleIsUnordered() throws Exception {
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        sendInTransactions(session);
        assertTrue(backlogs().contains(0L), "backlogs=" + backlogs());
        admin.deleteQueue("orders", true);

        admin.shards().move("queue://orders", List.of(0, 1), true, MoveOptions.DEFAULT);
        await(
                () -> {
                    sendInTransactions(session);
                    return !backlogs().contains(0L);
                },
                "both shards have messages");
    }

    private static void sendInTransactions(Session session) throws JMSException {
        for (int i = 1; i <= 500; i++) {
            send(session, ORDERS, null, "m");
            if (i % 50 == 0) {
                session.commit();
            }
        }
    }

    @Test
    void shouldLeaveNoMessageWithAnIdleConsumerThatHasNoPrefetch() throws Exception {
        Session session = connect(uri(0) + "?prefetchMessages=0").createSession();
        sendToGroups(session, ORDERS, "m");
        MessageConsumer idle = session.createConsumer(ORDERS);

        receive(idle, 1);

        await(() -> admin.queue("orders").inFlight() == 0, "surplus is returned");
        for (int left = GROUPS - 1; left > 0; left--) {
            Message message = idle.receiveNoWait();
            assertFalse(message.getJMSRedelivered());
        }
        assertNull(idle.receiveNoWait());
    }

    @Test
    void shouldGiveAConsumerWithoutPrefetchTheDeliveryRateOfEachShard() throws Exception {
        // Each shard has one token while the test runs.
        admin.setQueueProperties("orders", true, Map.of("deliveryRate", "0.0001"));
        Session session = connect(uri(0) + "?prefetchMessages=0").createSession();
        sendToGroups(session, ORDERS, "m");
        MessageConsumer consumer = session.createConsumer(ORDERS);

        receive(consumer, 2);

        assertNull(consumer.receiveNoWait());
    }

    @Test
    void shouldCommitAndRollBackAcrossShards() throws Exception {
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(REMOTE);
        send(session, REMOTE, null, "request");
        session.commit();

        receive(consumer, 1);
        send(session, LOCAL, null, "undone");
        session.rollback();
        assertEquals(List.of(0L, 1L), backlogs());

        receive(consumer, 1);
        send(session, LOCAL, null, "done");
        session.commit();
        assertEquals(List.of(1L, 0L), backlogs());
    }

    @Test
    void shouldRollBackAllShardsIfOneRejects() throws Exception {
        admin.setQueueProperties("remote", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        send(session, REMOTE, null, "fills it");
        session.commit();

        send(session, LOCAL, null, "m");
        send(session, REMOTE, null, "m");

        assertFails(ErrorCode.TRANSACTION_ROLLED_BACK, "destination is full", session::commit);
        assertEquals(List.of(0L, 1L), backlogs());
    }

    @Test
    void shouldRecoverAndCommitAnXaBranchOfSeveralShardsAfterRestarts() throws Exception {
        Xid xid = xid("branch");
        try (EponaRuntime runtime = new EponaRuntime()) {
            XASession session = new EponaXAConnectionFactory(uri(1))
                    .with(runtime)
                    .createXAConnection(USER, Login.PASSWORD)
                    .createXASession();
            session.getXAResource().start(xid, XAResource.TMNOFLAGS);
            sendToGroups(session, ORDERS, "m");
            session.getXAResource().end(xid, XAResource.TMSUCCESS);
            assertEquals(XAResource.XA_OK, session.getXAResource().prepare(xid));
        }
        stop(1);
        restart(1);
        XAResource resource = connect(uri(0)).createXASession().getXAResource();

        assertEquals(List.of(xid), List.of(resource.recover(XAResource.TMSTARTRSCAN)));
        assertTrue(resource.isSameRM(connect(uri(1)).createXASession().getXAResource()));
        resource.commit(xid, false);
        assertEquals(GROUPS, admin.queue("orders").messages());
    }

    @Test
    void shouldReplyToATemporaryQueueAndFindDeadLettersOnAnyShard() throws Exception {
        admin.setQueueProperties("remote", true, Map.of("maxDeliveries", "1", "deadLetterQueue", "dead"));
        Session requester = connect(uri(1)).createSession();
        TemporaryQueue replies = requester.createTemporaryQueue();
        send(requester, REMOTE, null, "poison");
        Session service = connect(uri(1)).createSession(Session.SESSION_TRANSACTED);

        receive(service.createConsumer(REMOTE), 1);
        service.rollback();
        assertEquals(List.of("poison"), receive(service.createConsumer(new EponaQueue("dead")), 1));
        send(service, replies, null, "reply");
        service.commit();

        assertEquals(List.of("reply"), receive(requester.createConsumer(replies), 1));
    }

    @Test
    void shouldLetAClientThatCannotRouteUseOnlyWhatIsWholeOnItsShard() throws Exception {
        Session session = connect(uri(1) + "?shardRouting=0").createSession();
        send(session, REMOTE, null, "m");
        assertEquals(List.of("m"), receive(session.createConsumer(REMOTE), 1));

        String first = "shard=0 address=" + uri(0);
        assertFails(ErrorCode.NOT_SUPPORTED, first, () -> send(session, LOCAL, null, "m"));
        assertFails(
                ErrorCode.NOT_SUPPORTED,
                first,
                () -> session.createProducer(LOCAL).send(session.createMessage(), DeliveryMode.NON_PERSISTENT, 4, 0));
        assertFails(ErrorCode.NOT_SUPPORTED, first, session::createTemporaryQueue);
        assertFails(ErrorCode.NOT_SUPPORTED, first, () -> session.createConsumer(new EponaTopic("#")));
        assertFails(ErrorCode.NOT_SUPPORTED, "several shards", () -> session.createConsumer(ORDERS));
        assertFails(ErrorCode.NOT_SUPPORTED, "several shards", () -> session.createBrowser(ORDERS));
        assertFails(
                ErrorCode.NOT_SUPPORTED, "several shards", () -> session.createConsumer(new EponaQueue("DLQ.remote")));
    }

    @Test
    void shouldLetAnAmqpClientUseOnlyWhatIsWholeOnItsShard() throws Exception {
        try (Connection connection =
                new JmsConnectionFactory("amqp://127.0.0.1:" + amqpPort(1)).createConnection(USER, Login.PASSWORD)) {
            connection.start();
            Session session = connection.createSession();
            MessageProducer anonymous = session.createProducer(null);

            String first = "shard=0 address=" + uri(0);
            assertRefused(first, () -> session.createProducer(LOCAL));
            assertRefused(first, () -> anonymous.send(LOCAL, session.createMessage()));
            assertRefused(first, () -> session.createConsumer(LOCAL));
            assertRefused(first, session::createTemporaryQueue);
            assertRefused("several shards", () -> session.createProducer(ORDERS));
            assertRefused("several shards", () -> anonymous.send(ORDERS, session.createMessage()));
            assertRefused("several shards", () -> session.createConsumer(ORDERS));
            assertRefused(
                    "several shards",
                    () -> session.createBrowser(ORDERS).getEnumeration().hasMoreElements());
            assertEquals(List.of(0L, 0L), backlogs());

            send(session, REMOTE, null, "m");
            assertEquals(List.of("m"), receive(session.createConsumer(REMOTE), 1));
        }
    }

    private static void assertRefused(String text, Executable call) {
        String message = assertThrows(JMSException.class, call).getMessage();
        assertTrue(message.contains(ErrorCode.NOT_SUPPORTED.label()) && message.contains(text), message);
    }

    @Test
    void shouldRejectWhatPartitioningCannotSupport() throws Exception {
        assertFails(
                ErrorCode.NOT_SUPPORTED,
                "exclusive",
                () -> admin.setQueueProperties("orders", true, Map.of("exclusive", "true")));
        admin.setQueueProperties("remote", true, Map.of("lastValueKey", "key"));
        assertFails(ErrorCode.NOT_SUPPORTED, "lastValueKey", () -> place("queue://remote", 0, 1));
        assertFails(ErrorCode.ILLEGAL_STATE, "rules overlap", () -> place("queue://*", 1));
        assertFails(ErrorCode.ILLEGAL_STATE, "no such shard", () -> place("queue://other", 7));

        assertEquals(
                List.of(
                        new ShardStatus.Rule("queue://orders", List.of(0, 1), false, ""),
                        new ShardStatus.Rule("queue://remote", List.of(1), false, "")),
                admin.shards().status().rules());
    }

    @Test
    void shouldRouteOnlyBetweenDestinationsThatShareTheirPlacement() throws Exception {
        place("queue://bills.#", 0, 1);
        assertFails(
                ErrorCode.NOT_SUPPORTED,
                "same shard",
                () -> admin.setQueueProperties("bills.new", true, Map.of("route.a", "copy queue://audit")));
        admin.setQueueProperties("bills.new", true, Map.of("route.a", "copy queue://bills.audit"));
        admin.setTopicProperties("news.#", true, Map.of("route.a", "copy queue://archive.{name}"));
        assertFails(ErrorCode.NOT_SUPPORTED, "same shard", () -> place("queue://archive.news.eu", 1));

        Session session = connect(uri(0)).createSession();
        for (int group = 0; group < GROUPS; group++) {
            Message message = session.createTextMessage("m");
            message.setStringProperty("JMSXGroupID", "g" + group);
            session.createProducer(new EponaQueue("bills.new")).send(message);
        }

        assertEquals(GROUPS, admin.queue("bills.audit").messages());
    }

    @Test
    void shouldDetectDuplicatesOnAPartitionedQueueWithAndWithoutAGroup() throws Exception {
        place("queue://orders", 0, 1);
        Queue orders = new EponaQueue("orders");
        for (int attempt = 0; attempt < 2; attempt++) {
            Session session = connect(uri(0)).createSession();
            Message message = session.createTextMessage("m");
            message.setStringProperty("JMS_Epona_DuplicateId", "ungrouped");
            session.createProducer(orders).send(message);
            for (int group = 0; group < GROUPS; group++) {
                message.setStringProperty("JMS_Epona_DuplicateId", "id" + group);
                message.setStringProperty("JMSXGroupID", "g" + group);
                session.createProducer(orders).send(message);
            }
        }

        assertEquals(GROUPS + 1, admin.queue("orders").messages());
    }

    @Test
    void shouldKeepAReceivedMessageThatReturnsToAPartitionedQueue() throws Exception {
        place("queue://orders", 0, 1);
        Queue orders = new EponaQueue("orders");
        Session session = connect(uri(1)).createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(orders);
        Message message = session.createTextMessage("m");
        message.setStringProperty("JMS_Epona_DuplicateId", "retried");

        for (int attempt = 0; attempt < 3; attempt++) {
            session.createProducer(orders).send(message);
            session.commit();
            message = consumer.receive(TIMEOUT_MS);
            assertNotNull(message);
        }
    }

    @Test
    void shouldDeleteOrReplaceNoPartOfASubscriptionThatIsInUseOnOneShard() throws Exception {
        place("topic://news", 0, 1);
        Topic news = new EponaTopic("news");
        Session session = connect(uri(0) + "?prefetchMessages=0").createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer = session.createSharedDurableConsumer(news, "archive");
        sendToGroups(session, news, "m");
        List<Long> before = backlogs();
        receive(consumer, 1);
        consumer.close();

        assertFails(ErrorCode.SUBSCRIPTION_IN_USE, "archive", () -> session.unsubscribe("archive"));
        assertFails(
                ErrorCode.SUBSCRIPTION_IN_USE,
                "archive",
                () -> session.createSharedDurableConsumer(news, "archive", "a = 1"));

        assertEquals(before, backlogs());
    }

    @Test
    void shouldGrantAClientIdOnce() throws Exception {
        connect(uri(0) + "?clientId=billing");

        assertThrows(InvalidClientIDException.class, () -> connect(uri(1) + "?clientId=billing"));
    }

    @Test
    void shouldDeleteATopicUnlessItHasSubscriptionsOfItsOwn() throws Exception {
        Session session = connect(uri(0)).createSession();
        session.createSharedDurableConsumer(new EponaTopic("prices.*"), "all");
        MessageConsumer own = session.createConsumer(new EponaTopic("prices.eu"));
        assertFails(ErrorCode.DESTINATION_IN_USE, "prices.eu", () -> admin.deleteTopic("prices.eu", false));
        own.close();
        admin.createTopic("prices.eu");

        admin.deleteTopic("prices.eu", false);

        assertNull(admin.topic("prices.eu"));
    }
}
