package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.jms.admin.DurableSubscriptionInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.Shards;
import io.epona.protocol.ErrorCode;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.Test;

/** The checks that precede an add, a move and a drain. Only shards 0 and 1 serve AMQP. */
@Extended
class ShardChangeCheckTest extends ShardedJmsTest {
    private static final String JOBS = "queue://jobs";
    private static final List<Integer> BOTH = List.of(0, 1);
    private static final int SMALL_HEAP = 1024 * 1024;

    private boolean isHeapSmall;

    @Override
    boolean hasAmqp(int shard) {
        return shard < 2;
    }

    @Override
    BrokerBuilder configure(BrokerBuilder builder) {
        return isHeapSmall ? builder.budgets(Budgets.ofProcess().withHeap(SMALL_HEAP)) : builder;
    }

    private static void assertOnly(String regex, List<String> lines) {
        assertLinesMatch(List.of(regex), lines);
    }

    @Test
    void shouldRefuseToCutOffAGatewayConsumerUnlessAllowed() throws Exception {
        Shards shards = admin.shards();
        shards.add(uri(2), BOUNDED);
        try (Connection amqp =
                new JmsConnectionFactory("amqp://127.0.0.1:" + amqpPort(0)).createConnection(USER, Login.PASSWORD)) {
            Session session = amqp.createSession();
            session.createConsumer(session.createQueue("jobs"));
            long version = shards.status().version();
            List<String> lines = new ArrayList<>();
            MoveOptions forced = new MoveOptions(BOUNDED.timeout(), true, lines::add);

            assertFails(ErrorCode.ILLEGAL_STATE, "several shards", () -> shards.move(JOBS, BOTH, false, forced));
            assertFails(ErrorCode.ILLEGAL_STATE, "no port", () -> place(JOBS, 2));
            assertOnly(
                    ".*must connect.*amqp.*newShard=1",
                    shards.checkMove(JOBS, List.of(1), false).warnings());
            assertEquals(version, shards.status().version());

            place("queue://other", 0, 1);
            shards.allowingCutOff().move(JOBS, BOTH, false, forced);
            assertTrue(lines.getFirst().startsWith("warning: consumer cannot route"), lines.toString());
        }
    }

    @Test
    void shouldWarnOfHistoryUnmovableMessagesAndFullTargets() throws Exception {
        admin.setQueueProperties("jobs", true, Map.of("retentionMs", "3600000"));
        admin.setQueueProperties("limited", true, Map.of("maxMessages", "" + (GROUPS - 1)));
        place("queue://limited", 0, 1);
        Session session = connect(uri(0)).createSession();
        sendToGroups(session, session.createQueue("limited"), "text");
        MessageProducer producer = session.createProducer(session.createQueue("jobs"));
        producer.setDisableMessageID(true);
        producer.send(session.createMessage());
        session.createConsumer(session.createTopic("news"));
        send(session, session.createTopic("news"), null, "text");
        Shards shards = admin.shards();

        assertOnly(
                "history stays behind.*jobs.*",
                shards.checkMove(JOBS, List.of(1), false).warnings());
        assertLinesMatch(
                List.of("messages cannot move.*neither a group nor an id.*", "history cannot be replayed.*"),
                shards.checkMove(JOBS, BOTH, false).warnings());
        assertOnly(
                "messages cannot move.*not durable.*",
                shards.checkMove("topic://news", BOTH, false).warnings());
        assertOnly(
                "target has no room.*limited shard=0 estimatedMessages=16 .*",
                shards.checkDrain(1).warnings());
        receive(session.createConsumer(session.createQueue("limited")), 1);
        await(() -> shards.checkDrain(1).warnings().isEmpty(), "backlog fits");
    }

    @Test
    void shouldWarnOfATargetWhoseHeapIsFull() throws Exception {
        stop(1);
        isHeapSmall = true;
        restart(1);
        Shards shards = admin.shards();
        assertEquals(List.of(), shards.checkMove(JOBS, BOTH, false).warnings());
        place("queue://filler.#", 1);
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);

        for (int i = 0; i < 1_000; i++) {
            send(session, session.createQueue("filler." + i), null, "m");
        }
        assertFails(ErrorCode.TRANSACTION_ROLLED_BACK, "heap", session::commit);

        assertOnly(
                "target has little or no room in its heap.*shard=1 usedBytes=.*",
                shards.checkMove(JOBS, BOTH, false).warnings());
    }

    @Test
    void shouldCorrectTheDefinitionsThatHaveChangedSinceTheyWereCopiedToANewShard() throws Exception {
        // The third broker gets the copies that an add makes before clients learn of the shard.
        for (int broker : List.of(0, 2)) {
            Session session = connect(uri(broker)).createSession();
            for (String name : List.of("kept", "deleted")) {
                session.createSharedDurableConsumer(session.createTopic("news"), name)
                        .close();
            }
            try (EponaAdmin each = EponaAdmin.connect(uri(broker), Login.OPERATOR.user(), Login.PASSWORD)) {
                each.createQueue("gone");
                each.setQueueProperties("jobs", true, Map.of("maxMessages", "5"));
            }
        }
        Session session = connect(uri(0)).createSession();
        session.unsubscribe("deleted");
        admin.deleteQueue("gone", false);
        admin.setQueueProperties("jobs", true, Map.of("maxMessages", "7"));

        admin.shards().add(uri(2), BOUNDED);

        assertEquals(List.of(), admin.shards().definitionDifferences());
        assertEquals(List.of(), admin.destinations("gone"));
        place("topic://news", 2);
        assertEquals(List.of("kept"), subscriptions());
    }

    @Test
    void shouldCorrectACopyThatHasMissedARedefinitionWhenTheAddIsRepeated() throws Exception {
        admin.shards().drain(1, BOUNDED);
        Session routing = connect(uri(0)).createSession();
        Topic news = routing.createTopic("news");
        routing.createSharedDurableConsumer(news, "archive").close();
        routing.createSharedDurableConsumer(news, "archive", "a = 1").close();
        admin.shards().add(uri(2), BOUNDED);
        Session direct = connect(uri(0) + "?shardRouting=0").createSession();
        direct.createSharedDurableConsumer(news, "archive", "a = 2").close();

        admin.shards().add(uri(2), BOUNDED);

        assertEquals(List.of(), admin.shards().definitionDifferences());
        assertEquals("a = 2", admin.durableSubscriptions().find("", "archive").selector());
    }

    @Test
    void shouldNotBringBackASubscriptionThatAClientWithoutRoutingHasDeleted() throws Exception {
        Session routing = connect(uri(0)).createSession();
        Topic news = routing.createTopic("news");
        routing.createSharedDurableConsumer(news, "deleted").close();
        routing.createSharedDurableConsumer(news, "recreated").close();
        routing.unsubscribe("recreated");
        Session direct = connect(uri(0) + "?shardRouting=0").createSession();
        direct.unsubscribe("deleted");
        direct.createSharedDurableConsumer(news, "recreated").close();

        place("topic://news", 1);

        assertEquals(List.of("recreated"), subscriptions());
        send(routing, news, null, "after");
        assertEquals(List.of("after"), receive(routing.createSharedDurableConsumer(news, "recreated"), 1));
    }

    private List<String> subscriptions() throws JMSException {
        return admin.durableSubscriptions().list("").stream()
                .map(DurableSubscriptionInfo::name)
                .toList();
    }
}
