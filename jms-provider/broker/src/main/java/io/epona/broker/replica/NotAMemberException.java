package io.epona.broker.replica;

import java.io.IOException;

/** Ends a node that its cluster has removed, or has never added. Nothing has failed, and a restart changes nothing. */
public final class NotAMemberException extends IOException {
    private static final long serialVersionUID = 1;

    public NotAMemberException(String message) {
        super(message);
    }
}
