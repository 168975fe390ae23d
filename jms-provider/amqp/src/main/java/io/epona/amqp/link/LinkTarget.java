package io.epona.amqp.link;

import io.epona.gateway.core.Result;
import java.util.function.Consumer;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Terminus;

/** Where the messages of an {@link IncomingLink} go. */
interface LinkTarget {
    /** Prepares the target, and describes it for the {@code attach}. */
    void open(Result<Terminus> result);

    /**
     * Processes a complete message.
     *
     * @param transaction null for none
     * @param outcome takes the outcome for the client
     */
    void onMessage(byte[] payload, AmqpTransaction transaction, Consumer<Outcome> outcome);

    /** The link has ended. Messages that are under way still take effect. */
    void close(Runnable onClosed);
}
