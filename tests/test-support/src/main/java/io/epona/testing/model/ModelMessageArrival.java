package io.epona.testing.model;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import java.util.List;

/** The entry of a message into a queue or topic. All its copies in subscriptions refer to it, and so does history. */
final class ModelMessageArrival {
    final ModelMessage message;
    /** Why it was dead-lettered; empty if it never was. */
    final String cause;

    final boolean isReplayed;
    /** The arrival of which this is a repetition in a subscription, or itself. */
    final ModelMessageArrival original;

    long order;
    long timeMs;
    /** 0 if it never had to wait. */
    long dueMs;

    /** Whether the broker may have left out the flag that {@link #isReplayed} stands for. */
    boolean isFlagOptional;

    /** The destination from whose history a replay has last copied it; null if none has. */
    ModelDestinationName replayedFrom;

    boolean isCancelled;
    /**
     * The broker added it together with others, and a browser could not see their order: it had left, or was delayed.
     */
    boolean isOrderUnknown;

    /**
     * The sends that the model puts before it, and that a browser could not see. The broker may have added it between
     * them.
     */
    List<ModelMessageArrival> unseenSends = List.of();

    ModelMessageArrival(ModelMessage message, String cause, boolean isReplayed, long dueMs) {
        this.message = message;
        this.cause = cause;
        this.isReplayed = isReplayed;
        this.dueMs = dueMs;
        original = this;
    }

    private ModelMessageArrival(ModelMessageArrival original) {
        this.original = original;
        message = original.message.movedTo(original.message.destination(), 0);
        cause = original.cause;
        isReplayed = true;
        order = original.order;
        timeMs = original.timeMs;
        dueMs = original.dueMs;
    }

    static ModelMessageArrival of(ModelMessage message) {
        return new ModelMessageArrival(message, "", false, message.deliveryTimeMs());
    }

    /** As a subscription gets it from history. */
    ModelMessageArrival repeated() {
        return new ModelMessageArrival(this);
    }
}
