package io.epona.journal.timing;

import jdk.jfr.Category;
import jdk.jfr.DataAmount;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;
import jdk.jfr.Threshold;

/** The JFR event for a journal fsync, which all pending confirmations waited for. */
@Name("epona.Sync")
@Label("Sync")
@Category("Epona")
@Description("A batch was written to the journal and synced")
@StackTrace(false)
@Threshold("10 ms")
public final class JournalFsyncEvent extends Event {
    @Label("Written")
    @DataAmount
    private long written;

    /** Call only {@linkplain FlightRecorderDetector#isOn during a recording}. */
    public static JournalFsyncEvent begun() {
        JournalFsyncEvent event = new JournalFsyncEvent();
        event.begin();
        return event;
    }

    /** Ends and commits the event, which must not be used afterwards. */
    public void end(long length) {
        end();
        if (shouldCommit()) {
            written = length;
            commit();
        }
    }
}
