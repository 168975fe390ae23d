package io.epona.jms.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

class PagedIdToObjectMapTest {
    private static final int COUNT = 10_000;

    private final PagedIdToObjectMap<String> table = new PagedIdToObjectMap<>();

    @Test
    void shouldFindWhatWasAddedAndNotRemoved() {
        for (int number = 0; number < COUNT; number++) {
            table.add(number, "c" + number);
        }
        table.remove(70);
        table.remove(COUNT + 1);
        table.remove(63);

        assertEquals("c0", table.get(0));
        assertEquals("c9999", table.get(COUNT - 1));
        assertNull(table.get(70));
        assertNull(table.get(63));
        assertNull(table.get(COUNT));
    }

    @Test
    void shouldRetainNothingForRemovedEntries() {
        for (int number = 0; number < COUNT; number++) {
            table.add(number, "c" + number);
            table.remove(number - 1);
        }

        assertEquals("c9999", table.get(COUNT - 1));
        assertEquals(1, table.pageCount());
    }
}
