package io.epona.broker.message.collections;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LongRowHashTableTest {
    private static final long KEY = 0x7000_0000_0000_0000L;

    private final LongRowHashTable table = new LongRowHashTable(2);

    @BeforeEach
    void addAndFindARow() {
        table.rebuild(0, _ -> true);
        assertEquals(LongRowHashTable.NOT_FOUND, table.find(KEY));
        table.add(KEY);
        table.set(table.find(KEY), 1, 42);
    }

    @Test
    void shouldFindARowAgainAfterARebuildHasMovedIt() {
        table.rebuild(1000, _ -> true);

        assertEquals(42, table.get(table.find(KEY), 1));
    }

    @Test
    void shouldNotFindARowThatARebuildHasDropped() {
        table.rebuild(0, _ -> false);

        assertEquals(LongRowHashTable.NOT_FOUND, table.find(KEY));
    }

    @Test
    void shouldNotFindARowOnceItIsCleared() {
        table.clear();

        assertEquals(LongRowHashTable.NOT_FOUND, table.find(KEY));
    }
}
