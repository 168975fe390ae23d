package io.epona.broker.destination.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.protocol.GroupHash;
import org.junit.jupiter.api.Test;

class DuplicateTrailKeyTest {
    /** Stored messages have these keys. The empty text has the hash 0. */
    @Test
    void shouldWriteTheHashUnsignedInBase36() {
        for (int i = 0; i < 1_000; i++) {
            String text = i == 0 ? "" : "queue://orders\n" + i;

            assertEquals(Long.toUnsignedString(GroupHash.of(text), 36) + '.', DuplicateTrail.keyOf(text));
        }
    }
}
