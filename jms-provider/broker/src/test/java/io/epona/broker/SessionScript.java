package io.epona.broker;

import io.epona.broker.MessageLedger.Copy;
import java.io.IOException;

/** The steps that a {@link SimulatedSession} performs. */
interface SessionScript {
    /** Performs one application action. */
    void step() throws IOException;

    /** Called after a reconnect: resends whatever is not known to have arrived. */
    void repeat() throws IOException;

    /** Called when a message that the session held was reassigned while it was disconnected. */
    void onLost(Copy message);

    /** All sends and commits up to this sequence are confirmed. */
    default void onConfirmed(long sequence) throws IOException {}

    /** All acknowledgements up to this one are confirmed. */
    default void onAcknowledged(long sequence) {}

    /** Called with the broker's response to a branch request. */
    default void onBranchResponse(long request, int code) {}

    /** The application exits abruptly. */
    void vanish();
}
