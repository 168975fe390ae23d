package io.epona.cluster.simulation;

import java.io.IOException;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;

/**
 * The JVM's provider in these tests: simulated UDP sockets for code that a {@link SimulatedHost} runs, real ones
 * otherwise.
 */
public final class SimulatedSelectorProvider extends SelectorProvider {
    static final ThreadLocal<SimulatedHost> HOST = new ThreadLocal<>();

    private final SelectorProvider system;

    public SimulatedSelectorProvider() throws ReflectiveOperationException {
        system = (SelectorProvider) Class.forName("sun.nio.ch.DefaultSelectorProvider")
                .getMethod("get")
                .invoke(null);
    }

    @Override
    public DatagramChannel openDatagramChannel() throws IOException {
        return HOST.get() == null ? system.openDatagramChannel() : new SimulatedSocket(this, HOST.get());
    }

    @Override
    public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
        return HOST.get() == null ? system.openDatagramChannel(family) : openDatagramChannel();
    }

    @Override
    public AbstractSelector openSelector() throws IOException {
        return HOST.get() == null ? system.openSelector() : new SimulatedSelector(this, HOST.get());
    }

    @Override
    public Pipe openPipe() throws IOException {
        return system.openPipe();
    }

    @Override
    public ServerSocketChannel openServerSocketChannel() throws IOException {
        return system.openServerSocketChannel();
    }

    @Override
    public ServerSocketChannel openServerSocketChannel(ProtocolFamily family) throws IOException {
        return system.openServerSocketChannel(family);
    }

    @Override
    public SocketChannel openSocketChannel() throws IOException {
        return system.openSocketChannel();
    }

    @Override
    public SocketChannel openSocketChannel(ProtocolFamily family) throws IOException {
        return system.openSocketChannel(family);
    }
}
