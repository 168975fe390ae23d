/**
 * Subsystem: atomic sends and acknowledgements. Event loop only.
 *
 * <p>This package collects the work of a session's transaction; start at
 * {@link io.epona.broker.transaction.TransactionSendBuffer}. {@code large} spills a large transaction to the journal,
 * and {@code xa} adds two-phase commit.
 */
package io.epona.broker.transaction;
