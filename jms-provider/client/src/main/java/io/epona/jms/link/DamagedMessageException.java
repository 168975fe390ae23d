package io.epona.jms.link;

/** A message from the broker failed its checksum. The text is the same each time that this message does. */
final class DamagedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DamagedMessageException(long messageNumber) {
        super("received message failed its checksum: messageNumber=" + messageNumber);
    }
}
