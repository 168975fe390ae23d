package io.epona.broker.storage.effect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.DurabilityLevel;
import io.epona.journal.VolatileJournal;
import io.epona.protocol.Durability;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The requirements of one client's effects never carry over to those of the next, whatever happened in between. */
class WriteDurabilityScopeTest {
    private final JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC);

    @BeforeEach
    void open() {
        // The journal is never flushed, so it needs no listener.
        effects.open(new VolatileJournal(null));
        effects.versions().activate(EffectsSchemaVersions.SUPPORTED, effects);
        effects.takeRequiredLevel();
    }

    @Test
    void shouldRestoreTheDefaultLevelAfterAnException() {
        assertThrows(
                IllegalStateException.class,
                () -> effects.require(Durability.MEMORY).run(() -> {
                    effects.producerForgotten(1);
                    assertEquals(0, effects.confirmablePosition(), "nobody waits for the disk");
                    throw new IllegalStateException("in between");
                }));
        effects.takeRequiredLevel();

        effects.producerForgotten(2);

        assertNotEquals(0, effects.confirmablePosition());
        assertEquals(DurabilityLevel.FSYNC, effects.takeRequiredLevel());
    }

    @Test
    void shouldRestoreTheOuterSettingsWhenInnerOnesEnd() {
        try (WriteDurabilityScope outer = effects.deferrable(true)) {
            effects.require(Durability.OS).run(() -> effects.producerForgotten(1));
            assertFalse(effects.isAnyUrgent());
            assertEquals(DurabilityLevel.OS, effects.takeRequiredLevel());
            effects.producerForgotten(2);
            assertFalse(effects.isAnyUrgent());
            assertEquals(effects.lastPosition(), outer.confirmablePosition());
        }

        effects.producerForgotten(3);

        assertTrue(effects.isAnyUrgent());
    }
}
