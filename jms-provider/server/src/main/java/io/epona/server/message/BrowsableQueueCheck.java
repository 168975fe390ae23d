package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import jakarta.jms.JMSException;

/** Precedes a browser, which would create a queue whose name is mistyped. */
public final class BrowsableQueueCheck {
    private BrowsableQueueCheck() {}

    /** Fails if the queue does not exist, or the user may not browse it. */
    public static void require(EponaAdmin admin, String queue) throws JMSException {
        admin.forEachRow(ReportType.BROWSABLE_QUEUE.name(), queue, row -> {});
    }
}
