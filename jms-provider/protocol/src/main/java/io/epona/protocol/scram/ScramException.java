package io.epona.protocol.scram;

/** The peer's SCRAM message is malformed or its proof is invalid. The exception's text contains no secret. */
public final class ScramException extends Exception {
    private static final long serialVersionUID = 1L;

    /** @param text what is wrong */
    public ScramException(String text) {
        super(text);
    }
}
