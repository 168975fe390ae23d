/**
 * Checked transactions: messages that are sent atomically with a transaction of a database without XA. They are
 * prepared first, and committed or dropped according to the database's outcome. {@link
 * io.epona.jms.check.CheckedTransactions} sends them; {@link io.epona.jms.check.IdTable} is the database side.
 */
package io.epona.jms.check;
