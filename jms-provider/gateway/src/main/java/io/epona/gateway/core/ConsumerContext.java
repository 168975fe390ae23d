package io.epona.gateway.core;

/** The connection state and callbacks that consumers and browsers use. */
interface ConsumerContext {
    CoreConsumers consumers();

    void openSession(int number, Result<Long> credit);

    /** Hands the deliveries that open transactions have acknowledged over to them, before their consumer closes. */
    void loadIntoTransactions(CoreConsumer consumer);

    /** Counts fetched bytes towards the gateway's budget; a negative amount frees them. */
    void addPrefetched(long bytes);

    /** How many bytes a consumer may fetch ahead of its client. */
    long prefetchBytes();

    /** Whether the gateway has room for a delivery now. If so, the delivery is counted. */
    boolean tryAdmit(int length);

    /** Runs a task later, when it is this delivery's turn to take room. */
    void awaitRoom(int length, Runnable task);

    void requestFlush();

    /** Runs a task in a later turn of the event loop, unless the connection has ended by then. */
    void execute(Runnable task);

    boolean hasEnded();

    void end(CoreError error);
}
