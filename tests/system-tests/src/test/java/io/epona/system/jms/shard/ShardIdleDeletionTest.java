package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Retention;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.protocol.ErrorCode;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each shard deletes its own part of an idle destination. */
@Extended
class ShardIdleDeletionTest extends ShardedJmsTest {
    private static final Map<String, String> SOON = Map.of("autoDeleteAfterMs", "1000");

    @BeforeEach
    void placeQueues() throws JMSException {
        place("queue://orders", 0, 1);
        place("queue://remote", 1);
    }

    @Override
    DestinationSettings destinations(int shard) {
        return DestinationSettings.DEFAULT.with(new DestinationSettings.Rule(
                NamePattern.of("retained"),
                DeliveryPolicy.DEFAULT,
                DestinationSettings.DEFAULT.limits("retained"),
                new Retention(86_400_000, 0)));
    }

    /** Null if the shard has no part of the queue. */
    private DestinationInfo part(int shard, String queue) throws JMSException {
        try (EponaAdmin own =
                EponaAdmin.connect(uri(shard) + "?shardRouting=0", Login.OPERATOR.user(), Login.PASSWORD)) {
            return own.queue(queue);
        }
    }

    /** Returns once both shards have deleted what was idle before the call. */
    private void awaitSweep() throws Exception {
        admin.setQueueProperties("marker", true, Map.of("autoDeleteAfterMs", "1500"));
        await(() -> admin.queue("marker") == null, "idle queue is deleted on all shards");
    }

    @Test
    void shouldDeleteOnlyThePartsThatHaveNoMessageOrTransaction() throws Exception {
        Session session = connect(uri(0)).createSession();
        Session transacted = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        Queue remote = session.createQueue("remote");
        Queue orders = session.createQueue("orders");
        send(session, remote, null, "before");
        sendToGroups(transacted, orders, "m");
        admin.setQueueProperties("remote", true, SOON);
        admin.setQueueProperties("orders", true, SOON);

        awaitSweep();

        assertNull(part(0, "remote"));
        transacted.commit();
        assertEquals(GROUPS, admin.queue("orders").messages());
        admin.setQueueProperties("remote", false, Map.of("maxDeliveries", "3"));
        assertEquals("3", part(0, "remote").properties().get("maxDeliveries"));
        MessageConsumer consumer = session.createConsumer(remote);
        send(session, remote, null, "after");
        assertEquals(List.of("before", "after"), receive(consumer, 2));
    }

    @Test
    void shouldKeepAQueueWhoseRetainedHistoryIsOnAFormerShard() throws Exception {
        Instant past = Instant.parse("2025-01-01T00:00:00Z");
        Session session = connect(uri(0)).createSession();
        Queue retained = session.createQueue("retained");
        send(session, retained, null, "m");
        try (MessageConsumer consumer = session.createConsumer(retained)) {
            receive(consumer, 1);
        }
        place("queue://retained", 1);
        admin.setQueueProperties("retained", false, SOON);

        awaitSweep();

        send(session, retained, null, "m");
        assertFails(
                ErrorCode.ILLEGAL_STATE,
                "before the retained history",
                () -> admin.replay(Replay.ofQueue("retained", past), _ -> {}));
    }

    @Test
    void shouldKeepThePropertiesOfAPartWhileAnotherIsInUse() throws Exception {
        Session session = connect(uri(0)).createSession();
        Queue orders = session.createQueue("orders");
        send(session, orders, "g0", "keeps one part in use");
        admin.setQueueProperties("orders", true, Map.of("autoDeleteAfterMs", "1000", "duplicateIdKey", "orderId"));

        awaitSweep();

        for (int i = 0; i < 2 * GROUPS; i++) {
            TextMessage message = session.createTextMessage("sent twice");
            message.setStringProperty("JMSXGroupID", "g" + i % GROUPS);
            message.setIntProperty("orderId", i % GROUPS);
            session.createProducer(orders).send(message);
        }
        assertEquals(1 + GROUPS, admin.queue("orders").messages());
    }
}
