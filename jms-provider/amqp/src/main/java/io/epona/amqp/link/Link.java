package io.epona.amqp.link;

import io.epona.gateway.core.Completion;
import org.apache.qpid.protonj2.types.transport.Flow;

/** A link that is attached, or about to be. */
interface Link {
    /** Responds to the client's {@code attach}, by accepting or refusing it, and then runs the task. */
    void attach(Runnable onDone);

    /** The client has sent its flow state for this link. */
    void onFlow(Flow flow);

    /**
     * Frees what the link has in the core. It writes no more frames afterwards.
     *
     * @param isClosing whether the client has closed the link for good, which deletes a durable subscription
     */
    void release(boolean isClosing, Completion onReleased);
}
