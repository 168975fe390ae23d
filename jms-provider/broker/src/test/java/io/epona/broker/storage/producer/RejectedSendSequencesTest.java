package io.epona.broker.storage.producer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.protocol.ErrorCode;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RejectedSendSequencesTest {
    private static final int LIMIT = 8;
    private static final ErrorCode FULL = ErrorCode.RESOURCES_EXHAUSTED;
    private static final ErrorCode LATE = ErrorCode.SEND_TIMED_OUT;

    private final RejectedSendSequences rejections = new RejectedSendSequences(LIMIT);

    @Test
    void shouldKeepTheLatestOfARetryingProducerInOneRange() {
        for (long sequence = 1; sequence <= LIMIT + 1; sequence++) {
            rejections.add(sequence, FULL);
        }

        assertEquals(1, rejections.rangeCount());
        assertEquals(LIMIT, rejections.all().size());
        assertEquals(ErrorCode.OUTCOME_UNKNOWN, rejections.get(1));
        assertEquals(FULL, rejections.get(2));
    }

    @Test
    void shouldKnowNoOutcomeBeforeTheOldestRejectionOnceFull() {
        for (int i = 1; i < LIMIT; i++) {
            rejections.add(10L * i, FULL);
        }
        assertEquals(0, rejections.unknownTo());
        rejections.add(100, FULL);
        assertEquals(9, rejections.unknownTo());
        rejections.add(110, FULL);
        assertEquals(19, rejections.unknownTo());
        assertNull(rejections.get(21));
    }

    @Test
    void shouldKeepGapsAndCodesApartInAnyOrder() {
        rejections.add(5, FULL);
        rejections.add(1, FULL);
        rejections.add(2, FULL);
        rejections.add(3, LATE);
        rejections.add(1, FULL);

        assertEquals(Map.of(1L, FULL, 2L, FULL, 3L, LATE, 5L, FULL), rejections.all());
        assertEquals(Map.of(2L, FULL, 3L, LATE, 5L, FULL), rejections.from(2));
        assertEquals(Map.of(5L, FULL), rejections.from(4));
        assertNull(rejections.get(4));
    }
}
