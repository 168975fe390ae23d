package io.epona.broker.site.link;

import java.io.IOException;

/** A node cannot speak for its site now. Another node may. */
final class NoAgentException extends IOException {
    private static final long serialVersionUID = 1;

    NoAgentException() {
        super("node is a follower, or is recovering its journal");
    }
}
