package io.epona.system.jms.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.effects.ProducerAdvancedDecoder;
import io.epona.jms.EponaConnectionFactory;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.tools.offline.JournalRepairCopier;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A seek merges history into a subscription, and removes messages only if it goes forwards. */
class SeekTest extends HistoryFixture {
    private static final String REPLAYED = "JMS_Epona_Replayed";

    private Topic prices;

    @BeforeEach
    void subscribe() throws JMSException {
        prices = session.createTopic("prices");
        admin.setTopicProperties("prices", true, RETAINED);
        reader().close();
    }

    private MessageConsumer reader() throws JMSException {
        return session.createSharedDurableConsumer(prices, "reader");
    }

    private void consume(int count) throws JMSException {
        try (MessageConsumer consumer = reader()) {
            for (int i = 0; i < count; i++) {
                consumer.receive(TIMEOUT_MS).getJMSMessageID();
            }
            session.commit();
        }
    }

    @Test
    void shouldKeepABacklogThatIsOlderThanTheRetention() throws Exception {
        admin.setTopicProperties("prices", false, Map.of("retentionMs", "1"));
        send(prices, 0, 3);
        awaitReclaim(session);
        send(prices, 3, 4, (producer, _) -> producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT));
        send(prices, 4, 5);

        admin.seek("", "reader", "start");

        assertEquals(range(0, 5), indexes(reader()));
    }

    @Test
    void shouldKeepOlderMessagesWhenSeekingBackwards() throws Exception {
        send(prices, 0, 2);
        Instant point = later();
        send(prices, 2, 4, (producer, _) -> producer.setPriority(9));
        consume(2);

        admin.seek("", "reader", point.toString());

        assertEquals(List.of(2, 3, 0, 1), indexes(reader()));
    }

    @Test
    void shouldSkipOlderDueMessagesWhenSeekingForwards() throws Exception {
        send(prices, 0, 2);
        sendForTomorrow(prices, 2);
        Instant point = later();
        send(prices, 3, 5);

        admin.seek("", "reader", point.toString());
        restart();

        assertEquals(range(3, 5), indexes(reader()));
        assertEquals(1, admin.subscriptions("prices").getFirst().messages());
    }

    @Test
    void shouldRedeliverEachMessageOnceAndAsNew() throws Exception {
        int count = 2_500;
        send(prices, 0, count, (producer, message) -> {
            producer.setTimeToLive(DAY_MS);
            message.setStringProperty("JMSXGroupID", "group");
        });
        try (MessageConsumer consumer = reader()) {
            consumer.receive(TIMEOUT_MS);
            session.rollback();
        }
        consume(count - 100);

        admin.seek("", "reader", "start");
        admin.seek("", "reader", "start");

        List<Message> messages = drain(reader());
        assertEquals(range(0, count), indexes(messages));
        assertTrue(messages.getFirst().propertyExists(REPLAYED));
        assertFalse(messages.getFirst().getJMSRedelivered());
        assertFalse(messages.get(count - 1).propertyExists(REPLAYED));
    }

    @Test
    void shouldKeepTheLastValueAmongReplayedMessages() throws Exception {
        admin.setTopicProperties("prices", false, Map.of("lastValueKey", "symbol"));
        Preparation twoSymbols = (_, message) -> message.setIntProperty("symbol", message.getIntProperty("index") % 2);
        send(prices, 0, 4, twoSymbols);
        consume(2);
        send(prices, 4, 5, twoSymbols);

        admin.seek("", "reader", "start");

        assertEquals(List.of(3, 4), indexes(reader()));
    }

    /** Each prefix of the log that ends between two groups is what a crash may leave. */
    @Test
    void shouldCompleteAfterACrashAtAnyStep(@TempDir Path copies) throws Exception {
        send(prices, 0, 1, (producer, _) -> producer.setPriority(0));
        Instant point = later();
        send(session, prices, 1, 25, 20_000, (_, _) -> {});
        session.commit();
        consume(20);
        admin.seek("", "reader", point.toString());
        close();
        stopBroker();
        List<Long> ends = new ArrayList<>();
        read(view -> {
            if (view.endsGroup() && (!ends.isEmpty() || view.type() == ProducerAdvancedDecoder.TEMPLATE_ID)) {
                ends.add(view.position());
            }
        });
        assertTrue(ends.size() >= 4, ends::toString);

        List<Integer> expected = new ArrayList<>(range(1, 25));
        expected.add(0);
        for (long end : ends) {
            assertEquals(expected, afterCrash(copies.resolve("at" + end), end), "end=" + end);
        }
        startBroker();
        open();
    }

    private List<Integer> afterCrash(Path copy, long end) throws Exception {
        try (JournalRepairCopier output = new JournalRepairCopier(copy.resolve("journal"), _ -> {})) {
            read(view -> {
                if (view.position() <= end) {
                    output.onRecord(view);
                }
            });
        }
        try (EponaBroker broker = EponaBroker.builder()
                        .dataDirectory(copy)
                        .journal(config -> config.segmentLength(1024 * 1024).spareSegments(1))
                        .port(0)
                        .start();
                Connection other = new EponaConnectionFactory(broker.uri()).createConnection()) {
            other.start();
            session = other.createSession(Session.SESSION_TRANSACTED);
            return indexes(reader());
        }
    }

    private void read(Consumer<JournalRecordView> onRecord) throws Exception {
        ReadOnlyJournalInspector.open(directory.resolve("journal")).read(new JournalVisitor() {
            @Override
            public void onRecord(JournalRecordView view) {
                onRecord.accept(view);
            }

            @Override
            public void onBatch(JournalRecordView view, long syncedPosition) {
                // Only effects matter.
            }

            @Override
            public void onDamage(JournalDamagedRange damage) {
                throw new AssertionError(damage);
            }

            @Override
            public void onLost(JournalRecordView view, boolean isIntact) {
                throw new AssertionError("position=" + view.position());
            }
        });
    }
}
