package io.epona.broker.storage.effect;

import io.epona.protocol.Durability;

/**
 * The durability requirements of the effects written while this scope is open: a level, and whether their write may be
 * deferred to join a later batch.
 *
 * <p>Scopes nest. Closing one, also after an exception, restores the outer scope; a scope left open could get later
 * effects confirmed before they are durable. Instances are reused so that a send allocates none. Event loop only.
 */
public final class WriteDurabilityScope implements AutoCloseable {
    private final JournalEffectWriter writer;
    private final WriteDurabilityScope outer;
    private WriteDurabilityScope inner;
    private Durability level;
    private boolean isDeferrable;

    /** @param outer null for the root scope */
    WriteDurabilityScope(JournalEffectWriter writer, WriteDurabilityScope outer, Durability level) {
        this.writer = writer;
        this.outer = outer;
        this.level = level;
    }

    WriteDurabilityScope nested(Durability newLevel, boolean isNowDeferrable) {
        if (inner == null) {
            inner = new WriteDurabilityScope(writer, this, newLevel);
        }
        inner.level = newLevel;
        inner.isDeferrable = isNowDeferrable;
        return inner;
    }

    Durability level() {
        return level;
    }

    boolean isDeferrable() {
        return isDeferrable;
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
