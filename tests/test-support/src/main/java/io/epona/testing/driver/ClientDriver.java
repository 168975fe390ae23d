package io.epona.testing.driver;

import java.util.List;
import java.util.Set;

/** Client operations on the broker under test. Each call returns when the broker has responded. */
public interface ClientDriver {
    /** Sends outside of a transaction, without waiting between the messages; one result for each. */
    List<BrokerResponse> send(ModelSessionId session, List<ModelMessage> messages);

    /** Sends one message that the broker must hold back until the action has made room for it. */
    BrokerResponse sendBlocked(ModelSessionId session, ModelMessage message, Runnable action);

    /** Sends in the session's transaction or XA branch. */
    void sendInTransaction(ModelSessionId session, List<ModelMessage> messages);

    /** Acknowledges these deliveries. A transaction is committed with them, a branch in one phase. */
    BrokerResponse commit(ModelSessionId session, List<ObservedDelivery> consumed);

    /**
     * Rolls back or recovers. A branch returns only these deliveries; other sessions return all, and their consumers
     * lose their credit.
     *
     * @param seen of each consumer, the first deliveries, which the application has seen
     */
    void rollBack(ModelSessionId session, List<ObservedDelivery> seen);

    /** The global id of the branch that an XA session works on, or will work on next. */
    String branch(ModelSessionId session);

    /** Ends and prepares the session's branch. It is rejected if it was rolled back. */
    BrokerResponse prepare(ModelSessionId session, List<ObservedDelivery> consumed);

    BrokerResponse decide(String branch, ModelXaBranchDecision decision);

    Set<String> preparedBranches();

    BrokerResponse open(ModelConsumerSpec consumer);

    /** @param seen its first deliveries, which stay with the session; the others are requeued */
    void close(int consumer, List<ObservedDelivery> seen);

    /** Adds credit, takes what the broker has for the consumer now, and leaves it without credit. */
    void pull(int consumer, int credit);

    /** Adds credit that lasts until it is used. */
    void grant(int consumer, int credit);

    /** The deliveries since the last call, in the order in which the broker sent them. */
    List<ObservedDelivery> takeDeliveries();

    /** Returns a delivery that the application has not seen, perhaps because it had expired at the client. */
    void release(ObservedDelivery delivery, boolean isExpired);

    /** Forgets deliveries whose messages no longer exist. */
    void forget(List<ObservedDelivery> deliveries);

    /**
     * Moves deliveries of one consumer to a new, closed one in another session of the client, and returns their new
     * tags.
     */
    List<ObservedDelivery> load(List<ObservedDelivery> deliveries, ModelSessionId session, int consumer);

    List<ObservedDelivery> browse(ModelDestinationName queue, ModelSelector selector);

    BrokerResponse unsubscribe(int client, String subscription);

    void createTemporary(int client, ModelDestinationName destination);

    BrokerResponse deleteTemporary(int client, ModelDestinationName destination);

    /** Closes a client that holds no message, and starts another with the same number. */
    void reconnect(int client);
}
