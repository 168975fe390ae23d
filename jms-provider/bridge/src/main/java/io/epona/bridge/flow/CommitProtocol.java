package io.epona.bridge.flow;

import io.epona.bridge.provider.ProviderSession;
import jakarta.jms.JMSException;
import javax.transaction.xa.XAException;

/**
 * Commits a batch on both brokers. The methods are called in their order, and the two for the target again, with a new
 * connection, after either has failed. After any other failure, both connections are replaced.
 */
interface CommitProtocol {
    static CommitProtocol of(FlowSettings settings, FlowIdentity flow) {
        return settings.guarantee() == Guarantee.XA ? new TwoPhaseCommit(settings, flow) : new TargetFirstCommit();
    }

    /** Completes what earlier connections have left in doubt. */
    default void recover(ProviderSession source, ProviderSession target) throws JMSException, XAException {}

    default void beginBatch() {}

    /**
     * May follow {@link #beginTarget}, if the source's messages join the transaction only when they are acknowledged.
     */
    default void beginSource(ProviderSession source) throws XAException {}

    /** Throws if the source has rolled back its open branch, as it does at its transaction timeout. Optional. */
    default void checkSourceActive(ProviderSession source) throws XAException {}

    /** Rolls back the source's branch if it is begun and not prepared. Takes the place of all further steps. */
    default void abortSource(ProviderSession source) throws XAException {}

    default void beginTarget(ProviderSession target) throws XAException {}

    /** Called once, before the first {@link #secureTarget}. */
    default void prepareSource(ProviderSession source) throws XAException {}

    /** Takes the place of all steps after {@link #prepareSource}, if the target has no part in the transaction. */
    void rollbackSource(ProviderSession source) throws JMSException, XAException;

    /**
     * Called before {@link #secureTarget} is repeated. While this flow was disconnected, another process may have taken
     * it over and moved the batch.
     */
    default void checkSource(ProviderSession source) throws XAException {}

    /** Makes the batch durable at the target. */
    void secureTarget(ProviderSession target) throws JMSException, XAException;

    void commit(ProviderSession source, ProviderSession target) throws JMSException, XAException;
}
