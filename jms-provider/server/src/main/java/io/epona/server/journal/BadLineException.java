package io.epona.server.journal;

/** Thrown for a malformed line of an import file. */
final class BadLineException extends Exception {
    private static final long serialVersionUID = 1L;

    BadLineException(String message) {
        super(message);
    }
}
