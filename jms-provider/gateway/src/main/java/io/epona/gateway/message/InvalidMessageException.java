package io.epona.gateway.message;

/** A message, or an address, that is malformed or that Epona cannot store. The text may be sent to the client. */
public final class InvalidMessageException extends Exception {
    private static final long serialVersionUID = 1;

    /** @param text what is wrong, then {@code key=value} */
    public InvalidMessageException(String text) {
        super(text);
    }
}
