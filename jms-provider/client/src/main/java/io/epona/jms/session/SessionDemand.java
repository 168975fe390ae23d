package io.epona.jms.session;

/**
 * Tells a move between shards whether a session's application waits for messages, or works on those that it has. Lock
 * held.
 */
public interface SessionDemand {
    /** That of a session whose deliveries are never recalled. */
    SessionDemand NONE = new SessionDemand() {
        @Override
        public long starvedMs() {
            return 0;
        }

        @Override
        public void onRecalled() {}
    };

    /**
     * For how long the application has been asking for a message without getting any; 0 if it does not ask. It never
     * overestimates.
     */
    long starvedMs();

    /** The session's current work has lost messages to a move, so its rollback is no failed delivery. */
    void onRecalled();
}
