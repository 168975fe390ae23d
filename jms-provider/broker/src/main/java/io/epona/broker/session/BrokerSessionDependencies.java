package io.epona.broker.session;

import io.epona.broker.access.AccessControl;
import io.epona.broker.delivery.DeliveryScheduler;
import io.epona.broker.flow.FlowControl;
import io.epona.broker.flow.ProducerThrottle;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.runtime.BrokerCoreSettings;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.ResponsesAwaitingDurability;
import io.epona.broker.transaction.TransactionDependencies;
import io.epona.broker.transaction.XaBranchAssociations;

/**
 * The broker-wide collaborators from which connections and sessions are constructed.
 *
 * @param access the current users and permissions
 * @param space the storage for the sends of open transactions
 */
public record BrokerSessionDependencies(
        BrokerCoreSettings settings,
        AccessControl access,
        BrokerEventLoop loop,
        BrokerState state,
        ResponsesAwaitingDurability confirmations,
        BrokerFrameEncoder frames,
        DeliveryScheduler deliveries,
        FlowControl flow,
        TransactionDependencies space,
        XaBranchAssociations branches) {
    /** Returns the capacity that all producers share. */
    public ProducerThrottle throttle() {
        return flow.throttle();
    }

    /** Returns the broker's wall-clock time, in milliseconds since the epoch. */
    public long nowMs() {
        return branches.store().nowMs();
    }
}
