package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import jakarta.jms.JMSException;

/** Precedes a browser, which would create a queue whose name is mistyped. */
public final class BrowsableQueueCheck {
    private BrowsableQueueCheck() {}

    /** Fails if the queue does not exist, or the user may not browse it. */
    public static void require(EponaAdmin admin, String queue) throws JMSException {
        admin.forEachRow(ReportType.BROWSABLE_QUEUE.name(), queue, row -> {});
    }

    /** Whether the queue is known not to exist. Fails if the user may not browse it. */
    static boolean isMissing(EponaAdmin admin, String queue) throws JMSException {
        try {
            require(admin, queue);
            return false;
        } catch (JMSException e) {
            if (ErrorCode.NOT_SUPPORTED.label().equals(e.getErrorCode())) {
                return false;
            } else if (ErrorCode.NO_SUCH_DESTINATION.label().equals(e.getErrorCode())) {
                return true;
            }
            throw e;
        }
    }
}
