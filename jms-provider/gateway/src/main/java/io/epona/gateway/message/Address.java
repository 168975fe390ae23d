package io.epona.gateway.message;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DestinationKind;

/**
 * A destination.
 *
 * @param kind {@code NONE} if the client has not said whether it means a queue or a topic
 */
public record Address(DestinationKind kind, String name) {
    /** Whether this is a temporary queue or topic. */
    public boolean isTemporary() {
        return name.startsWith(Protocol.TEMPORARY_PREFIX);
    }
}
