package io.epona.broker.replica;

/** A node's own files are unusable, so it must copy another node's. */
public final class ResyncException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ResyncReason reason;

    public ResyncException(ResyncReason reason, String message) {
        this(reason, message, null);
    }

    public ResyncException(ResyncReason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public ResyncReason reason() {
        return reason;
    }
}
