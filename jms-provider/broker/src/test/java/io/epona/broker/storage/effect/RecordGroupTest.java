package io.epona.broker.storage.effect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.DurabilityLevel;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import io.epona.journal.SimulatedJournal;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The writer ends each group at the last record of its outermost scope, and never completes half of one. */
class RecordGroupTest {
    private final SimulatedJournal journal = new SimulatedJournal(new Random(0), () -> 0);
    private final JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC);
    private long start;

    @BeforeEach
    void open() {
        effects.open(journal);
        effects.versions().activate(EffectsSchemaVersions.SUPPORTED, effects);
        start = journal.appendPosition();
    }

    @Test
    void shouldMakeEachEffectOutsideAScopeAGroupOfItsOwn() {
        write();
        write();

        assertEquals(List.of(1, 1), durableGroupSizes());
    }

    @Test
    void shouldJoinInnerScopesToTheOutermost() {
        write();
        try (RecordGroup outer = effects.openGroup()) {
            long first = write();
            try (RecordGroup inner = effects.openGroup()) {
                assertTrue(inner.isEmpty());
                write();
                inner.end();
            }
            assertFalse(outer.isEmpty());
            assertEquals(List.of(1), durableGroupSizes());
            assertTrue(journal.durablePosition() <= first);
            outer.end();
            assertEquals(first, effects.groupPosition());
        }
        write();

        assertEquals(List.of(1, 2, 1), durableGroupSizes());
    }

    @Test
    void shouldKeepTheRecordsOfALongRemovalTogether() {
        for (int count : new int[] {0, 4095, 4096, 4097}) {
            effects.messagesRemoved(1, new LongArrayList(new long[count], count, -1));
        }

        assertEquals(List.of(1, 1, 2), durableGroupSizes());
    }

    @Test
    void shouldWriteNothingForAnEmptyScope() {
        try (RecordGroup group = effects.openGroup()) {
            group.end();
        }

        effects.requireNoGroup();
        assertEquals(List.of(), durableGroupSizes());
    }

    @Test
    void shouldGoOnAfterAnExceptionInAnEmptyScope() {
        try (RecordGroup outer = effects.openGroup()) {
            write();
            assertThrows(ArithmeticException.class, () -> failInScope(0));
            write();
            outer.end();
        }
        assertThrows(ArithmeticException.class, () -> failInScope(0));
        write();

        assertEquals(List.of(2, 1), durableGroupSizes());
    }

    @Test
    void shouldNeverCompleteAGroupThatAnExceptionHasLeft() {
        write();

        assertThrows(ArithmeticException.class, () -> failInScope(1));

        assertTrue(effects.isGroupOpen());
        assertThrows(IllegalStateException.class, effects::requireNoGroup);
        assertThrows(IllegalStateException.class, this::write);
        assertEquals(List.of(1), durableGroupSizes());
    }

    @Test
    void shouldNotLetTheOuterScopeCompleteWhatAnInnerOneHasAbandoned() {
        RecordGroup outer = effects.openGroup();
        assertThrows(ArithmeticException.class, () -> failInScope(1));

        assertThrows(IllegalStateException.class, outer::end);
        assertEquals(List.of(), durableGroupSizes());
    }

    @Test
    void shouldFailAtOnceIfAScopeWithEffectsIsNotEnded() {
        RecordGroup group = effects.openGroup();
        write();

        assertThrows(IllegalStateException.class, effects::requireNoGroup);
        assertThrows(IllegalStateException.class, group::close);
    }

    @Test
    void shouldRejectEndingAScopeTwiceOrBeforeAnInnerOne() {
        RecordGroup outer = effects.openGroup();
        RecordGroup inner = effects.openGroup();

        assertThrows(IllegalStateException.class, outer::end);
        inner.end();
        assertThrows(IllegalStateException.class, inner::end);
    }

    @Test
    void shouldRejectACommitRecordOutsideAScope() {
        assertThrows(IllegalStateException.class, () -> effects.transactionCommitted(1, 1));

        assertEquals(List.of(), durableGroupSizes());
    }

    @Test
    void shouldReuseItsScopes() {
        RecordGroup first = effects.openGroup();
        first.end();

        assertSame(first, effects.openGroup());
    }

    private long write() {
        effects.producerForgotten(1);
        return effects.lastPosition();
    }

    private void failInScope(int effectCount) {
        try (RecordGroup group = effects.openGroup()) {
            for (int i = 0; i < effectCount; i++) {
                write();
            }
            Math.negateExact(Integer.MIN_VALUE);
            group.end();
        }
    }

    private List<Integer> durableGroupSizes() {
        journal.flush(DurabilityLevel.FSYNC);
        journal.sync();
        List<Integer> sizes = new ArrayList<>();
        JournalCursor cursor = journal.cursor(start, journal.durablePosition());
        int size = 0;
        for (JournalRecordView record = new JournalRecordView(); cursor.next(record); ) {
            size++;
            if (record.endsGroup()) {
                sizes.add(size);
                size = 0;
            }
        }
        assertEquals(0, size, "records after the last group");
        return sizes;
    }
}
