package io.epona.jms.placement;

import io.epona.protocol.ErrorCode;
import jakarta.jms.IllegalStateException;

/** A change of the shards was blocked until its command's timeout. Unlike a rejected change, it can be continued. */
final class WaitTimeoutException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    WaitTimeoutException(String blockers) {
        super(
                ErrorCode.ILLEGAL_STATE.label() + " blocked, repeat the command to continue: " + blockers,
                ErrorCode.ILLEGAL_STATE.label());
    }
}
