package io.epona.jms.check;

/** Knows how transactions of the application's own ended. Called by a thread of Epona, one call at a time. */
@FunctionalInterface
public interface TransactionChecker {
    /** How one ended. */
    enum Outcome {
        /** It was committed for good: its messages are to be delivered. */
        COMMITTED,
        /** It was rolled back and cannot be committed any more: its messages are to be dropped. */
        ROLLED_BACK,
        /** That is not certain yet; the broker asks again later. */
        UNKNOWN
    }

    /**
     * Says how a transaction ended. Must not say that it was rolled back only because there is no trace of it: it may be about to
     * commit. {@link IdTable#outcome} makes sure.
     *
     * @param id as it was given when its messages were sent
     * @throws Exception of any kind, which means as much as {@link Outcome#UNKNOWN}; so does null
     */
    Outcome check(String id) throws Exception;
}
