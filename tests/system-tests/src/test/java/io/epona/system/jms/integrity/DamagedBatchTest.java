package io.epona.system.jms.integrity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliResult;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that share a journal record do not share its damage. */
@Extended
class DamagedBatchTest extends DamagedJournalTest {
    // Offsets in the record of a batch for one queue
    private static final int LENGTH = 4;
    private static final int NUMBER = 36;
    private static final int PRODUCER = 44;
    private static final int TARGET_COUNT = 63;
    private static final int ENTRY_COUNT = 71;
    private static final int FIRST_END = 77;

    /** A transaction's messages to one destination are always a batch. Returns the id of the one to be damaged. */
    private String sendBatch(Destination destination) throws JMSException {
        try (JMSContext sender = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            String id = sendAll(sender, destination);
            sender.commit();
            return id;
        }
    }

    private static void assertReceives(List<String> bodies, JMSConsumer consumer) {
        for (String body : bodies) {
            assertEquals(body, consumer.receiveBody(String.class, TIMEOUT_MS));
        }
        assertNull(consumer.receiveNoWait());
    }

    private void compact() throws Exception {
        try (Connection connection = connect()) {
            awaitReclaim(connection.createSession(Session.SESSION_TRANSACTED));
        }
    }

    @Test
    void shouldDumpEachMessageAtThePositionOfItsRecord() throws Exception {
        sendBatch(context.createQueue("q"));

        List<String> lines = CliResult.run("", "journal", "dump", directory.toString(), "--type", "MessageAdded")
                .out();

        assertEquals(3, lines.size(), lines::toString);
        assertEquals(
                1, lines.stream().map(line -> line.split(" ")[0]).distinct().count(), lines::toString);
        assertTrue(lines.get(2).contains(" batchIndex=2 "), lines::toString);
    }

    @ParameterizedTest
    @EnumSource(names = {"BODY", "MESSAGE"})
    void shouldQuarantineOnlyTheDamagedMessageAndKeepTheOrder(DiskDamage damage) throws Exception {
        String id = sendBatch(context.createQueue("q"));
        context.createProducer().send(context.createQueue("q"), "later");
        damage(damage);

        assertReceives(List.of("before", "after", "later"), context.createConsumer(context.createQueue("q")));

        Message quarantined = awaitQuarantined();
        assertEquals(id, quarantined.getStringProperty("JMS_Epona_OriginalMessageID"));
        assertTrue(new String(quarantined.getBody(byte[].class), StandardCharsets.ISO_8859_1).endsWith("Xhe-victim"));
    }

    @Test
    void shouldLoseNothingIfTheDamageMissesTheMessages() throws Exception {
        sendBatch(context.createQueue("q"));
        damage(DiskDamage.LENGTH);

        compact();
        restartBroker();

        assertEquals(List.of("before", VICTIM, "after"), bodies("q"));
        assertEquals(0, status("quarantined"));
    }

    @ParameterizedTest
    @EnumSource(names = {"BODY", "MESSAGE"})
    void shouldCompactTheUnharmedMessagesForEachSubscription(DiskDamage damage) throws Exception {
        Topic topic = context.createTopic("t");
        List<String> names = List.of("a", "b");
        names.forEach(name -> context.createSharedDurableConsumer(topic, name).close());
        sendBatch(topic);
        damage(damage);

        compact();
        restartBroker();

        assertEquals(names.size(), status("quarantined"));
        for (String name : names) {
            assertReceives(SURVIVORS, context.createSharedDurableConsumer(topic, name));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"BODY", "MESSAGE"})
    void shouldKeepTheUnharmedMessagesInTheHistory(DiskDamage damage) throws Exception {
        admin.setTopicProperties("t", true, Map.of("retentionMs", "3600000"));
        sendBatch(context.createTopic("t"));
        damage(damage);
        Topic history = context.createTopic("t?from=start");

        assertReceives(SURVIVORS, context.createSharedDurableConsumer(history, "s"));
        assertReceives(SURVIVORS, context.createConsumer(history));

        compact();
        assertReceives(SURVIVORS, context.createConsumer(history));
    }

    /** Returns the bodies, which together are much longer than any one message with its headers. */
    private List<String> sendLongBatch() {
        List<String> bodies =
                IntStream.range(0, 30).mapToObj(i -> VICTIM + "-" + i + "-end").toList();
        try (JMSContext sender = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            bodies.forEach(body -> sender.createProducer().send(sender.createQueue("q"), body));
            sender.commit();
        }
        evictFromMemory();
        return bodies;
    }

    @ParameterizedTest
    @ValueSource(ints = {NUMBER, PRODUCER, TARGET_COUNT, ENTRY_COUNT})
    void shouldLoseNothingToOneWrongByteInTheSharedFields(int offset) throws Exception {
        List<String> bodies = sendLongBatch();
        DiskDamage.flip(directory, VICTIM, 0, offset);

        assertEquals(bodies, bodies("q"));
        compact();
        restartBroker();

        assertReceives(bodies, context.createConsumer(context.createQueue("q")));
        assertEquals(0, status("quarantined"));
    }

    @Test
    void shouldLoseNothingToALengthThatHasShrunk() throws Exception {
        List<String> bodies = sendLongBatch();
        // The record has between 2 and 4 KiB.
        DiskDamage.flip(directory, VICTIM, 3, LENGTH + 1);

        assertReceives(bodies, context.createConsumer(context.createQueue("q")));
    }

    @Test
    void shouldKeepTheRawRecordOnceIfTheSharedFieldsAreBeyondRepair() throws Exception {
        List<String> bodies = sendLongBatch();
        DiskDamage.flip(directory, VICTIM, 0, NUMBER, PRODUCER);

        assertEquals(List.of(), bodies("q"));
        awaitStatus("quarantined", bodies.size());

        assertEquals(
                1,
                quarantinedTexts().stream()
                        .filter(text -> bodies.stream().allMatch(text::contains))
                        .count());
    }

    @ParameterizedTest
    @ValueSource(ints = {FIRST_END, FIRST_END + 1})
    void shouldKeepBothBodiesAtADamagedBoundary(int offset) throws Exception {
        List<String> bodies = sendLongBatch();
        DiskDamage.flip(directory, VICTIM, 3, offset);

        assertEquals(bodies.subList(2, bodies.size()), bodies("q"));
        awaitStatus("quarantined", 2);

        assertTrue(quarantinedTexts().stream()
                .anyMatch(text -> text.contains(bodies.get(0)) && text.contains(bodies.get(1))));
    }

    private List<String> quarantinedTexts() throws JMSException {
        List<String> texts = new ArrayList<>();
        for (Message message : browse(QUARANTINE, null)) {
            texts.add(new String(message.getBody(byte[].class), StandardCharsets.ISO_8859_1));
        }
        return texts;
    }
}
