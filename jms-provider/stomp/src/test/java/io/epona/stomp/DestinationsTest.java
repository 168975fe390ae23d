package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.Addressing;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Names without a kind, other brokers' syntax, and the header {@code auto-delete}. */
class DestinationsTest {
    @RegisterExtension
    static final TestBroker BROKER = new TestBroker(builder -> builder.destinations(DestinationSettings.DEFAULT
            .with(rule("prices.#", Addressing.Kind.TOPIC, Addressing.ForeignSyntax.WARN))
            .with(rule("jobs.#", Addressing.Kind.QUEUE, Addressing.ForeignSyntax.REJECT))));

    private static DestinationSettings.Rule rule(
            String pattern, Addressing.Kind kind, Addressing.ForeignSyntax syntax) {
        return new DestinationSettings.Rule(NamePattern.of(pattern), DeliveryPolicy.DEFAULT)
                .with(new Addressing(kind, syntax));
    }

    private static long conflicts() throws JMSException {
        AtomicLong count = new AtomicLong();
        BROKER.admin().forEachRow("status", "", row -> count.set((Long) row.get("addressConflicts")));
        return count.get();
    }

    @Test
    void shouldPublishToTheTopicThatASettingNamesEvenBeforeItHasASubscriber() throws Exception {
        String name = "prices." + BROKER.name();
        long before = conflicts();
        RawClient publisher = BROKER.connect().send(name, "early");

        RawClient subscriber = BROKER.connect().subscribe(name);
        publisher.send(name, "late");

        subscriber.message("late");
        assertNull(BROKER.admin().queue(name));
        assertEquals(before, conflicts());
    }

    @Test
    void shouldRejectASendThatSubscribersWouldMissAlsoOnAConnectionThatHasSentBefore() throws Exception {
        RawClient publisher = BROKER.connect().send(BROKER.name(), "early");
        long before = conflicts();

        BROKER.connect().subscribe(BROKER.topic());
        publisher.post("SEND", "destination:" + BROKER.name());

        assertTrue(publisher.expectError(ErrorCode.INVALID_DESTINATION).text().contains("address is ambiguous"));
        assertEquals(before + 1, conflicts());
        assertEquals(List.of("early"), BROKER.drain());
    }

    @Test
    void shouldFollowAKindThatIsSetAtRunTime() throws Exception {
        RawClient publisher = BROKER.connect().send(BROKER.name(), "early");

        BROKER.admin().setTopicProperties(BROKER.name(), true, Map.of("kind", "topic"));
        RawClient subscriber = BROKER.connect().subscribe(BROKER.topic());
        publisher.send(BROKER.name(), "to the topic");
        BROKER.admin().setTopicProperties(BROKER.name(), false, Map.of("kind", "auto"));
        BROKER.admin().setQueueProperties(BROKER.name(), false, Map.of("kind", "queue"));
        publisher.send(BROKER.name(), "to the queue");

        subscriber.message("to the topic");
        assertEquals(List.of("early", "to the queue"), BROKER.drain());
    }

    @Test
    void shouldFollowANameThatBecomesADeadLetterQueueAndCeasesToBeOne() throws Exception {
        String name = "prices." + BROKER.name();
        BROKER.admin().createQueue(name);
        RawClient publisher = BROKER.connect().send(name, "early");

        BROKER.admin().setQueueProperties(BROKER.name(), true, Map.of("deadLetterQueue", name));
        publisher.send(name, "to the queue");
        assertEquals(1, BROKER.admin().queue(name).messages());

        BROKER.admin().deleteQueue(BROKER.name(), false);
        publisher.send(name, "to the topic");
        assertEquals(1, BROKER.admin().queue(name).messages());
    }

    @Test
    void shouldRejectAKindThatIsNotTheDestinations() {
        JMSException e = assertThrows(
                JMSException.class,
                () -> BROKER.admin().setQueueProperties(BROKER.name(), true, Map.of("kind", "topic")));

        assertEquals(ErrorCode.INVALID_PROPERTY.label(), e.getErrorCode());
    }

    @Test
    void shouldServeAndCountAClientThatContradictsTheSetting() throws Exception {
        String name = "prices." + BROKER.name();
        long before = conflicts();

        BROKER.connect().send("/queue/" + name, "queued");
        assertEquals(before + 1, conflicts());

        assertEquals("queued", BROKER.receive(name).getBody(String.class));
        assertEquals(before + 2, conflicts());
    }

    @Test
    void shouldCountANameThatIsTakenForAQueueAlthoughAWildcardSubscriptionMatches() throws Exception {
        BROKER.connect().subscribe(BROKER.topic() + ".#");
        long before = conflicts();

        BROKER.connect().send(BROKER.name() + ".eu", "queued");

        assertEquals(before + 1, conflicts());
        assertEquals("queued", BROKER.receive(BROKER.name() + ".eu").getBody(String.class));
    }

    @Test
    void shouldRejectAnotherBrokersSyntaxUnlessTheSettingSaysOtherwise() throws Exception {
        BROKER.connect().send("/topic/prices.a::billing", "taken literally");

        for (String command : List.of("SEND", "SUBSCRIBE")) {
            RawClient client = BROKER.connect().post(command, "id:0", "destination:/queue/jobs.a::billing");

            assertTrue(client.expectError(ErrorCode.INVALID_DESTINATION).text().contains("fully qualified queue"));
        }
        assertNull(BROKER.admin().queue("jobs.a::billing"));
    }

    @Test
    void shouldDeleteAnAutoDeleteQueueOnlyOnceItIsEmptyAndHasNoConsumer() throws Exception {
        EponaAdmin admin = BROKER.admin();
        String name = BROKER.name();
        admin.createQueue(name + "-declared");
        BROKER.connect().subscribe(BROKER.queue() + "-shared");
        RawClient client = BROKER.connect();
        for (String suffix : List.of("", "-declared", "-shared", "-empty")) {
            client.call(
                    "SUBSCRIBE",
                    "id:s" + suffix,
                    "destination:" + BROKER.queue() + suffix,
                    "ack:client",
                    "auto-delete:true");
        }
        BROKER.fill("unacknowledged");
        client.message("unacknowledged");

        client.call("DISCONNECT");

        BROKER.awaitDeletionOf(name + "-empty");
        assertNotNull(admin.queue(name + "-declared"));
        assertNotNull(admin.queue(name + "-shared"));
        assertEquals(List.of("unacknowledged"), BROKER.drain());
        BROKER.awaitDeletionOf(name);
    }

    @Test
    void shouldRejectAnotherBrokersPropertiesUnlessTheSettingSaysOtherwise() throws Exception {
        String queue = "/queue/" + BROKER.name();
        for (String name : List.of(
                "AMQ_SCHEDULED_CRON",
                "AMQ_SCHEDULED_PERIOD",
                "AMQ_SCHEDULED_REPEAT",
                "_AMQ_GROUP_ID",
                "_AMQ_LVQ_NAME")) {
            RawClient client = BROKER.connect().send(queue, "plain").post("SEND", "destination:" + queue, name + ":1");

            assertTrue(client.expectError(ErrorCode.INVALID_MESSAGE).text().contains("property=" + name));
            assertEquals(List.of("plain"), BROKER.drain());
        }
        for (String setting : List.of("warn", "allow")) {
            BROKER.admin().setQueueProperties(BROKER.name(), true, Map.of("foreignSyntax", setting));
            BROKER.connect().send(queue, setting, "_AMQ_GROUP_ID:1");
        }
        assertEquals(List.of("warn", "allow"), BROKER.drain());
    }

    @Test
    void shouldAcceptAnotherBrokersPropertyThatIsTheLastValueKey() throws Exception {
        String queue = "/queue/" + BROKER.name();
        BROKER.admin().setQueueProperties(BROKER.name(), true, Map.of("lastValueKey", "_AMQ_LVQ_NAME"));

        BROKER.connect()
                .send(queue, "old", "_AMQ_LVQ_NAME:eur")
                .send(queue, "new", "_AMQ_LVQ_NAME:eur")
                .post("SEND", "destination:" + queue, "_AMQ_LVQ_NAME:eur", "_AMQ_GROUP_ID:1")
                .expectError(ErrorCode.INVALID_MESSAGE);

        assertEquals(List.of("new"), BROKER.drain());
    }
}
