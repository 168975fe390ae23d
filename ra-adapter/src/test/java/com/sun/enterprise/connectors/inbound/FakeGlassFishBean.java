package com.sun.enterprise.connectors.inbound;

import jakarta.resource.spi.ActivationSpec;
import jakarta.resource.spi.ResourceAdapter;
import jakarta.resource.spi.UnavailableException;
import jakarta.resource.spi.endpoint.MessageEndpoint;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.lang.reflect.Method;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAResource;

/** Gives an endpoint factory the life cycle that it has in GlassFish and Payara. */
public final class FakeGlassFishBean implements MessageEndpointFactory {
    private final MessageEndpointFactory container;
    private final AtomicInteger serverWarnings = new AtomicInteger();
    private volatile boolean isDeployed = true;

    public FakeGlassFishBean(MessageEndpointFactory container) {
        this.container = container;
    }

    public void undeploy(ResourceAdapter adapter, ActivationSpec spec) {
        undeploySilently();
        adapter.endpointDeactivation(this, spec);
    }

    /** As Payara does with a bean that it has loaded at startup. */
    public void undeploySilently() {
        isDeployed = false;
    }

    /** The server logs a warning for each request for an endpoint of an undeployed bean. */
    public int serverWarnings() {
        return serverWarnings.get();
    }

    @Override
    public MessageEndpoint createEndpoint(XAResource resource) throws UnavailableException {
        if (!isDeployed) {
            serverWarnings.incrementAndGet();
            throw new UnavailableException("EndpointFactory is currently not available");
        }
        return container.createEndpoint(resource);
    }

    @Override
    public MessageEndpoint createEndpoint(XAResource resource, long timeoutMs) throws UnavailableException {
        return createEndpoint(resource);
    }

    @Override
    public boolean isDeliveryTransacted(Method method) throws NoSuchMethodException {
        return container.isDeliveryTransacted(method);
    }

    @Override
    public String getActivationName() {
        return container.getActivationName();
    }

    @Override
    public Class<?> getEndpointClass() {
        return container.getEndpointClass();
    }
}
