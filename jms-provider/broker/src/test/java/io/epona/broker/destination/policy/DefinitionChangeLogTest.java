package io.epona.broker.destination.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.effects.DefinitionChangedDecoder;
import io.epona.broker.effects.DefinitionChangedEncoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.buffer.NioBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class DefinitionChangeLogTest {
    private final DefinitionChangeLog log = new DefinitionChangeLog();

    @Test
    void shouldKeepOnlyTheLastChangeOfADefinition() {
        restore("a", 1);
        restore("b", 2);
        restore("a", 3);

        assertEquals(List.of(2L, 3L), times());
    }

    @Test
    void shouldEvictTheOldestChangesEvenIfCompactionHasReorderedThem() {
        int count = DefinitionChangeLog.MAX_BYTES / 100;
        for (int time = count; time > 0; time--) {
            restore("queue" + time, time);
        }

        List<Long> kept = times();
        assertTrue(kept.size() > 4_000 && kept.size() < 5_000, "kept=" + kept.size());
        assertEquals(count - kept.size() + 1, kept.getFirst());
    }

    private void restore(String queue, long timeUs) {
        NioBuffer buffer = NioBuffer.growable(128);
        new DefinitionChangedEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .timeUs(timeUs)
                .subject((short) 0)
                .change((short) 1)
                .clientId("")
                .name(queue);
        log.restore(new DefinitionChangedDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()), 0);
    }

    private List<Long> times() {
        return log.after(0).stream().map(DefinitionChangeLog.Entry::timeUs).toList();
    }
}
