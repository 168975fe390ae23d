package io.epona.broker.storage.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MarkIndexTest {
    private final MarkIndex index = new MarkIndex();

    private void add(long sequence, long position) {
        index.add(new SiteMark(new MarkId(sequence, 1), 0, 0, 0, true, SiteMark.NO_SHARD), position);
    }

    @Test
    void shouldNotReportAMarkAsDroppedWhileTheLogHasItsRepetition() {
        add(1, 100);
        add(2, 200);
        add(3, 300);
        add(2, 400);
        add(3, 500);

        assertEquals(1, index.forgetBefore(400));
        assertEquals(2, index.forgetBefore(401));
        assertEquals(500, index.last().position());
    }
}
