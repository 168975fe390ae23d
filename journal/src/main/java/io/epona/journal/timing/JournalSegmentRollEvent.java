package io.epona.journal.timing;

import jdk.jfr.Category;
import jdk.jfr.Description;
import jdk.jfr.Event;
import jdk.jfr.Label;
import jdk.jfr.Name;
import jdk.jfr.StackTrace;

/** The JFR event for a segment roll. */
@Name("epona.SegmentChange")
@Label("Segment Change")
@Category("Epona")
@Description("The journal rolled to its next segment; the duration is how long that stalled writing")
@StackTrace(false)
public final class JournalSegmentRollEvent extends Event {
    @Label("Segment")
    private String segment;

    /** Call only {@linkplain FlightRecorderDetector#isOn during a recording}. */
    public static JournalSegmentRollEvent begun() {
        JournalSegmentRollEvent event = new JournalSegmentRollEvent();
        event.begin();
        return event;
    }

    /** Ends and commits the event, which must not be used afterwards. */
    public void end(String file) {
        end();
        if (shouldCommit()) {
            segment = file;
            commit();
        }
    }
}
