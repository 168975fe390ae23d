package io.epona.stomp.frame;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.Utf8;

/** A client's mistake, which ends its connection with an {@code ERROR} frame. */
public final class StompException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int EXCERPT_LENGTH = 64;

    private final ErrorCode code;

    /** @param text what is wrong, then {@code key=value} */
    public StompException(ErrorCode code, String text) {
        super(text, null, false, false);
        this.code = code;
    }

    /** For a well-formed frame that is not valid. */
    public static StompException violation(String text) {
        return new StompException(ErrorCode.PROTOCOL_VIOLATION, text);
    }

    /** For bytes that cannot be decoded. */
    public static StompException malformed(String text) {
        return new StompException(ErrorCode.MALFORMED_FRAME, text);
    }

    /** Shortens a client's text for use in an error. */
    public static String excerpt(String text) {
        return Utf8.truncate(text, EXCERPT_LENGTH);
    }

    /** The error to report. */
    public CoreError error() {
        return new CoreError(code, getMessage());
    }
}
