package io.epona.broker.storage.effect;

import io.epona.broker.effects.DestinationCreatedDecoder;

/** How a queue or topic came to exist, which decides whether it may be deleted when it is idle. */
public enum DestinationOrigin {
    /** Created by an administrator, an import or the broker itself, or before the journal recorded origins. */
    DECLARED(0),
    /** Created by a client's first use. */
    FIRST_USE(1),
    /** A queue that was created on first use, and whose consumer has asked for its deletion. */
    AUTO_DELETE(2);

    final short code;

    DestinationOrigin(int code) {
        this.code = (short) code;
    }

    /** The origin in a record. */
    public static DestinationOrigin of(DestinationCreatedDecoder effect) {
        short recorded = effect.origin();
        return recorded == FIRST_USE.code ? FIRST_USE : recorded == AUTO_DELETE.code ? AUTO_DELETE : DECLARED;
    }
}
