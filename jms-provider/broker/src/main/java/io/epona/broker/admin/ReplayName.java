package io.epona.broker.admin;

import io.epona.broker.admin.Replays.Wanted;
import io.epona.broker.recovery.BrokerState;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/**
 * The name by which an unfinished replay is found again. The journal knows it as a producer whose sequence is the replay's number,
 * so it outlives the broker and is forgotten with the replay. An empty name stands for none. Event loop only.
 */
final class ReplayName {
    /** The producers of replays, schedules and subscriptions lie near 0 and the lowest number; those of names far from both. */
    private static final long RANGE = 1L << 62;

    private final BrokerState state;
    private final boolean isEmpty;
    private final long producer;

    /** @param wanted whose target exists */
    ReplayName(BrokerState state, Wanted wanted, String name) {
        this.state = state;
        isEmpty = name.isEmpty();
        // A target that was deleted and made again has another number, and nothing of what came before.
        int target = state.destinations().findQueue(wanted.target()).number();
        String whole = String.join("\0", name, wanted.source().toString(), wanted.selector(), Integer.toString(target));
        producer = RANGE
                | UUID.nameUUIDFromBytes(whole.getBytes(StandardCharsets.UTF_8)).getLeastSignificantBits() & RANGE - 1;
    }

    /** The replay that it stands for, 0 for none. */
    long replay() {
        return isEmpty ? 0 : state.producers().lastSequence(producer);
    }

    /** Has it stand for a replay, whose number is higher than that of any before. */
    void give(long replay, long nowMs) {
        if (!isEmpty) {
            state.effects().producerAdvanced(producer, replay);
            state.producers().advance(producer, replay, state.effects().lastPosition());
            keep(nowMs);
        }
    }

    /** Begins the time anew after which it is forgotten. */
    void keep(long nowMs) {
        state.producers().abandon(producer, nowMs);
    }

    /** @param replay that it must stand for, 0 for any */
    void forget(long replay) {
        if ((replay == 0 || replay == replay()) && state.producers().forget(producer)) {
            state.effects().producerForgotten(producer);
        }
    }
}
