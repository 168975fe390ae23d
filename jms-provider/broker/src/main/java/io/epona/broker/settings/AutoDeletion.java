package io.epona.broker.settings;

import io.epona.broker.settings.key.AllowedValues;
import io.epona.broker.settings.key.DestinationKey;

/**
 * When the broker deletes a destination that was created on first use.
 *
 * @param afterMs how long it must be empty and unused; 0 keeps a queue for ever, and a topic for five minutes
 */
public record AutoDeletion(long afterMs) {
    /** Only topics are deleted. */
    public static final AutoDeletion DEFAULT = new AutoDeletion(0);

    /** @throws IllegalArgumentException if the time is out of its range */
    public AutoDeletion {
        AllowedValues allowed = DestinationKey.AUTO_DELETE_AFTER_MS.allowed();
        if (afterMs < 0 || afterMs > allowed.max()) {
            throw new IllegalArgumentException(
                    "idle time out of range: afterMs=" + afterMs + " allowed=0.." + allowed.max());
        }
    }
}
