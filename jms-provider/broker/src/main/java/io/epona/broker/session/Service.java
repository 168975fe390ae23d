package io.epona.broker.session;

import io.epona.broker.access.Access;
import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.Confirmations;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.transaction.Branches;
import io.epona.broker.transaction.TransactionSpace;

/**
 * The broker-wide collaborators from which connections and sessions are constructed.
 *
 * @param access the current users and permissions
 * @param pace the backpressure from topic subscribers on producers
 * @param space the storage for the sends of open transactions
 */
public record Service(
        CoreSettings settings,
        Access access,
        BrokerLoop loop,
        BrokerState state,
        Confirmations confirmations,
        OutgoingFrames frames,
        Deliveries deliveries,
        Throttle throttle,
        Pace pace,
        TransactionSpace space,
        Branches branches) {
    /** Returns the broker's wall-clock time, in milliseconds since the epoch. */
    public long nowMs() {
        return branches.store().nowMs();
    }
}
