package io.epona.broker.core;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/** JFR event for a duty cycle that stalled all clients. */
@Name("epona.DutyCycle")
@Label("Duty Cycle")
@Category("Epona")
@Description("A long duty cycle of the event loop delayed deliveries and responses for all clients")
@StackTrace(false)
@Threshold("20 ms")
final class DutyCycleEvent extends Event {
    /** Call only while {@linkplain io.epona.journal.timing.FlightRecorderDetector#isOn a recording is active}. */
    static DutyCycleEvent begun() {
        DutyCycleEvent event = new DutyCycleEvent();
        event.begin();
        return event;
    }
}
