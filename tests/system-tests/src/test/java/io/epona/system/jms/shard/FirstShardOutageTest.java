package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.WelcomeDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.TemporaryTopic;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Shard 0 is down, and the application's destinations are on shard 1. */
class FirstShardOutageTest extends ShardedJmsTest {
    private static final Queue REMOTE = new EponaQueue("remote");
    private static final Topic NEWS = new EponaTopic("news");

    @BeforeEach
    void placeDestinations() throws JMSException {
        place("queue://remote", 1);
        place("topic://news", 1);
    }

    /** The URI names both shards. */
    private Connection connectToEither(String options) throws JMSException {
        return connect(uri(0) + ",127.0.0.1:" + port(1) + "?resumeTimeoutMs=200" + options);
    }

    @Test
    void shouldBrowseAndOpenADurableSubscription() throws Exception {
        Session before = connect(uri(0) + ",127.0.0.1:" + port(1)).createSession();
        before.createSharedDurableConsumer(NEWS, "old").close();
        send(before, NEWS, null, "published");
        send(before, REMOTE, null, "queued");
        stop(0);
        Session session = connectToEither("").createSession();

        Enumeration<?> browsed = session.createBrowser(REMOTE).getEnumeration();
        MessageConsumer subscriber = session.createSharedDurableConsumer(NEWS, "old");

        assertEquals("queued", ((Message) browsed.nextElement()).getBody(String.class));
        assertEquals(List.of(), Collections.list(browsed));
        assertEquals(List.of("published"), receive(subscriber, 1));
        assertFails(ErrorCode.OUTCOME_UNKNOWN, "shard=0", () -> session.createSharedDurableConsumer(NEWS, "new"));
        assertFails(
                ErrorCode.OUTCOME_UNKNOWN, "shard=0", () -> session.createSharedDurableConsumer(NEWS, "old", "a = 1"));
        restart(0);
        send(session, NEWS, null, "later");
        assertEquals(List.of("later"), receive(subscriber, 1));
        assertNull(subscriber.receiveNoWait());
        // Its link to shard 0 has meanwhile tried the URI's other host, too.
        send(before, new EponaQueue("local"), null, "m");
        assertEquals(1, backlogs().getFirst());
    }

    @Test
    @Extended
    void shouldReplyToATemporaryQueueDuringAndAfterTheOutage() throws Exception {
        stop(0);
        Session requester = connectToEither("&temporaryFailover=1").createSession();
        Session service = connectToEither("").createSession();
        TemporaryQueue replies = requester.createTemporaryQueue();
        MessageConsumer consumer = requester.createConsumer(replies);
        Message request = requester.createMessage();
        request.setJMSReplyTo(replies);
        requester.createProducer(REMOTE).send(request);

        Message received = service.createConsumer(REMOTE).receive(TIMEOUT_MS);
        send(service, received.getJMSReplyTo(), null, "during");
        restart(0);
        send(connect(uri(0)).createSession(), received.getJMSReplyTo(), "group", "after");

        assertEquals(List.of("during", "after"), receive(consumer, 2));
        consumer.close();
        replies.delete();
        assertThrows(JMSException.class, () -> send(service, received.getJMSReplyTo(), null, "late"));
    }

    @Test
    @Extended
    void shouldNotRemoveAShardThatHasATemporaryDestination() throws Exception {
        stop(0);
        Session session = connectToEither("&temporaryFailover=1").createSession();
        TemporaryTopic topic = session.createTemporaryTopic();
        MessageConsumer subscriber = session.createConsumer(topic);
        restart(0);
        place("queue://remote", 0);
        place("topic://news", 0);

        List<Object> kinds = new ArrayList<>();
        admin.shards().forEachRow(1, "shardBacklog", "", row -> kinds.add(row.get("kind")));
        assertEquals(List.of("temporary"), kinds);
        assertThrows(JMSException.class, () -> admin.shards().drain(1, IMPATIENT));

        send(session, topic, null, "m");
        assertEquals(List.of("m"), receive(subscriber, 1));
        subscriber.close();
        topic.delete();
        admin.shards().drain(1, MoveOptions.DEFAULT);
        assertEquals(Set.of(0), admin.shards().addresses().keySet());
    }

    @Test
    @Extended
    void shouldKeepTemporaryDestinationsOnShardZeroByDefault() throws Exception {
        stop(0);
        Session session = connectToEither("").createSession();

        assertFails(ErrorCode.OUTCOME_UNKNOWN, "shard=0", session::createTemporaryQueue);
    }

    @Test
    @Extended
    void shouldNotFailOverWhileShardZeroIsStillConnecting() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(0))) {
            admin.shards().readdress(Map.of(0, proxy.uri()));
            TemporaryQueue[] replies = new TemporaryQueue[1];
            Session requester;
            BackgroundCall creation;
            try (HeldFrame held = new HeldFrame(proxy, WelcomeDecoder.TEMPLATE_ID)) {
                requester = connect(uri(1) + "?temporaryFailover=1").createSession();
                held.await();
                creation = new BackgroundCall(() -> replies[0] = requester.createTemporaryQueue());
                creation.awaitWaitingOrDone();
            }
            creation.join();

            send(connect(uri(0) + "?shardRouting=0").createSession(), replies[0], null, "reply");
            assertEquals(List.of("reply"), receive(requester.createConsumer(replies[0]), 1));
            requester.close();
        }
    }
}
