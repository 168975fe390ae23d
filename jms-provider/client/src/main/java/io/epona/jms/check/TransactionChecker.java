package io.epona.jms.check;

/** Looks up the outcome of the application's own transactions. Called on an Epona thread, one call at a time. */
@FunctionalInterface
public interface TransactionChecker {
    /** The outcome of a transaction. */
    enum Outcome {
        /** It committed durably: deliver its messages. */
        COMMITTED,
        /** It was rolled back and can no longer commit: drop its messages. */
        ROLLED_BACK,
        /** The outcome is not known yet; the broker retries with backoff. */
        UNKNOWN
    }

    /**
     * Returns the outcome of a transaction. Do not report a rollback only because there is no trace of the transaction:
     * it may be about to commit. {@link IdTable#outcome} handles that race.
     *
     * @param id the id with which its messages were prepared
     * @throws Exception of any kind, which counts as {@link Outcome#UNKNOWN}, as does a null result
     */
    Outcome check(String id) throws Exception;
}
