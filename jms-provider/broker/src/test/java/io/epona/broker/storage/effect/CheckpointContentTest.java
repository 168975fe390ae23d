package io.epona.broker.storage.effect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessagesIndexedDecoder;
import io.epona.broker.effects.ProducerAdvancedDecoder;
import io.epona.broker.effects.SequenceRejectedDecoder;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PackedEntries;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.journal.CheckpointReader;
import io.epona.journal.CheckpointWriter;
import io.epona.journal.DurabilityListener;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.SegmentJournal;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.testing.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What is written to a checkpoint of a real journal comes back from it. */
class CheckpointContentTest {
    private static final int PRIORITY = 7;

    @TempDir
    Path directory;

    private final JournalEffectWriter effects = new JournalEffectWriter(Durability.OS);

    private SegmentJournal open(JournalRecoveryHandler handler) throws Exception {
        return SegmentJournal.open(
                JournalConfig.builder(directory).segmentLength(1 << 20).build(), handler, new DurabilityListener() {
                    @Override
                    public void onDurable(long position) {
                        // Closing waits for it.
                    }

                    @Override
                    public void onFailed(Throwable cause) {
                        throw new AssertionError(cause);
                    }
                });
    }

    private void write(Consumer<JournalEffectWriter> statements) throws Exception {
        try (SegmentJournal journal = open(_ -> {})) {
            effects.open(journal);
            effects.versions().activate(EffectsSchemaVersions.SUPPORTED, effects);
            CheckpointWriter writer = journal.beginCheckpoint();
            CheckpointEffectSink sink = new CheckpointEffectSink(writer);
            effects.open(sink);
            statements.accept(effects);
            sink.flush();
            writer.commit();
        }
    }

    private void read(CheckpointEffectSink.EffectHandler handler) throws Exception {
        boolean[] isRead = new boolean[1];
        open(new JournalRecoveryHandler() {
                    @Override
                    public boolean onCheckpoint(CheckpointReader reader) {
                        CheckpointEffectSink.read(reader, handler);
                        isRead[0] = true;
                        return true;
                    }

                    @Override
                    public void onRecord(JournalRecordView view) {
                        throw new AssertionError("there are no records");
                    }
                })
                .close();
        assertTrue(isRead[0], "no checkpoint");
    }

    private static void writeRuns(MessageQueue queue, JournalEffectWriter journalEffectWriter) {
        long last = 0;
        for (QueueEntryChunk chunk = queue.entries().chunkAfter(PRIORITY, last);
                chunk != null;
                chunk = queue.entries().chunkAfter(PRIORITY, last)) {
            journalEffectWriter.messagesIndexed(queue.number(), PRIORITY, chunk);
            last = chunk.number(chunk.size() - 1);
        }
    }

    private static List<String> entries(MessageQueue queue) {
        List<String> entries = new ArrayList<>();
        queue.entries().forEach((chunk, index) -> {
            if (chunk.position(index) >= 0 && !QueueEntryAttributes.isSpilled(chunk.traits(index))) {
                entries.add(chunk.number(index) + " " + chunk.position(index) + " " + chunk.length(index) + " "
                        + chunk.traits(index) + " " + chunk.expirationMs(index) + " "
                        + chunk.dueMs(index));
            }
        });
        return entries;
    }

    @Test
    void shouldKeepAllStateOfPersistentMessages() throws Exception {
        long seed = Seeds.any();
        Random random = new Random(seed);
        MessageQueue queue = new MessageQueue(3, "orders", true, _ -> {});
        long number = 0;
        for (int i = 0; i < 50_000; i++) {
            number += 1 + random.nextInt(random.nextInt(100) == 0 ? 1 << 30 : 3);
            long position = random.nextInt(20) == 0 ? -1 - i : random.nextLong() >>> 1 + random.nextInt(40) & -8;
            int traits =
                    QueueEntryAttributes.of(1 + random.nextInt(9_000), random.nextInt(10) == 0, random.nextInt(70_000));
            long expirationMs = random.nextInt(3) == 0 ? random.nextLong() >>> 1 : 0;
            long dueMs = random.nextInt(5) == 0 ? random.nextLong() >>> 1 : 0;
            queue.add(number, position, random.nextInt(1 << 24), PRIORITY, expirationMs, dueMs, traits);
            if (random.nextInt(4) == 0) {
                queue.recovery().removeNumber(number);
            }
        }

        write(journalEffectWriter -> writeRuns(queue, journalEffectWriter));

        MessageQueue restored = new MessageQueue(3, "orders", true, _ -> {});
        PackedEntries packed = new PackedEntries();
        MessagesIndexedDecoder run = new MessagesIndexedDecoder();
        read((type, buffer, offset) -> {
            assertEquals(MessagesIndexedDecoder.TEMPLATE_ID, type);
            run.wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
            assertEquals(3, run.queue());
            int length = run.entriesLength();
            int start = run.limit() + MessagesIndexedDecoder.entriesHeaderLength();
            packed.copy(buffer, start, length, run.count(), ChunkSummaryFields.read(run));
            restored.recovery().restore(run.priority(), packed);
        });
        assertEquals(entries(queue), entries(restored), "seed=" + seed);
    }

    private static void apply(DuplicateSendDetector duplicateDetector, int type, DirectBuffer buffer, int offset) {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (type == SequenceRejectedDecoder.TEMPLATE_ID) {
            SequenceRejectedDecoder effect = new SequenceRejectedDecoder().wrapAndApplyHeader(buffer, offset, header);
            duplicateDetector.recover(effect, 0);
        } else {
            ProducerAdvancedDecoder effect = new ProducerAdvancedDecoder().wrapAndApplyHeader(buffer, offset, header);
            duplicateDetector.advance(effect.producerId(), effect.sequence(), 0);
        }
    }

    @Test
    void shouldKeepSequencesAndRejections() throws Exception {
        DuplicateSendDetector duplicateDetector = new DuplicateSendDetector(1, CoreSettings.REJECTION_LIMIT);
        duplicateDetector.advance(1, 10, 800);
        duplicateDetector.reject(1, 7, ErrorCode.TRANSACTION_ROLLED_BACK, 600);
        duplicateDetector.rejectUnrecorded(2, 4, ErrorCode.RESOURCES_EXHAUSTED);
        duplicateDetector.advance(2, 5);

        write(journalEffectWriter ->
                duplicateDetector.checkpointSteps().forEach(statement -> statement.accept(journalEffectWriter)));

        DuplicateSendDetector restored = new DuplicateSendDetector(1, CoreSettings.REJECTION_LIMIT);
        read((type, buffer, offset) -> apply(restored, type, buffer, offset));
        assertEquals(10, restored.lastSequence(1));
        assertEquals(duplicateDetector.rejections(1), restored.rejections(1));
        assertEquals(5, restored.lastSequence(2));
        assertEquals(duplicateDetector.rejections(2), restored.rejections(2));
    }

    @Test
    void shouldWriteRejectionsMissingFromTheJournalOnce() throws Exception {
        DuplicateSendDetector duplicateDetector = new DuplicateSendDetector(1, CoreSettings.REJECTION_LIMIT);
        duplicateDetector.rejectUnrecorded(2, 4, ErrorCode.RESOURCES_EXHAUSTED);
        duplicateDetector.rejectUnrecorded(2, 6, ErrorCode.RESOURCES_EXHAUSTED);
        DuplicateSendDetector restored = new DuplicateSendDetector(1, CoreSettings.REJECTION_LIMIT);

        write(journalEffectWriter -> {
            duplicateDetector.recordPendingRejections(1, journalEffectWriter);
            duplicateDetector.recordPendingRejections(2, journalEffectWriter);
            duplicateDetector.recordPendingRejections(2, journalEffectWriter);
        });

        List<Integer> types = new ArrayList<>();
        read((type, buffer, offset) -> {
            types.add(type);
            apply(restored, type, buffer, offset);
        });
        assertEquals(2, types.size());
        assertEquals(duplicateDetector.rejections(2), restored.rejections(2));
    }

    @Test
    void shouldRewriteOnlyStateRecordedBeforeAPosition() throws Exception {
        DuplicateSendDetector duplicateDetector = new DuplicateSendDetector(1, CoreSettings.REJECTION_LIMIT);
        duplicateDetector.advance(1, 10, 800);
        duplicateDetector.advance(2, 20, 1_600);
        duplicateDetector.reject(3, 5, ErrorCode.TRANSACTION_ROLLED_BACK, 100);
        duplicateDetector.advance(3, 30, 1_600);
        DuplicateSendDetector restored = new DuplicateSendDetector(1, CoreSettings.REJECTION_LIMIT);

        write(journalEffectWriter -> {
            RewriteBudget budget = new RewriteBudget(journalEffectWriter, 10_000);
            duplicateDetector.rewriteBefore(1_000, journalEffectWriter, budget);
            assertFalse(budget.hasRefused());
        });

        read((type, buffer, offset) -> apply(restored, type, buffer, offset));
        assertEquals(10, restored.lastSequence(1));
        assertEquals(0, restored.lastSequence(2));
        assertEquals(30, restored.lastSequence(3));
        assertEquals(duplicateDetector.rejections(3), restored.rejections(3));
    }
}
