package io.epona.amqp.link;

import io.epona.gateway.core.Result;
import java.nio.ByteBuffer;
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
     * @param payload is reused for the next message of any connection, so it must be read before anything else is done
     * @param transaction null for none
     * @param outcome takes the outcome for the client
     */
    void onMessage(ByteBuffer payload, AmqpTransaction transaction, Consumer<Outcome> outcome);

    /** The link has ended. Messages that are under way still take effect. */
    void close(Runnable onClosed);
}
