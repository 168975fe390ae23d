package io.epona.broker.destination.policy;

import io.epona.broker.runtime.RequestRejectedException;

/** Authorizes the use of destinations on behalf of a client or the broker. Event loop only. */
public interface DestinationAuthorizer {
    /** The broker itself, which has all permissions. */
    DestinationAuthorizer BROKER = new DestinationAuthorizer() {
        @Override
        public void checkSend(String name, boolean isQueue) {
            // The client that submitted the message was already authorized.
        }

        @Override
        public void checkCreation(String name, boolean isQueue) {
            // The broker recreates destinations that were deleted in the meantime.
        }
    };

    /** Rejects the request unless sending to this destination is permitted. */
    void checkSend(String name, boolean isQueue) throws RequestRejectedException;

    /** Rejects the request unless auto-creating this destination is permitted. */
    void checkCreation(String name, boolean isQueue) throws RequestRejectedException;

    /** The user against whose quota a destination counts if this party creates it; empty for nobody. */
    default String creator() {
        return "";
    }
}
