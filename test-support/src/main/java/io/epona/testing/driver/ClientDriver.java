package io.epona.testing.driver;

import java.util.List;
import java.util.Set;

/** Client operations on the broker under test. Each call returns when the broker has responded. */
public interface ClientDriver {
    /** Sends outside of a transaction, without waiting between the messages; one result for each. */
    List<Result> send(SessionId session, List<Message> messages);

    /** Sends one message that the broker must hold back until the action has made room for it. */
    Result sendBlocked(SessionId session, Message message, Runnable action);

    /** Sends in the session's transaction or XA branch. */
    void sendInTransaction(SessionId session, List<Message> messages);

    /** Acknowledges these deliveries. A transaction is committed with them, a branch in one phase. */
    Result commit(SessionId session, List<Delivery> consumed);

    /**
     * Rolls back or recovers. A branch returns only these deliveries; other sessions return all, and their consumers lose their
     * credit.
     *
     * @param seen of each consumer, the first deliveries, which the application has seen
     */
    void rollBack(SessionId session, List<Delivery> seen);

    /** The global id of the branch that an XA session works on, or will work on next. */
    String branch(SessionId session);

    /** Ends and prepares the session's branch. It is rejected if it was rolled back. */
    Result prepare(SessionId session, List<Delivery> consumed);

    Result decide(String branch, Decision decision);

    Set<String> preparedBranches();

    Result open(ConsumerSpec consumer);

    /** @param seen its first deliveries, which stay with the session; the others are requeued */
    void close(int consumer, List<Delivery> seen);

    /** Adds credit, takes what the broker has for the consumer now, and leaves it without credit. */
    void pull(int consumer, int credit);

    /** Adds credit that lasts until it is used. */
    void grant(int consumer, int credit);

    /** The deliveries since the last call, in the order in which the broker sent them. */
    List<Delivery> takeDeliveries();

    /** Returns a delivery that the application has not seen, perhaps because it had expired at the client. */
    void giveBack(Delivery delivery, boolean isExpired);

    /** Forgets deliveries whose messages no longer exist. */
    void forget(List<Delivery> deliveries);

    /**
     * Moves deliveries of one consumer to a new, closed one in another session of the client, and returns their new
     * tags.
     */
    List<Delivery> load(List<Delivery> deliveries, SessionId session, int consumer);

    List<Delivery> browse(Address queue, Selector selector);

    Result unsubscribe(int client, String subscription);

    void createTemporary(int client, Address address);

    Result deleteTemporary(int client, Address address);

    /** Closes a client that holds no message, and starts another with the same number. */
    void reconnect(int client);
}
