package io.epona.testing.model;

/**
 * Broker and model differ after a race that the manual leaves to the broker, so the trial cannot go on. That fails a
 * fixed seed, and is tolerated for a small share of the fresh ones.
 */
public final class InconclusiveModelTestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InconclusiveModelTestException(ModelViolation difference) {
        super(difference);
    }
}
