package io.epona.broker.admin;

import io.epona.broker.admin.ReplayRequestHandler.ReplayParameters;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * The name under which an unfinished replay can be resumed. It is journaled as a producer whose sequence is the replay
 * number, so it survives a restart and expires with the replay. An empty name means none. Event loop only.
 */
final class ResumableReplayName {
    /**
     * The producer ids of replays, schedules and subscriptions lie near 0 and {@code Long.MIN_VALUE}; those of names
     * lie far from both.
     */
    private static final long RANGE = 1L << 62;

    private final JournalEffectWriter effects;
    private final DuplicateSendDetector duplicateDetector;
    private final boolean isEmpty;
    private final long producer;

    /** @param parameters a request whose target queue exists */
    ResumableReplayName(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            DuplicateSendDetector duplicateDetector,
            ReplayParameters parameters,
            String name) {
        this.effects = effects;
        this.duplicateDetector = duplicateDetector;
        isEmpty = name.isEmpty();
        // A target that was deleted and recreated has a new number, and none of the messages replayed earlier.
        int target = destinations.findQueue(parameters.target()).number();
        String whole = String.join(
                "\0", name, parameters.source().toString(), parameters.selector(), Integer.toString(target));
        producer = RANGE
                | UUID.nameUUIDFromBytes(whole.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits() & RANGE - 1;
    }

    /** Returns the number of the named replay; 0 if there is none. */
    long replay() {
        return isEmpty ? 0 : duplicateDetector.lastSequence(producer);
    }

    /** Assigns the name to a replay, whose number must exceed that of all earlier ones. */
    void assign(long replay) {
        if (!isEmpty) {
            effects.producerAdvanced(producer, replay);
            duplicateDetector.advance(producer, replay, effects.lastPosition());
            keep();
        }
    }

    /** Restarts the name's retention period. */
    void keep() {
        duplicateDetector.abandon(producer);
    }

    /** @param replay the replay that the name must refer to; 0 for any */
    void forget(long replay) {
        if ((replay == 0 || replay == replay()) && duplicateDetector.forget(producer)) {
            effects.producerForgotten(producer);
        }
    }
}
