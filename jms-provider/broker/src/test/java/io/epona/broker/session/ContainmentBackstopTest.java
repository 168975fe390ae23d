package io.epona.broker.session;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.store.EffectWriter;
import io.epona.journal.VolatileJournal;
import io.epona.protocol.Durability;
import org.junit.jupiter.api.Test;

/** A step that was wrongly declared read-only. */
class ContainmentBackstopTest {
    @Test
    void shouldNotContainAnExceptionAfterAnEffect() {
        EffectWriter effects = new EffectWriter(Durability.MEMORY);
        effects.open(new VolatileJournal(null));
        RequestFailureGuard.Step step = () -> {
            effects.producerForgotten(1);
            throw new IllegalStateException("planted");
        };

        assertThrows(IllegalStateException.class, () -> new RequestFailureGuard(effects).check(null, step));
    }
}
