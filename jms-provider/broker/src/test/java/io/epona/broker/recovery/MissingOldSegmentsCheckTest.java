package io.epona.broker.recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.NumbersGivenDecoder;
import io.epona.broker.effects.NumbersGivenEncoder;
import io.epona.broker.effects.SegmentsDroppedDecoder;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.ExpectedJournalStart;
import io.epona.broker.storage.effect.JournalEffectSink;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import io.epona.journal.SimulatedJournal;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Which log start positions the records justify, in each effects version. */
class MissingOldSegmentsCheckTest {
    private static final int BASE = 65_536;

    private final SimulatedJournal journal = new SimulatedJournal(new Random(1), () -> 1);

    private void check(MessageQueue... nameless) throws JournalCorruptException {
        ExpectedJournalStart start = new ExpectedJournalStart();
        journal.recover(view -> restore(view, start));
        new MissingOldSegmentsCheck(new JournalSegment("oldest", BASE, BASE, 0))
                .requireStart(start.position(), List.of(nameless));
    }

    private static void restore(JournalRecordView view, ExpectedJournalStart start) {
        MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (view.type() == EffectType.SEGMENTS_DROPPED.id()) {
            start.restore(new SegmentsDroppedDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header));
        } else if (view.type() == EffectType.NUMBERS_GIVEN.id()) {
            start.restore(new NumbersGivenDecoder().wrapAndApplyHeader(view.buffer(), view.offset(), header));
        }
    }

    private void dropBefore(long position) {
        ExpectedJournalStart.write(new JournalEffectSink(journal), position);
    }

    /** Version 6 marks a drop with a NumbersGiven. */
    private void dropInVersion6() {
        JournalEffectSink sink = new JournalEffectSink(journal);
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        int length = MessageHeaderEncoder.ENCODED_LENGTH + NumbersGivenEncoder.BLOCK_LENGTH;
        new NumbersGivenEncoder()
                .wrapAndApplyHeader(sink.claim(NumbersGivenEncoder.TEMPLATE_ID, 6, length), sink.claimOffset(), header)
                .lastMessage(1)
                .lastDestination(1);
        header.version(6);
        sink.commit();
    }

    @Test
    void shouldRejectALateStartWithoutAnyDrop() {
        assertThrows(JournalCorruptException.class, this::check);
    }

    @Test
    void shouldAcceptAStartUpToTheLastDrop() {
        dropBefore(BASE - 1);
        assertThrows(JournalCorruptException.class, this::check);
        dropBefore(BASE);
        assertDoesNotThrow(() -> check());
        // A crash occurred before the file was deleted.
        dropBefore(2 * BASE);
        assertDoesNotThrow(() -> check());
    }

    @Test
    void shouldAcceptAnyStartAfterADropOfTheBaselineVersionUnlessAQueueIsUnknown() {
        dropInVersion6();
        MessageQueue nameless = new MessageQueue(1, "number 1", true, _ -> {});
        assertDoesNotThrow(() -> check(nameless));

        nameless.add(1, BASE + 72, 1, 0, 0, 0, QueueEntryAttributes.of(1, false, 0));
        assertThrows(JournalCorruptException.class, () -> check(nameless));
    }
}
