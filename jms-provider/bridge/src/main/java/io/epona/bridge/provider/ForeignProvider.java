package io.epona.bridge.provider;

import jakarta.jms.JMSException;

/** A provider whose client is loaded from its own jars. */
interface ForeignProvider extends Provider {
    ForeignClient client();

    @Override
    default ProviderSettings settings() {
        return client().settings();
    }

    @Override
    default boolean hasXa() {
        return client().hasXa();
    }

    @Override
    default ProviderSession connect(boolean isXa, String clientId) throws JMSException {
        return client().connect(isXa, clientId);
    }
}
