package io.epona.jms.link;

/**
 * A message from the broker failed its checksum. The exception text is the same for each failure of the same message.
 */
final class DamagedMessageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    DamagedMessageException(long messageNumber) {
        super("received message failed its checksum: messageNumber=" + messageNumber);
    }
}
