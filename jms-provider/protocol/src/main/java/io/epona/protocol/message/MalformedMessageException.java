package io.epona.protocol.message;

/** A length or a field of an encoded message is out of range. The text contains nothing of the message's content. */
public final class MalformedMessageException extends IndexOutOfBoundsException {
    private static final long serialVersionUID = 1;

    MalformedMessageException(String text) {
        super(text);
    }
}
