/**
 * XA branches: their association with sessions, two-phase commit, remembered outcomes, and the status checks of checked
 * transactions. Start at {@link io.epona.broker.transaction.xa.XaBranchAssociations} and
 * {@link io.epona.broker.transaction.xa.XaVerbDispatcher}. Event loop only.
 */
package io.epona.broker.transaction.xa;
