package io.epona.gateway.core;

import io.epona.gateway.budget.Account;

/** The connection state and callbacks that consumers and browsers use. */
interface ConsumerContext {
    CoreConsumers consumers();

    void openSession(int number, Result<Long> credit);

    /** Hands the deliveries that open transactions have acknowledged over to them, before their consumer closes. */
    void loadIntoTransactions(CoreConsumer consumer);

    /** Makes the commit of each open transaction fail, unless that is already under way. */
    void failTransactions(CoreError error);

    /** The socket's part of the gateway's budget. */
    Account account();

    ReadBatching readBatching();

    void requestFlush();

    /** Runs a task in a later turn of the event loop, unless the connection has ended by then. */
    void execute(Runnable task);

    boolean hasEnded();

    void end(CoreError error);
}
