package io.epona.broker.session;

import io.epona.broker.agent.BrokerLoop;
import io.epona.broker.agent.Confirmations;
import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.transaction.Branches;
import io.epona.broker.transaction.TransactionSpace;

/**
 * What the connections and sessions of clients are made of, upon the broker's state.
 *
 * @param access whom it serves
 * @param pace how quick producers may be
 * @param space where transactions keep what they send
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
    long nowMs() {
        return branches.store().nowMs();
    }
}
