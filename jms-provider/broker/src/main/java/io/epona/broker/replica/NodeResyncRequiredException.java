package io.epona.broker.replica;

/** A node's own files are unusable, so it must copy another node's. */
public final class NodeResyncRequiredException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final NodeResyncReason reason;

    public NodeResyncRequiredException(NodeResyncReason reason, String message) {
        this(reason, message, null);
    }

    public NodeResyncRequiredException(NodeResyncReason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public NodeResyncReason reason() {
        return reason;
    }
}
