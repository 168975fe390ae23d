package io.epona.server.http;

/** Fails a request with an HTTP error status. The message is sent to the client. */
public final class HttpException extends Exception {
    /** The request is invalid. */
    public static final int BAD_REQUEST = 400;
    /** Credentials are missing or wrong. */
    public static final int UNAUTHORIZED = 401;
    /** The caller lacks permission. */
    static final int FORBIDDEN = 403;
    /** The resource does not exist. */
    public static final int NOT_FOUND = 404;
    /** The resource does not support the method. */
    static final int METHOD_NOT_ALLOWED = 405;
    /** The request conflicts with the resource's state, for example because it is in use. */
    public static final int CONFLICT = 409;
    /** The request URI is too long. */
    static final int URI_TOO_LONG = 414;
    /** The request headers are too large. */
    static final int HEADERS_TOO_LONG = 431;
    /** The caller has had too many failed logins. */
    static final int TOO_MANY_REQUESTS = 429;
    /** An unexpected server error. */
    static final int INTERNAL_ERROR = 500;
    /** The broker is temporarily unavailable. */
    public static final int UNAVAILABLE = 503;
    /** The request may or may not have taken effect. */
    static final int OUTCOME_UNKNOWN = 504;

    private static final long serialVersionUID = 1L;

    private final int status;

    public HttpException(int status, String message) {
        super(message);
        this.status = status;
    }

    HttpException(int status, String message, Throwable cause) {
        super(message, cause);
        this.status = status;
    }

    int status() {
        return status;
    }
}
