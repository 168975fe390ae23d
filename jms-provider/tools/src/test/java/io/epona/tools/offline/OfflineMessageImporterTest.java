package io.epona.tools.offline;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.NumbersGivenEncoder;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.storage.effect.CronScheduleRecordEncoder;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.protocol.Durability;
import io.epona.tools.inspect.JournalContentSummary;
import io.epona.tools.inspect.JournalEffectDescriber;
import io.epona.tools.inspect.JournalEffectDescription;
import io.epona.tools.inspect.OfflineBrokerState;
import io.epona.tools.inspect.OfflineMessageReader;
import io.epona.tools.transfer.ImportedMessage;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.MessageImportEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Imports next to what a journal has, and what can be read of them. */
class OfflineMessageImporterTest {
    private static final int UNKNOWN_TYPE = 999;
    private static final long NOW_MS = 1_800_000_000_000L;
    private static final long NOW_US = NOW_MS * 1_000;

    @TempDir
    private Path directory;

    private static ImportedMessage message(String destination, Object... more) throws InvalidImportException {
        return new MessageImportEncoder()
                .write(
                        more.length == 0
                                ? Map.of("destination", destination, "bodyKind", "text", "body", "text")
                                : Map.of("destination", destination, "bodyKind", "text", more[0].toString(), more[1]));
    }

    private static List<Map<String, Object>> subscription(String clientId) {
        return List.of(Map.of("clientId", clientId, "name", "ticker"));
    }

    private void importAll(ImportedMessage... messages) throws Exception {
        try (OfflineMessageImporter open = OfflineMessageImporter.open(directory, NOW_MS)) {
            for (ImportedMessage message : messages) {
                assertTrue(open.add(message));
            }
        }
    }

    private void append(int type, int version, int length) throws Exception {
        JournalConfig config = JournalConfig.builder(directory).build();
        try (BlockingJournalWriter writer = BlockingJournalWriter.open(config, _ -> {})) {
            Journal journal = writer.journal();
            MutableDirectBuffer buffer = journal.claim(type, version, length);
            if (type == NumbersGivenEncoder.TEMPLATE_ID) {
                new NumbersGivenEncoder()
                        .wrapAndApplyHeader(buffer, journal.claimOffset(), new MessageHeaderEncoder())
                        .lastMessage(NOW_US + 1_000)
                        .lastDestination(50);
            }
            journal.commit(true);
        }
    }

    private JournalContentSummary content() throws Exception {
        Tally tally = new Tally(new JournalContentSummary(), new JournalEffectDescriber(false));
        ReadOnlyJournalInspector.open(directory).read(tally);
        return tally.content();
    }

    @Test
    void shouldNumberMessagesAfterTheLastAssignedNumber() throws Exception {
        append(
                NumbersGivenEncoder.TEMPLATE_ID,
                NumbersGivenEncoder.SCHEMA_VERSION,
                MessageHeaderEncoder.ENCODED_LENGTH + NumbersGivenEncoder.BLOCK_LENGTH);

        importAll(message("queue://orders"));

        JournalContentSummary content = content();
        assertEquals("orders", content.queueByNumber(51).name());
        assertTrue(content.queueByNumber(51).isLive(NOW_US + 1_001));
    }

    @Test
    void shouldKeepFineNumbersAndNumberLaterMessagesByTheirTime() throws Exception {
        long coarse = NOW_US - 3_000;
        long fine = MessageNumbers.refine(NOW_US - 2_000) + 7;

        importAll(message("queue://orders", "number", coarse), message("queue://orders", "number", fine));
        importAll(message("queue://orders", "number", NOW_US - 1_000), message("queue://orders"));

        assertArrayEquals(
                new long[] {coarse, fine, MessageNumbers.refine(NOW_US - 1_000), MessageNumbers.refine(NOW_US) + 1},
                content().queueByNumber(1).liveNumbers());
    }

    @Test
    void shouldUseExistingDestinations() throws Exception {
        importAll(message("queue://orders"), message("topic://prices", "subscriptions", subscription("client")));
        importAll(message("queue://orders"), message("topic://prices", "subscriptions", subscription("client")));

        JournalContentSummary content = content();
        assertEquals(2, content.queues().size());
        assertEquals(4, content.liveCount());
        assertEquals("client/ticker (topic prices)", content.nameOf(3));
    }

    @Test
    void shouldNotAddATopicMessageWithoutSubscribers() throws Exception {
        try (OfflineMessageImporter open = OfflineMessageImporter.open(directory, NOW_MS)) {
            assertFalse(open.add(message("topic://prices")));
        }

        assertEquals(0, content().liveCount());
    }

    @Test
    void shouldNotMoveASubscriptionToAnotherTopic() throws Exception {
        importAll(message("topic://prices", "subscriptions", subscription("client")));

        try (OfflineMessageImporter open = OfflineMessageImporter.open(directory, NOW_MS)) {
            ImportedMessage other = message("topic://news", "subscriptions", subscription("client"));
            InvalidImportException e = assertThrows(InvalidImportException.class, () -> open.add(other));
            assertEquals(
                    "durable subscription belongs to another topic: clientId=client name=ticker topic=news",
                    e.getMessage());
        }
    }

    @Test
    void shouldNotWriteIntoTheJournalOfANewerVersion() throws Exception {
        append(UNKNOWN_TYPE, 9, 8);

        IllegalStateException e =
                assertThrows(IllegalStateException.class, () -> OfflineMessageImporter.open(directory, NOW_MS));

        assertTrue(e.getMessage().startsWith("journal was written by a newer version: directory="), e::getMessage);
        assertEquals(1, content().unknownCount());
    }

    @Test
    void shouldFetchMessagesUntilTheirSegmentIsGone() throws Exception {
        importAll(message("queue://orders"), message("queue://orders", "deliveryCount", 2L));
        JournalContentSummary content = content();
        List<JournalSegment> segments = ReadOnlyJournalInspector.open(directory).segments();

        try (OfflineMessageReader fetch = new OfflineMessageReader(
                directory, segments, new OfflineBrokerState().state().bodies())) {
            assertEquals(
                    "text",
                    fetch.message(0, content.positionOf(NOW_US + 1)).body().content());
            assertEquals(
                    "queue://orders",
                    fetch.message(0, content.positionOf(NOW_US + 2)).destination());
        }
        Files.delete(directory.resolve(segments.getFirst().file()));
        try (OfflineMessageReader fetch = new OfflineMessageReader(
                directory, segments, new OfflineBrokerState().state().bodies())) {
            assertNull(fetch.message(0, content.positionOf(NOW_US + 1)));
        }
    }

    @Test
    void shouldDescribeAScheduleThatHasProperties() throws Exception {
        JournalConfig config = JournalConfig.builder(directory).build();
        try (BlockingJournalWriter writer = BlockingJournalWriter.open(config, _ -> {})) {
            JournalEffectWriter effects = new JournalEffectWriter(Durability.OS);
            effects.open(writer.journal());
            Map<String, String> properties = Map.of("region", "north", "kind", "daily");
            new CronScheduleRecordEncoder(effects)
                    .created(new CronScheduleRecordEncoder.ScheduleFields(
                            7, true, "report", "0 6 * * *", "UTC", "jobs", properties, "run"));
        }

        List<JournalEffectDescription> found = new ArrayList<>();
        JournalEffectDescriber describer = new JournalEffectDescriber(false);
        BlockingJournalWriter.open(config, view -> found.addAll(describer.describe(view)))
                .close();

        Map<String, Object> fields =
                Map.of("schedule", 7L, "name", "report", "cron", "0 6 * * *", "zone", "UTC", "destination", "jobs");
        assertEquals(
                List.of(EffectType.FORMAT_ACTIVATED, EffectType.SCHEDULE_CREATED),
                found.stream().map(JournalEffectDescription::effectType).toList());
        assertEquals(fields, found.get(1).row().toMap());
    }

    private record Tally(JournalContentSummary content, JournalEffectDescriber journalEffectDescriber)
            implements JournalVisitor {
        @Override
        public void onRecord(JournalRecordView view) {
            content.addAll(journalEffectDescriber.describe(view), view);
        }

        @Override
        public void onDamage(JournalDamagedRange damage) {
            throw new AssertionError(damage.toString());
        }

        @Override
        public void onLost(JournalRecordView view, boolean isIntact) {
            throw new AssertionError("lost: position=" + view.position());
        }
    }
}
