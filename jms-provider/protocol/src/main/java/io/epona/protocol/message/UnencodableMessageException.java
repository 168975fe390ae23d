package io.epona.protocol.message;

import io.epona.protocol.ErrorCode;

/** A message exceeds a limit, or has a value that the encoding cannot hold. */
public final class UnencodableMessageException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    UnencodableMessageException(ErrorCode code, String text) {
        super(text);
        this.code = code;
    }

    /** {@link ErrorCode#MESSAGE_TOO_LONG} or {@link ErrorCode#INVALID_MESSAGE}. */
    public ErrorCode code() {
        return code;
    }
}
