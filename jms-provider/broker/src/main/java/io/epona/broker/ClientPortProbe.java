package io.epona.broker;

import java.util.Map;
import java.util.TreeMap;

/** Probes a node's client ports, except while its broker needs them. Thread-safe. */
final class ClientPortProbe {
    private final ListenerConfig listeners;
    private boolean isPaused;

    ClientPortProbe(ListenerConfig listeners) {
        this.listeners = listeners;
    }

    /** Returns for each port why it cannot be bound, or an empty string. */
    synchronized Map<Integer, String> run() {
        Map<Integer, String> errors = new TreeMap<>();
        for (int port : listeners.fixedPorts()) {
            errors.put(port, isPaused ? "" : listeners.probe(port).orElse(""));
        }
        return errors;
    }

    /** Returns once no probe holds a port. */
    synchronized void pause() {
        isPaused = true;
    }

    synchronized void resume() {
        isPaused = false;
    }
}
