package io.epona.server.message;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.PermissionRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.shell.BrokerReports;
import jakarta.jms.JMSException;

/** Precedes a browser, which would create a queue whose name is mistyped. */
public final class BrowsableQueueCheck {
    private BrowsableQueueCheck() {}

    /** Fails if the queue does not exist, or the user may not browse it. */
    public static void require(EponaAdmin admin, String queue) throws JMSException {
        admin.forEachRow(ReportType.BROWSABLE_QUEUE.name(), queue, _ -> {});
    }

    /** Whether a browser creates the queue if it is missing, rather than fails. */
    static boolean isCreatedByBrowser(EponaAdmin admin, String queue) throws JMSException {
        return BrokerReports.list(admin, ReportType.OWN_PERMISSIONS, "queue://" + queue).stream()
                .anyMatch(row -> row.isAllowed() && row.permission().equals(PermissionRow.AUTO_CREATE));
    }

    /** Whether the queue does not exist. Fails if the user may not browse it. */
    static boolean isMissing(EponaAdmin admin, String queue) throws JMSException {
        try {
            require(admin, queue);
            return false;
        } catch (JMSException e) {
            if (ErrorCode.NO_SUCH_DESTINATION.label().equals(e.getErrorCode())) {
                return true;
            }
            throw e;
        }
    }
}
