package io.epona.broker.simulation;

/** Ends the simulated process wherever it is. It is an error, so that the broker does not handle it. */
final class SimulatedCrash extends Error {
    private static final long serialVersionUID = 1;

    SimulatedCrash() {
        super("simulated crash", null, false, false);
    }
}
