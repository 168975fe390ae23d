/**
 * Atomic sends and acknowledgements: local transactions, large transactions that spill to the journal, and XA branches.
 */
package io.epona.broker.transaction;
