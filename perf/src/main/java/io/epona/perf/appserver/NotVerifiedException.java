package io.epona.perf.appserver;

/** The application did not process every message exactly once. */
public final class NotVerifiedException extends Exception {
    private static final long serialVersionUID = 1L;

    NotVerifiedException(String message) {
        super(message);
    }
}
