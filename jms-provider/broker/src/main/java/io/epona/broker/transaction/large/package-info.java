/**
 * Transactions whose messages are journaled before the commit, because they exceed the send buffer. Start at
 * {@link io.epona.broker.transaction.large.LargeTransactionStore}. Event loop only.
 */
package io.epona.broker.transaction.large;
