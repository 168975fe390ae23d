package io.epona.broker.replica;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationBatchAssemblerTest {
    private final List<String> batches = new ArrayList<>();
    private ReplicationBatchAssembler assembler = new ReplicationBatchAssembler();

    private void accept(long term, long sequence, int part, boolean isLast, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        if (assembler.accept(new BatchId(term, sequence), part, isLast, buffer, 0, bytes.length)) {
            byte[] batch = assembler.take().join().byteArray();
            batches.add(new String(batch, StandardCharsets.US_ASCII));
        }
    }

    private boolean acceptOwn(int part, boolean isLast, byte[] proposed) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(proposed);
        return assembler.accept(new BatchId(1, 1), part, isLast, buffer, part, 1, proposed);
    }

    @Test
    void shouldReturnAProposedBatchWithoutCopyingIt() {
        byte[] proposed = {'a', 'b'};
        assembler.onTerm(1);
        acceptOwn(0, false, proposed);

        assertTrue(acceptOwn(1, true, proposed));

        assertSame(proposed, assembler.take().join().byteArray());
        accept(1, 2, 0, true, "c");
        assertEquals(List.of("c"), batches);
    }

    @Test
    void shouldSaveTheSameStateWithinAProposedBatchAsAFollower() {
        assembler.onTerm(1);
        accept(1, 1, 0, false, "a");
        byte[] ofFollower = assembler.save();
        assembler.onTerm(1);

        acceptOwn(0, false, new byte[] {'a', 'b'});

        assertArrayEquals(ofFollower, assembler.save());
    }

    @Test
    void shouldFailIfAProposedBatchIsCommittedWithAnotherLength() {
        assembler.onTerm(1);

        assertThrows(IllegalStateException.class, () -> acceptOwn(0, true, new byte[] {'a', 'b'}));
    }

    @Test
    void shouldSkipDuplicates() {
        assembler.onTerm(1);
        accept(1, 1, 0, true, "a");
        accept(1, 1, 0, true, "a");
        accept(1, 2, 0, false, "b");
        accept(1, 1, 0, true, "a");
        accept(1, 2, 0, false, "b");
        accept(1, 2, 1, true, "c");
        accept(1, 2, 1, true, "c");
        accept(1, 3, 0, true, "d");

        assertEquals(List.of("a", "bc", "d"), batches);
    }

    @Test
    void shouldAcceptNothingAfterAGapUntilItIsFilled() {
        assembler.onTerm(1);
        accept(1, 2, 0, true, "b");
        accept(1, 1, 1, true, "a");
        accept(1, 1, 0, true, "a");
        accept(1, 2, 0, true, "b");

        assertEquals(List.of("a", "b"), batches);
    }

    @Test
    void shouldAcceptNothingFromALeaderOfAnOldTerm() {
        assembler.onTerm(1);
        accept(1, 1, 0, true, "a");
        accept(1, 2, 0, false, "half of it");
        assembler.onTerm(2);
        accept(1, 2, 1, true, "the rest");
        accept(1, 2, 0, true, "late");
        accept(2, 1, 0, true, "b");
        accept(1, 3, 0, true, "later");
        accept(2, 2, 0, true, "c");

        assertEquals(List.of("a", "b", "c"), batches);
    }

    @Test
    void shouldResumeFromAPositionSavedWithinABatch() {
        assembler.onTerm(3);
        accept(3, 1, 0, true, "a");
        accept(3, 2, 0, false, "b");
        byte[] saved = assembler.save();
        assembler = new ReplicationBatchAssembler();
        assembler.restore(saved);
        accept(3, 2, 1, true, "c");
        accept(3, 3, 0, true, "d");

        assertEquals(List.of("a", "bc", "d"), batches);
    }
}
