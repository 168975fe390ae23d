package io.epona.broker.runtime;

import io.epona.protocol.ErrorCode;

/** Thrown to reject a client's request with an error code. */
public final class RequestRejectedException extends Exception {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    public RequestRejectedException(ErrorCode code, String text) {
        super(text);
        this.code = code;
    }

    public ErrorCode code() {
        return code;
    }
}
