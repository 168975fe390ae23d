package io.epona.broker.replica;

/** The broker stops because another node is the leader, or is about to be. Clients fail over automatically. */
public final class LeadershipLostException extends Exception {
    private static final long serialVersionUID = 1;

    LeadershipLostException() {
        super("this node is no longer the leader");
    }
}
