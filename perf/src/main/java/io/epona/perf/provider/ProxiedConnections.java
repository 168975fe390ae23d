package io.epona.perf.provider;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Creates connections that each pass through their own proxy and can be cut individually. Each has its own factory,
 * because a client may share one socket among connections to the same address. Not thread-safe.
 */
public final class ProxiedConnections implements ConnectionSupplier, AutoCloseable {
    private final ConnectionFactorySpec spec;
    private final InetSocketAddress broker;
    private final List<LoopbackProxy> detours = new ArrayList<>();

    ProxiedConnections(ConnectionFactorySpec spec) throws ProviderException {
        this.spec = spec;
        broker = spec.address("cutting connections");
    }

    @Override
    public Connection connect() throws JMSException {
        try {
            LoopbackProxy detour = LoopbackProxy.delaying(broker, 0);
            detours.add(detour);
            return spec.through(detour).connections().connect();
        } catch (IOException | ProviderException e) {
            JMSException failed = new JMSException("cannot connect through proxy: broker=" + broker + " problem=" + e);
            failed.initCause(e);
            throw failed;
        }
    }

    /** The number of connections. */
    public int count() {
        return detours.size();
    }

    /** Cuts one connection off from the broker, until {@link #restore}. */
    public void cut(int index) {
        detours.get(index).cut();
    }

    /** Lets all connections reach the broker again. */
    public void restore() {
        detours.forEach(LoopbackProxy::restore);
    }

    @Override
    public void close() throws IOException {
        for (LoopbackProxy detour : detours) {
            detour.close();
        }
    }
}
