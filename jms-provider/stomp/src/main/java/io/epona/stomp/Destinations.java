package io.epona.stomp;

import io.epona.gateway.core.Completion;
import io.epona.gateway.core.CoreDestinations;
import io.epona.gateway.message.Address;
import io.epona.stomp.message.StompDestination;
import java.util.HashMap;
import java.util.Map;

/** Finds the addresses of a connection's destinations. A temporary one is created when its alias is first used. */
final class Destinations {
    private static final int ENTRY_BYTES = 256;

    private final CoreDestinations core;
    private final Map<Address, Address> temporaryByAlias = new HashMap<>();
    private long heldBytes;

    Destinations(CoreDestinations core) {
        this.core = core;
    }

    /** Whether this is an alias that needs {@link #create}. */
    boolean isMissing(StompDestination destination) {
        return destination.isAlias() && !temporaryByAlias.containsKey(destination.address());
    }

    void create(StompDestination destination, Completion completion) {
        Address alias = destination.address();
        core.createTemporary(alias.kind(), (address, error) -> {
            if (error == null) {
                temporaryByAlias.put(alias, address);
                heldBytes += ENTRY_BYTES + alias.name().length();
            }
            completion.done(error);
        });
    }

    Address addressOf(StompDestination destination) {
        return destination.isAlias() ? temporaryByAlias.get(destination.address()) : destination.address();
    }

    long heldBytes() {
        return heldBytes;
    }
}
