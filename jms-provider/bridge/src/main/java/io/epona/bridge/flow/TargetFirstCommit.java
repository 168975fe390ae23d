package io.epona.bridge.flow;

import io.epona.bridge.provider.ProviderSession;
import jakarta.jms.JMSException;

/** Two local transactions. After a failure between them, the source redelivers what the target already has. */
final class TargetFirstCommit implements CommitProtocol {
    @Override
    public void rollbackSource(ProviderSession source) throws JMSException {
        source.session().rollback();
    }

    @Override
    public void secureTarget(ProviderSession target) throws JMSException {
        target.session().commit();
    }

    @Override
    public void commit(ProviderSession source, ProviderSession target) throws JMSException {
        source.session().commit();
    }
}
