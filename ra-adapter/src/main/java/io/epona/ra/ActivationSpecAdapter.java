package io.epona.ra;

import io.epona.ra.config.ConnectionParameters;
import io.epona.ra.config.ConnectionParametersSource;
import io.epona.ra.inbound.MdbActivationConfig;
import jakarta.resource.spi.InvalidPropertyException;
import javax.naming.NamingException;

/** Exposes an activation spec to the inbound package, without adding JavaBean properties that a server would see. */
record ActivationSpecAdapter(EponaActivationSpec spec, ConnectionParametersSource adapter)
        implements MdbActivationConfig {
    @Override
    public String destination() {
        return spec.getDestination();
    }

    @Override
    public String destinationLookup() {
        return spec.getDestinationLookup();
    }

    @Override
    public String destinationType() {
        return spec.getDestinationType();
    }

    @Override
    public Boolean useJndi() {
        return spec.getUseJNDI();
    }

    @Override
    public String messageSelector() {
        return spec.getMessageSelector();
    }

    @Override
    public String acknowledgeMode() {
        return spec.getAcknowledgeMode();
    }

    @Override
    public Integer maxDeliveries() {
        return spec.getMaxDeliveries();
    }

    @Override
    public Long redeliveryDelayMs() {
        return spec.getRedeliveryDelayMs();
    }

    @Override
    public String deadLetterQueue() {
        return spec.getDeadLetterQueue();
    }

    @Override
    public boolean isTopic() {
        return spec.isTopic();
    }

    @Override
    public boolean isDurable() {
        return spec.isDurable();
    }

    @Override
    public boolean isShared() {
        return spec.isShared();
    }

    @Override
    public boolean needsTopic() {
        return spec.needsTopic();
    }

    @Override
    public String subscriptionNameOr(String beanName) {
        return spec.subscriptionNameOr(beanName);
    }

    @Override
    public int sessionCount(boolean isTopic) {
        return spec.sessionCount(isTopic);
    }

    @Override
    public int prefetch() {
        return spec.prefetch();
    }

    @Override
    public String connectionClientId() {
        return spec.connectionClientId();
    }

    @Override
    public void lookUpFactory() throws NamingException, InvalidPropertyException {
        spec.lookUpFactory();
    }

    @Override
    public ConnectionParameters connectionParameters() throws NamingException, InvalidPropertyException {
        return spec.effectiveParameters(adapter);
    }
}
