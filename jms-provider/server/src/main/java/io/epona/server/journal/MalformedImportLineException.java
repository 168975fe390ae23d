package io.epona.server.journal;

/** Thrown for a malformed line of an import file. */
final class MalformedImportLineException extends Exception {
    private static final long serialVersionUID = 1L;

    MalformedImportLineException(String message) {
        super(message);
    }
}
