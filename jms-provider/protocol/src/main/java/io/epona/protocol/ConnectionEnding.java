package io.epona.protocol;

/**
 * Whether the end of a link is final or resumable for its connection. Client and broker both decide it here, from the
 * code of the {@code Disconnect} frame. A link that ends without that frame is {@link #RESUMABLE}.
 */
public enum ConnectionEnding {
    /** The client has closed the connection and will resend nothing. Only now may the broker forget its outcomes. */
    CLOSED,
    /** The client does not reconnect, because the same error would recur. Its unconfirmed work has no known outcome. */
    FAILED,
    /** The client reconnects, resumes, and resends what is unconfirmed. */
    RESUMABLE;

    /** Classifies the code of a {@code Disconnect} from a client, which may be newer than this build. */
    public static ConnectionEnding ofNumber(int number) {
        if (number == 0) {
            return CLOSED;
        }
        ErrorCode code = ErrorCode.of(number);
        return code.number() == number ? of(code) : RESUMABLE;
    }

    /** Classifies the error that ended a link. */
    public static ConnectionEnding of(ErrorCode code) {
        return switch (code) {
            case MALFORMED_FRAME,
                    UNSUPPORTED_VERSION,
                    FRAME_TOO_LONG,
                    NOT_EPONA,
                    CLIENT_ID_IN_USE,
                    CREDIT_EXCEEDED,
                    PROTOCOL_VIOLATION,
                    CLOSED_BY_ADMINISTRATOR,
                    QUOTA_EXCEEDED,
                    AUTHENTICATION_FAILED,
                    AUTHENTICATION_REQUIRED -> FAILED;
            default -> RESUMABLE;
        };
    }
}
