package io.epona.broker.store;

import io.epona.protocol.Durability;

/**
 * The durability requirements of the effects written while this scope is open: a level, and whether their write may be
 * deferred to join a later batch.
 *
 * <p>Scopes nest. Closing one, also after an exception, restores the outer scope; a scope left open could get later
 * effects confirmed before they are durable. Instances are reused so that a send allocates none. Event loop only.
 */
public final class EffectTerms implements AutoCloseable {
    private final EffectWriter writer;
    private final EffectTerms outer;
    private EffectTerms inner;
    private Durability level;
    private boolean isPatient;

    /** @param outer null for the root scope */
    EffectTerms(EffectWriter writer, EffectTerms outer, Durability level) {
        this.writer = writer;
        this.outer = outer;
        this.level = level;
    }

    EffectTerms within(Durability newLevel, boolean isNowPatient) {
        if (inner == null) {
            inner = new EffectTerms(writer, this, newLevel);
        }
        inner.level = newLevel;
        inner.isPatient = isNowPatient;
        return inner;
    }

    Durability level() {
        return level;
    }

    boolean isPatient() {
        return isPatient;
    }

    /**
     * The position that must be durable before the last effect is confirmed; 0 if the level does not wait for the disk.
     */
    public long confirmablePosition() {
        return level == Durability.MEMORY ? 0 : writer.lastPosition();
    }

    /** Runs a task that writes effects in this scope, then closes the scope. */
    public void run(Runnable writing) {
        try {
            writing.run();
        } finally {
            close();
        }
    }

    @Override
    public void close() {
        writer.close(this, outer);
    }
}
