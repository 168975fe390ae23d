package io.epona.journal.timing;

import jdk.jfr.FlightRecorder;

/**
 * Detects whether Java Flight Recorder is in use. Check this before touching any event class: loading one initializes
 * much of the recorder, which takes as long as the rest of a broker's startup, and a runtime image may lack the module.
 * Any thread.
 */
public final class FlightRecorderDetector {
    private static final boolean IS_THERE =
            ModuleLayer.boot().findModule("jdk.jfr").isPresent();

    private FlightRecorderDetector() {}

    /** Whether a recording has been started in this JVM. Each event checks for itself whether it is enabled. */
    public static boolean isOn() {
        return IS_THERE && FlightRecorder.isInitialized();
    }
}
