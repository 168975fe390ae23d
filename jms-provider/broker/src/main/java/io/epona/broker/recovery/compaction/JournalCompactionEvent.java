package io.epona.broker.recovery.compaction;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** The JFR event for the compaction of one segment. */
@Name("epona.Reclaim")
@Label("Reclaim")
@Category("Epona")
@Description("The oldest journal segment was dropped after its live data had been copied")
@StackTrace(false)
final class JournalCompactionEvent extends Event {
    @Label("Copied")
    @DataAmount
    private long copied;

    @Label("Journal")
    @DataAmount
    private long journal;

    /** Call only {@linkplain io.epona.journal.timing.FlightRecorderDetector#isOn during a recording}. */
    static JournalCompactionEvent begun() {
        JournalCompactionEvent event = new JournalCompactionEvent();
        event.begin();
        return event;
    }

    void addCopied(long length) {
        copied += length;
    }

    /** @param logLength the remaining size of the log */
    void end(long logLength) {
        journal = logLength;
        commit();
    }
}
