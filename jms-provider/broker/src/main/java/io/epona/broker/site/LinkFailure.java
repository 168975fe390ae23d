package io.epona.broker.site;

/**
 * An attempt to reach the other site that has got no status from any of its addresses.
 *
 * @param respondingMs for how long this node has been getting responses without a status; 0 with silence
 */
public record LinkFailure(Kind kind, String reason, long respondingMs) {
    /** The kinds of failure, in rising order of the evidence that the other site may be serving. */
    public enum Kind {
        SILENCE,
        /** Something has responded, such as a node that is recovering its journal, or has no leader. */
        NO_STATUS,
        /** A node has rejected the login or the request, or the TLS handshake has failed. */
        REJECTION
    }

    public static LinkFailure silence(String reason) {
        return new LinkFailure(Kind.SILENCE, reason, 0);
    }
}
