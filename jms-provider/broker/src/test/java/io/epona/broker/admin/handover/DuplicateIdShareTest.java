package io.epona.broker.admin.handover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DuplicateIdShareTest {
    private static final int WINDOW = 64;
    private static final DuplicateIdShare FULL = new DuplicateIdShare(WINDOW, 0, 1, true);

    private static List<UUID> ids(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> new UUID(1, number)).toList();
    }

    @Test
    void shouldShareAFullWindowEqually() {
        assertEquals(ids(32, 64), FULL.ofFirstCopy(ids(0, 64)));
    }

    @Test
    void shouldAddLateIdsButNotThoseThatWereDisplaced() {
        assertEquals(ids(60, 64), FULL.ofSecondCopy(ids(0, 64), ids(40, 60)::contains));
    }

    @Test
    void shouldAddALateIdThatPrecedesAResentOne() {
        assertEquals(ids(8, 9), FULL.ofSecondCopy(ids(0, 10), id -> !ids(8, 9).contains(id)));
    }

    @Test
    void shouldFillTheRoomWithOlderIds() {
        DuplicateIdShare share = new DuplicateIdShare(WINDOW, 5, 1, true);

        assertEquals(ids(4, 9), share.ofSecondCopy(ids(0, 10), ids(9, 10)::contains));
    }

    @Test
    void shouldAddTheFirstIdOfASourceToAFullWindow() {
        assertEquals(ids(0, 1), FULL.ofSecondCopy(ids(0, 1), _ -> false));
    }

    @Test
    void shouldDisplaceLittleOfAWindowThatWasReplacedSinceTheFirstCopy() {
        assertEquals(ids(62, 64), FULL.ofSecondCopy(ids(0, 64), _ -> false));
    }
}
