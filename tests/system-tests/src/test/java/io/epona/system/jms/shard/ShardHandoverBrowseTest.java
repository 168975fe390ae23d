package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.testing.Extended;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A browser shows each message once and in order, while the messages change shards. */
@Extended
class ShardHandoverBrowseTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final List<String> TEXTS =
            IntStream.range(0, 12).mapToObj(Integer::toString).toList();

    private final List<String> shown = new ArrayList<>();
    private Session session;

    @BeforeEach
    void openSession() throws JMSException {
        session = connect(uri(0) + "?prefetchMessages=2").createSession();
    }

    private void fill(Destination destination) throws JMSException {
        for (String text : TEXTS) {
            send(session, destination, "g", text);
        }
    }

    private Enumeration<?> browse(int count) throws JMSException {
        Enumeration<?> messages = session.createBrowser(ORDERS).getEnumeration();
        read(messages, count);
        return messages;
    }

    private void read(Enumeration<?> messages, int count) throws JMSException {
        for (int i = 0; i < count && messages.hasMoreElements(); i++) {
            shown.add(((Message) messages.nextElement()).getBody(String.class));
        }
    }

    private void assertCompletes(Enumeration<?> messages) throws JMSException {
        read(messages, Integer.MAX_VALUE);
        assertEquals(TEXTS, shown);
    }

    @Test
    void shouldShowWhatAMoveHandsOverBetweenTwoPages() throws Exception {
        place("queue://orders", 1);
        fill(ORDERS);
        HandoverSteps.assign(admin, "queue://orders", 0);
        Enumeration<?> messages = browse(3);

        HandoverSteps.takeMoving(admin, 1, HandoverSteps.carry(admin, 1, 0, BacklogReceipt.NONE));

        assertEquals(List.of((long) TEXTS.size(), 0L), backlogs());
        assertCompletes(messages);
    }

    @Test
    void shouldShowATransferOnceThatBothShardsHave() throws Exception {
        fill(ORDERS);
        HandoverSteps.assign(admin, "queue://orders", 1);
        HandoverSteps.carry(admin, 0, 1, BacklogReceipt.NONE);

        assertCompletes(browse(0));
    }

    @Test
    void shouldFollowMovesThatBeginDuringTheEnumeration() throws Exception {
        fill(ORDERS);
        Enumeration<?> messages = browse(3);

        place("queue://orders", 1);
        read(messages, 4);
        place("queue://orders", 0);

        assertCompletes(messages);
    }

    @Test
    void shouldGoOnWhenItsShardIsRemoved() throws Exception {
        place("queue://orders", 1);
        fill(ORDERS);
        Enumeration<?> messages = browse(3);

        admin.shards().drain(1, BOUNDED);

        assertCompletes(messages);
    }

    @Test
    void shouldShowASubscriptionsTransferOnceThatBothShardsHave() throws Exception {
        Topic prices = new EponaTopic("prices");
        session.createSharedDurableConsumer(prices, "billing").close();
        fill(prices);
        HandoverSteps.assign(admin, "topic://prices", 1);
        HandoverSteps.carry(admin, 0, 1, BacklogReceipt.NONE);

        assertCompletes(admin.durableSubscriptions().browse("", "billing", ""));
    }
}
