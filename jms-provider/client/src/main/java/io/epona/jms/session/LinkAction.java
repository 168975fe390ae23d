package io.epona.jms.session;

/** The way in which a {@link LinkCall} goes on in a {@link LinkState}. */
public enum LinkAction {
    /** Writes its frame now, or keeps waiting for the response. */
    GO,
    /** Blocks until the state changes. */
    WAIT,
    /** Keeps its frame, which is written when the session is reopened. */
    KEEP,
    /** Adds its frame to the end of the running replay. */
    APPEND,
    /** Returns without the broker. */
    SKIP,
    /** Throws. */
    FAIL
}
