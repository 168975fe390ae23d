package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Which messages a limit evicts: the oldest of those that are ready. */
class EvictionTest extends BacklogScenario {
    private Queue limited(String limit) throws JMSException {
        return queue("prices", limit, "atLimit=dropOldest");
    }

    @Test
    void shouldKeepTheNewestWhileAConsumerHasPrefetchedMoreThanTheLimit() throws Exception {
        Queue prices = limited("maxMessages=10");
        MessageConsumer busy = connection.createSession().createConsumer(prices);
        assertNull(busy.receiveNoWait());
        send(prices, 0, numbered("p", 1, 1_500));
        awaitEquals(10L, () -> {
            DestinationInfo info = admin.queue("prices");
            return info.messages() - info.inFlight();
        });

        List<String> received = drain(busy);

        assertEquals(numbered("p", 1_491, 1_500), received.subList(received.size() - 10, received.size()));
    }

    @Test
    void shouldCountRequeuedMessagesAgain() throws Exception {
        Queue prices = limited("maxMessages=2");
        Session reader = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = reader.createConsumer(prices);
        for (String text : numbered("p", 1, 4)) {
            send(prices, text);
            assertEquals(text, receive(consumer));
        }

        reader.close();

        awaitEquals(List.of("p3", "p4"), () -> browse("prices"));
    }

    @Test
    void shouldNotCountDelayedMessagesUntilDueAndThenTreatThemAsNewest() throws Exception {
        Queue prices = limited("maxMessages=2");
        send(prices, HOUR_MS, List.of("d1"));
        send(prices, "p1", "p2");
        assertEquals(List.of("p1", "p2"), browse("prices"));

        admin.delayed("prices").reschedule("", null, EponaAdmin.NO_LIMIT, _ -> {});

        awaitEquals(List.of("d1", "p2"), () -> browse("prices"));
    }

    @Test
    void shouldRememberOverARestartWhenADelayedMessageBecameDue() throws Exception {
        Queue prices = limited("maxMessages=2");
        sendOvertaken(prices, "d1", "p1");
        awaitEquals(List.of("d1", "p1"), () -> browse("prices"));
        restart();

        send(prices, "p2");

        awaitEquals(List.of("d1", "p2"), () -> browse("prices"));
    }

    @Test
    void shouldKeepTheNewestEvenIfItAloneIsTooLarge() throws Exception {
        send(limited("maxBytes=1"), "p1", "p2!", "p3");

        awaitEquals(List.of("p3"), () -> browse("prices"));
    }

    @Test
    void shouldFindTheOldestAfterManyHavePassedIt() throws Exception {
        Queue prices = limited("maxMessages=300");
        send(prices, "a1", "a2");
        MessageConsumer consumer = session.createConsumer(prices, "key = 'b'");
        for (int round = 0; round < 3; round++) {
            send(prices, 0, numbered("b", 1, 200));
            assertEquals(200, drain(consumer).size());
            session.commit();
        }

        send(prices, 0, numbered("c", 1, 299));

        awaitEquals("a2", () -> browse("prices").getFirst());
        assertEquals(300, admin.queue("prices").messages());
    }

    @Test
    void shouldNotEvictAfterARestartWhatAConsumerStillHolds() throws Exception {
        Queue work = queue("work", "maxMessages=1", "atLimit=deadLetter");
        Session reader = connection.createSession(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = reader.createConsumer(work);
        for (String text : numbered("w", 1, 3)) {
            send(work, text);
            assertEquals(text, receive(consumer));
        }

        restartBroker();
        reader.commit();

        assertEquals(Map.of(), depths());
    }

    @Test
    void shouldApplyToMessagesThatASubscriptionCatchesUpOn() throws Exception {
        Topic prices = topic("prices", "retentionMs=" + HOUR_MS, "maxMessages=2", "atLimit=dropOldest");
        session.createSharedDurableConsumer(prices, "reader").close();
        send(prices, 0, numbered("p", 1, 5));

        admin.seek("", "reader", "start");

        awaitEquals(2L, () -> admin.topic("prices").messages());
        assertEquals(List.of("p4", "p5"), drain(session.createSharedDurableConsumer(prices, "reader")));
    }
}
