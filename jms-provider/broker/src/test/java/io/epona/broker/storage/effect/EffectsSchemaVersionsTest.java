package io.epona.broker.storage.effect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.effects.FormatActivatedEncoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.NumbersGivenEncoder;
import io.epona.journal.CheckpointWriter;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.SegmentJournal;
import io.epona.protocol.Durability;
import io.epona.tools.offline.OfflineMessageImporter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EffectsSchemaVersionsTest {
    private static final int FLOOR = EffectsSchemaVersions.FLOOR;
    private static final int CURRENT = EffectsSchemaVersions.SUPPORTED;
    private static final int ACTIVATED = FormatActivatedEncoder.TEMPLATE_ID;
    private static final int NUMBERS = NumbersGivenEncoder.TEMPLATE_ID;

    private final JournalEffectWriter effects = new JournalEffectWriter(Durability.OS);
    private final EffectsSchemaVersions versions = effects.versions();

    @TempDir
    private Path directory;

    private record Stored(int type, int recordVersion, int sbeVersion) {}

    private SegmentJournal open(JournalRecoveryHandler handler) throws JournalOpenException {
        JournalConfig config = JournalConfig.builder(directory.resolve("journal"))
                .segmentLength(65_536)
                .build();
        return SegmentJournal.open(config, handler, new DurabilityListener() {
            @Override
            public void onDurable(long position) {
                // Closing the journal waits for the disk.
            }

            @Override
            public void onFailed(Throwable cause) {
                throw new AssertionError(cause);
            }
        });
    }

    private void write(Runnable writing) throws JournalOpenException {
        try (SegmentJournal journal = open(_ -> {})) {
            effects.open(journal);
            writing.run();
            journal.flush(DurabilityLevel.FSYNC);
        }
    }

    private List<Stored> stored() throws JournalOpenException {
        List<Stored> stored = new ArrayList<>();
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        open(view -> stored.add(new Stored(
                        view.type(),
                        view.version(),
                        header.wrap(view.buffer(), view.offset()).version())))
                .close();
        return stored;
    }

    @Test
    void shouldMarkEachRecordWithTheVersionThatWasActive() throws Exception {
        write(() -> {
            effects.numbersGiven(1, 1);
            versions.activate(CURRENT, effects);
            effects.numbersGiven(2, 2);
        });

        assertEquals(
                List.of(
                        new Stored(ACTIVATED, FLOOR, FLOOR),
                        new Stored(NUMBERS, FLOOR, FLOOR),
                        new Stored(ACTIVATED, CURRENT, CURRENT),
                        new Stored(NUMBERS, CURRENT, CURRENT)),
                stored());
    }

    @Test
    void shouldNeitherDowngradeNorExceedTheSupportedVersion() throws Exception {
        write(() -> {
            versions.activate(CURRENT + 1, effects);
            versions.activate(FLOOR, effects);
        });

        assertEquals(CURRENT, versions.active());
        assertEquals(List.of(new Stored(ACTIVATED, CURRENT, CURRENT)), stored());
    }

    @Test
    void shouldRejectAnEffectThatTheActiveVersionLacks() throws Exception {
        write(() -> assertThrows(IllegalStateException.class, () -> effects.claim(EffectType.BROKER_ID_SET, 16)));

        assertEquals(List.of(new Stored(ACTIVATED, FLOOR, FLOOR)), stored());
    }

    @Test
    void shouldActivateTheFloorOnlyForAnEffectAndOutsideItsGroup() throws Exception {
        write(() -> {});
        assertEquals(List.of(), stored());

        write(() -> {
            try (RecordGroup group = effects.openGroup()) {
                effects.numbersGiven(1, 1);
                group.end();
            }
        });

        List<Boolean> groupEnds = new ArrayList<>();
        open(view -> groupEnds.add(view.endsGroup())).close();
        assertEquals(List.of(new Stored(ACTIVATED, FLOOR, FLOOR), new Stored(NUMBERS, FLOOR, FLOOR)), stored());
        assertEquals(List.of(true, true), groupEnds);
    }

    @Test
    void shouldRejectACheckpointBelowTheFloor() throws Exception {
        try (SegmentJournal journal = open(_ -> {})) {
            effects.open(new JournalEffectSink(journal));

            assertThrows(IllegalStateException.class, () -> effects.numbersGiven(1, 1));
        }
    }

    @Test
    void shouldActivateOnceWhenAStandaloneBrokerStarts() throws Exception {
        write(() -> effects.numbersGiven(1, 1));

        start().close();
        start().close();

        assertEquals(
                List.of(
                        new Stored(ACTIVATED, FLOOR, FLOOR),
                        new Stored(NUMBERS, FLOOR, FLOOR),
                        new Stored(ACTIVATED, CURRENT, CURRENT)),
                stored());
    }

    @Test
    void shouldRejectALogOfANewerVersionWithoutModifyingIt() throws Exception {
        try (SegmentJournal journal = open(_ -> {})) {
            writeNewer(new JournalEffectSink(journal));
            journal.flush(DurabilityLevel.FSYNC);
        }

        assertStartRefused();
        assertThrows(IllegalStateException.class, () -> OfflineMessageImporter.open(directory.resolve("journal"), 0));
        assertEquals(List.of(new Stored(NUMBERS, CURRENT + 1, CURRENT + 1)), stored());
    }

    @Test
    void shouldRejectACheckpointOfANewerVersion() throws Exception {
        write(() -> effects.numbersGiven(1, 1));
        try (SegmentJournal journal = open(_ -> {})) {
            CheckpointWriter checkpoint = journal.beginCheckpoint();
            CheckpointEffectSink sink = new CheckpointEffectSink(checkpoint);
            writeNewer(sink);
            sink.flush();
            checkpoint.commit();
        }

        assertStartRefused();
    }

    /** A known effect, which in that version may have a field that changes its meaning. */
    private static void writeNewer(EffectSink sink) {
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        MutableDirectBuffer buffer = sink.claim(
                NUMBERS, CURRENT + 1, MessageHeaderEncoder.ENCODED_LENGTH + NumbersGivenEncoder.BLOCK_LENGTH);
        new NumbersGivenEncoder()
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .lastMessage(1)
                .lastDestination(1);
        header.version(CURRENT + 1);
        sink.commit();
    }

    private EponaBroker start() throws BrokerStartException {
        return EponaBroker.builder().dataDirectory(directory).port(0).start();
    }

    private void assertStartRefused() {
        BrokerStartException refusal = assertThrows(BrokerStartException.class, this::start);
        assertEquals(BrokerStartException.Reason.DIRECTORY_NOT_USABLE, refusal.reason());
        assertEquals(
                "data was written by a newer release of Epona, upgrade this one: effectsVersion=" + (CURRENT + 1)
                        + " supportedVersion=" + CURRENT + " directory=" + directory,
                refusal.getMessage());
    }
}
