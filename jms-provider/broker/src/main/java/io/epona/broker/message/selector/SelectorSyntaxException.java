package io.epona.broker.message.selector;

/** An invalid selector. The message gives the character position, counted from 1, and what was expected there. */
public final class SelectorSyntaxException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int position;

    SelectorSyntaxException(int position, String problem) {
        super("invalid selector: position=" + position + " " + problem);
        this.position = position;
    }

    /** The position of the error, counted from 1; the length plus one if the selector ends too early. */
    public int position() {
        return position;
    }
}
