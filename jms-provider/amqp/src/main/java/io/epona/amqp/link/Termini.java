package io.epona.amqp.link;

import io.epona.gateway.core.CoreConnection;
import io.epona.gateway.core.Result;
import io.epona.gateway.message.Address;
import io.epona.protocol.wire.DestinationKind;
import java.util.Arrays;
import org.apache.qpid.protonj2.types.Symbol;

/** Reads the capabilities and addresses of sources and targets. */
final class Termini {
    static final Symbol TOPIC = Symbol.valueOf("topic");
    private static final Symbol QUEUE = Symbol.valueOf("queue");
    private static final Symbol TEMPORARY_TOPIC = Symbol.valueOf("temporary-topic");
    private static final Symbol TEMPORARY_QUEUE = Symbol.valueOf("temporary-queue");

    private Termini() {}

    /** @param capabilities may be null */
    static boolean has(Symbol[] capabilities, Symbol wanted) {
        return capabilities != null && Arrays.asList(capabilities).contains(wanted);
    }

    static DestinationKind kind(Symbol[] capabilities) {
        if (has(capabilities, TOPIC) || has(capabilities, TEMPORARY_TOPIC)) {
            return DestinationKind.TOPIC;
        }
        return has(capabilities, QUEUE) || has(capabilities, TEMPORARY_QUEUE)
                ? DestinationKind.QUEUE
                : DestinationKind.NONE;
    }

    /** Creates the node of a dynamic terminus, which is a queue unless the client asks for a topic. */
    static void createTemporary(CoreConnection core, Symbol[] capabilities, Result<Address> result) {
        DestinationKind kind = kind(capabilities);
        core.destinations().createTemporary(kind == DestinationKind.NONE ? DestinationKind.QUEUE : kind, result);
    }

    /** Deletes the node of a dynamic terminus. One that still has consumers lasts until the connection ends. */
    static void deleteTemporary(CoreConnection core, Address temporary, Runnable onDone) {
        core.destinations().deleteTemporary(temporary, _ -> onDone.run());
    }
}
