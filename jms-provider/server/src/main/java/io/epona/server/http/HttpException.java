package io.epona.server.http;

/** A request that is not granted; the message is for whoever sent it. */
public final class HttpException extends Exception {
    /** What was asked makes no sense. */
    public static final int BAD_REQUEST = 400;
    /** Who asks? */
    static final int UNAUTHORIZED = 401;
    /** Whoever asks may not. */
    static final int FORBIDDEN = 403;
    /** There is no such thing. */
    public static final int NOT_FOUND = 404;
    /** The thing does not do that. */
    static final int METHOD_NOT_ALLOWED = 405;
    /** It is in use. */
    public static final int CONFLICT = 409;
    /** The address is longer than any that makes sense. */
    static final int ADDRESS_TOO_LONG = 414;
    /** There is too much in front of what is asked. */
    static final int HEADERS_TOO_LONG = 431;
    /** Whoever asks has given wrong passwords too often. */
    static final int TOO_MANY_REQUESTS = 429;
    /** A bug. */
    static final int INTERNAL_ERROR = 500;
    /** The broker cannot, for now. */
    public static final int UNAVAILABLE = 503;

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
