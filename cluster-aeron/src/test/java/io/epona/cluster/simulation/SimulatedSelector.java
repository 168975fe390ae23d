package io.epona.cluster.simulation;

import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.spi.AbstractSelectableChannel;
import java.nio.channels.spi.AbstractSelectionKey;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Selects readable {@link SimulatedSocket}s, in the order of their registration. Has only the calls that Aeron and
 * Epona use.
 */
final class SimulatedSelector extends AbstractSelector {
    private final SimulatedHost host;
    private final List<Key> keys = new ArrayList<>();

    SimulatedSelector(SelectorProvider provider, SimulatedHost host) {
        super(provider);
        this.host = host;
    }

    @Override
    protected SelectionKey register(AbstractSelectableChannel channel, int operations, Object attachment) {
        Key key = new Key((SimulatedSocket) channel);
        key.attach(attachment);
        keys.add(key);
        return key;
    }

    @Override
    public int selectNow(Consumer<SelectionKey> action) {
        selectNow();
        int count = 0;
        for (int i = 0; i < keys.size(); i++) {
            if (keys.get(i).isValid() && keys.get(i).socket.isReadable()) {
                action.accept(keys.get(i));
                count++;
            }
        }
        return count;
    }

    @Override
    public int select(Consumer<SelectionKey> action, long timeoutMs) {
        host.clearArrival();
        host.onBlocked.accept(timeoutMs);
        return selectNow(action);
    }

    /** Aeron calls this only to drop cancelled keys. */
    @Override
    public int selectNow() {
        if (!cancelledKeys().isEmpty()) {
            keys.removeAll(cancelledKeys());
            cancelledKeys().clear();
        }
        return 0;
    }

    @Override
    public int select(long timeoutMs) {
        throw new IllegalStateException("select without an action");
    }

    @Override
    public int select() {
        return select(0);
    }

    @Override
    public Set<SelectionKey> keys() {
        return Set.copyOf(keys);
    }

    @Override
    public Set<SelectionKey> selectedKeys() {
        return Set.of();
    }

    @Override
    public Selector wakeup() {
        host.onArrival();
        return this;
    }

    @Override
    protected void implCloseSelector() {
        keys.clear();
    }

    private final class Key extends AbstractSelectionKey {
        private final SimulatedSocket socket;

        Key(SimulatedSocket socket) {
            this.socket = socket;
        }

        @Override
        public SelectableChannel channel() {
            return socket;
        }

        @Override
        public Selector selector() {
            return SimulatedSelector.this;
        }

        @Override
        public int interestOps() {
            return OP_READ;
        }

        @Override
        public SelectionKey interestOps(int operations) {
            return this;
        }

        @Override
        public int readyOps() {
            return socket.isReadable() ? OP_READ : 0;
        }
    }
}
