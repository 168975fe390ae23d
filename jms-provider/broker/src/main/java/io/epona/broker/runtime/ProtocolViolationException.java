package io.epona.broker.runtime;

import io.epona.protocol.ErrorCode;

/** Thrown when a client violates the protocol. Its socket is closed. */
public final class ProtocolViolationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    public ProtocolViolationException(ErrorCode code, String text) {
        super(text);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }
}
