package io.epona.testing.model;

/**
 * Broker and model differ after a race that the manual leaves to the broker, so the trial cannot go on. It has not
 * failed.
 */
public final class InconclusiveModelTestException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public InconclusiveModelTestException(ModelViolation difference) {
        super(difference);
    }
}
