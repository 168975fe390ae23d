package io.epona.cluster.simulation;

import java.net.InetAddress;
import java.util.function.LongConsumer;

/** The operating system of one process: its sockets, and its blocking waits. */
public final class SimulatedHost {
    final int node;
    final InetAddress address;
    final SimulatedNetwork network;
    final LongConsumer onBlocked;
    private boolean isDead;
    private boolean hasArrival;

    /** @param onBlocked lets the rest of the simulation run for at most that many milliseconds */
    public SimulatedHost(int node, InetAddress address, SimulatedNetwork network, LongConsumer onBlocked) {
        this.node = node;
        this.address = address;
        this.network = network;
        this.onBlocked = onBlocked;
    }

    /** Code of a process. */
    @FunctionalInterface
    public interface Task {
        void run() throws Exception;
    }

    /** Runs code whose sockets are this host's. */
    public void run(Task task) throws Exception {
        SimulatedHost outer = SimulatedSelectorProvider.HOST.get();
        SimulatedSelectorProvider.HOST.set(this);
        try {
            task.run();
        } finally {
            SimulatedSelectorProvider.HOST.set(outer);
        }
    }

    /** Whether a datagram has arrived since the process last asked its selector. */
    public boolean hasArrival() {
        return hasArrival;
    }

    void onArrival() {
        hasArrival = true;
    }

    public void clearArrival() {
        hasArrival = false;
    }

    /** From now on, nothing leaves or reaches the process. */
    public void kill() {
        isDead = true;
    }

    public boolean isDead() {
        return isDead;
    }
}
