package io.epona.cluster.membership;

import java.util.List;

/** The states of a {@link NodeLifecycle}. Only {@link #DISCARDING} and {@link #INSTALLING} delete a member's data. */
public enum NodeState {
    /** The node pauses before it asks the others again. */
    WAITING,
    /** The node asks the others for their reports and their membership. */
    POLLING,
    /** The node compares its files and its member list with the reports. */
    CHECKING,
    /** The node copies the journal from which a new cluster will start. */
    BOOTSTRAPPING,
    /**
     * The node waits until no leader can still count its earlier acknowledgements, and then asks for the leader's
     * commit position.
     */
    EXPIRING,
    /** The node waits until a quorum has confirmed the leader. */
    CONFIRMING,
    /** The node deletes its files to make room for a copy. */
    DISCARDING,
    COPYING,
    VERIFYING,
    /** The node replaces its files with the verified copy. */
    INSTALLING,
    /** The node's files are sound, and the broker opens the journal. */
    ADMITTED,
    /** The journal is open, and Aeron is not running. */
    IDLE,
    /** The node checks its Raft log, and launches Aeron. */
    STARTING,
    /** Aeron replicates and votes, and the node applies what is committed. */
    RUNNING,
    STOPPING,
    /** The node has stepped down, and stays out until the others have a leader. */
    STEPPING_DOWN,
    /** The node was closed, has failed, or must resync. A resync takes place in a new lifecycle. */
    ENDED;

    boolean permits(NodeState next) {
        return switch (this) {
            case WAITING -> next == POLLING;
            case POLLING -> next.isOneOf(CHECKING, WAITING);
            case CHECKING -> next.isOneOf(BOOTSTRAPPING, EXPIRING, COPYING, ADMITTED, WAITING);
            case BOOTSTRAPPING -> next == WAITING;
            case EXPIRING -> next.isOneOf(CONFIRMING, COPYING, WAITING);
            case CONFIRMING -> next.isOneOf(DISCARDING, INSTALLING, WAITING);
            case DISCARDING -> next == COPYING;
            case COPYING -> next.isOneOf(VERIFYING, WAITING);
            case VERIFYING -> next.isOneOf(CONFIRMING, INSTALLING, WAITING);
            case INSTALLING -> next.isOneOf(ADMITTED, WAITING);
            case ADMITTED, STEPPING_DOWN -> next.isOneOf(IDLE, ENDED);
            case IDLE -> next.isOneOf(STARTING, ENDED);
            case STARTING -> next.isOneOf(RUNNING, IDLE, ENDED);
            case RUNNING -> next == STOPPING;
            case STOPPING -> next.isOneOf(IDLE, STEPPING_DOWN, ENDED);
            case ENDED -> false;
        };
    }

    private boolean isOneOf(NodeState... states) {
        return List.of(states).contains(this);
    }
}
