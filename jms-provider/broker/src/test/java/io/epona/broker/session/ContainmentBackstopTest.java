package io.epona.broker.session;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.journal.VolatileJournal;
import io.epona.protocol.Durability;
import org.junit.jupiter.api.Test;

/** A step that was wrongly declared read-only. */
class ContainmentBackstopTest {
    @Test
    void shouldNotContainAnExceptionAfterAnEffect() {
        JournalEffectWriter effects = new JournalEffectWriter(Durability.MEMORY);
        effects.open(new VolatileJournal(null));
        RequestFailureGuard.Step step = () -> {
            effects.producerForgotten(1);
            throw new IllegalStateException("planted");
        };

        assertThrows(IllegalStateException.class, () -> new RequestFailureGuard(effects).check(null, step));
    }
}
