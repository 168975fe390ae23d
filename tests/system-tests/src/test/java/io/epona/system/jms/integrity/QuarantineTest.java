package io.epona.system.jms.integrity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Retention;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.server.cli.CliResult;
import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whichever reader finds a damaged message, it is quarantined, and all else goes on. */
class QuarantineTest extends DamagedJournalTest {
    /** Would leave one message in the quarantine, if a rule applied to it. */
    private static final DestinationLimits EVICTING =
            new DestinationLimits(1, 0, 0, DestinationLimits.AtLimit.DROP_OLDEST);

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        // Every transaction is a large one, and so in the journal before its commit.
        return super.store(builder)
                .limits(Limits.defaults().withTransaction(100))
                .destinations(new DestinationSettings(
                        true,
                        List.of(new DestinationSettings.Rule(
                                NamePattern.of("epona.#"), DeliveryPolicy.DEFAULT, EVICTING, Retention.NONE))));
    }

    private Queue queue() {
        return context.createQueue("q");
    }

    private static void assertReceivesSurvivors(JMSConsumer consumer) {
        for (String body : SURVIVORS) {
            assertEquals(body, consumer.receiveBody(String.class, TIMEOUT_MS));
        }
        assertNull(consumer.receiveNoWait());
    }

    private static String bodyText(Message quarantined) throws JMSException {
        return new String(quarantined.getBody(byte[].class), StandardCharsets.ISO_8859_1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldDeliverTheRestOfTheQueueAndKeepTheBytes(DiskDamage damage) throws Exception {
        sendAll(context, queue());
        damage(damage);

        assertReceivesSurvivors(context.createConsumer(queue()));

        Message quarantined = awaitQuarantined();
        assertTrue(bodyText(quarantined).contains("he-victim"));
        assertEquals("queue://q", quarantined.getStringProperty("JMS_Epona_OriginalDestination"));
        assertEquals(1, status("damagedRecords"));
    }

    @Test
    void shouldReportUntilPurgedAndRestartOnTheDamagedDirectory() throws Exception {
        String id = sendAll(context, queue());
        damage(DiskDamage.BODY);

        assertEquals(SURVIVORS, bodies("q"));
        assertEquals(id, awaitQuarantined().getStringProperty("JMS_Epona_OriginalMessageID"));
        restartBroker();

        assertEquals(SURVIVORS, bodies("q"));
        assertTrue(bodyText(awaitQuarantined()).endsWith("Xhe-victim"));
        CliResult status = CliResult.run("", "status", "--url", uri());
        assertEquals(4, status.exitCode());
        assertTrue(status.out().stream().anyMatch(line -> line.contains("has damaged messages: count=1")));
        CliResult export = CliResult.run("", "journal", "export", directory.toString(), "--queue", QUARANTINE);
        assertTrue(export.out().stream().anyMatch(line -> line.contains(id)), export::toString);
        assertEquals(0, CliResult.exitCodeOf("messages", "purge", "queue://" + QUARANTINE, "--url", uri()));
        assertEquals(0, CliResult.exitCodeOf("status", "--url", uri()));
    }

    @Test
    void shouldFailVerifyAndExportForAMessageWhoseRecordIsIntact() throws Exception {
        sendAll(context, queue());
        damage(DiskDamage.MESSAGE);

        CliResult verify = CliResult.run("", "journal", "verify", directory.toString());
        CliResult export =
                CliResult.run("", "journal", "export", directory.toString(), "--queue", "q", "--messages-only");

        assertEquals(1, verify.exitCode());
        assertTrue(verify.out().getFirst().startsWith("message fails its checksum"), verify::toString);
        assertEquals(1, export.exitCode());
        assertEquals(1 + SURVIVORS.size(), export.out().size(), export::toString);
    }

    @Test
    void shouldQuarantineWhatASelectorCannotRead() throws Exception {
        sendAll(context, queue());
        damage(DiskDamage.BODY);

        assertReceivesSurvivors(context.createConsumer(queue(), "JMSPriority = 4"));

        awaitQuarantined();
    }

    @Test
    void shouldContinueTheGroupOfADamagedMessage() throws Exception {
        for (String body : List.of("before", VICTIM, "after")) {
            context.createProducer().setProperty("JMSXGroupID", "g").send(queue(), body);
        }
        damage(DiskDamage.BODY);

        assertReceivesSurvivors(context.createConsumer(queue()));

        awaitQuarantined();
    }

    @Test
    void shouldNotGiveADamagedMessageANewChecksumByMovingIt() throws Exception {
        admin.createQueue("target");
        sendAll(context, queue());
        damage(DiskDamage.MESSAGE);

        admin.move("q", "target", "", EponaAdmin.NO_LIMIT, _ -> {});

        awaitQuarantined();
        assertEquals(SURVIVORS, bodies("target"));
    }

    @Test
    void shouldNotDeadLetterADamagedMessage() throws Exception {
        sendAll(context, queue());
        context.createProducer().send(queue(), "newest");
        damage(DiskDamage.MESSAGE);

        admin.setQueueProperties("q", false, Map.of("maxMessages", "1", "atLimit", "deadLetter"));

        awaitQuarantined();
        assertReceivesSurvivors(context.createConsumer(context.createQueue("DLQ.q")));
    }

    @Test
    void shouldIndexTheLastValuesOfAQueueWithADamagedMessage() throws Exception {
        sendAll(context, queue());
        damage(DiskDamage.BODY);

        admin.setQueueProperties("q", false, Map.of("lastValueKey", "key"));

        awaitQuarantined();
        assertEquals(SURVIVORS, bodies("q"));
    }

    @ParameterizedTest
    @EnumSource(names = {"BODY", "MESSAGE"})
    void shouldFailAReplayAtTheDamageAndQuarantineIt(DiskDamage damage) throws Exception {
        admin.setQueueProperties("q", true, Map.of("retentionMs", "3600000"));
        admin.createQueue("again");
        Instant from = Instant.ofEpochMilli(nowMs());
        sendAll(context, queue());
        damage(damage);

        assertThrows(
                JMSException.class, () -> admin.replay(Replay.ofQueue("q", from).into("again"), _ -> {}));

        awaitQuarantined();
        assertTrue(List.of("before").containsAll(bodies("again")));
    }

    @ParameterizedTest
    @EnumSource
    void shouldCatchUpWithAllHistoryButTheDamagedMessage(DiskDamage damage) throws Exception {
        admin.setTopicProperties("t", true, Map.of("retentionMs", "3600000"));
        sendAll(context, context.createTopic("t"));
        damage(damage);
        Topic history = context.createTopic("t?from=start");

        assertReceivesSurvivors(context.createSharedDurableConsumer(history, "s"));
        assertReceivesSurvivors(context.createConsumer(history));

        awaitStatus("damagedRecords", 1);
    }

    @Test
    void shouldFlagTheMessageThatFollowsAGapInTheHistory() throws Exception {
        admin.setTopicProperties("t", true, Map.of("retentionMs", "3600000"));
        sendAll(context, context.createTopic("t"));
        damage(DiskDamage.BODY);
        Topic history = context.createTopic("t?from=start");

        for (JMSConsumer consumer :
                List.of(context.createSharedDurableConsumer(history, "s"), context.createConsumer(history))) {
            for (int i = 0; i < SURVIVORS.size(); i++) {
                assertEquals(i == 1, consumer.receive(TIMEOUT_MS).getBooleanProperty("JMS_Epona_HistoryGap"));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldCompactADamagedSegmentAndQuarantineForEachSubscription(DiskDamage damage) throws Exception {
        Topic topic = context.createTopic("t");
        List<String> names = List.of("a", "b");
        names.forEach(name -> context.createSharedDurableConsumer(topic, name).close());
        sendAll(context, topic);
        damage(damage);

        try (Connection connection = connect()) {
            awaitReclaim(connection.createSession(Session.SESSION_TRANSACTED));
        }
        restartBroker();

        for (String name : names) {
            assertEquals(
                    1,
                    browse(QUARANTINE, "JMS_Epona_OriginalSubscription = '" + name + "'")
                            .size());
            assertReceivesSurvivors(context.createSharedDurableConsumer(topic, name));
        }
    }

    @Test
    void shouldCommitALargeTransactionWhoseDamagedMessageASelectorNeeds() throws Exception {
        Topic topic = context.createTopic("t");
        JMSConsumer consumer = context.createSharedDurableConsumer(topic, "s", "JMSPriority = 4");
        try (JMSContext sender = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            sendAll(sender, topic);
            // The response arrives once the preceding sends are written.
            sender.createBrowser(queue()).getEnumeration().hasMoreElements();
            damage(DiskDamage.BODY);

            sender.commit();
        }

        assertReceivesSurvivors(consumer);
        awaitQuarantined();
    }
}
