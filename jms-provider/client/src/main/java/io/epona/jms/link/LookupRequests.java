package io.epona.jms.link;

import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.ReportPage;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.InspectEncoder;
import io.epona.protocol.wire.LocateMessageEncoder;
import java.util.List;

/** Defines the administrative requests that applications' sessions send too: reports, and searches of the log. */
public final class LookupRequests {
    private LookupRequests() {}

    /** The page of a report that follows a cursor. The shards to ask depend on the report. */
    public static AdminRequest<ReportPage> inspect(String report, String about, long after, int maxRows) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                ReportPage.class,
                "report name=" + report,
                List.of(report, about),
                (request, buffer, offset, header) -> new InspectEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .maxRows(maxRows)
                        .after(after)
                        .report(report)
                        .about(about)
                        .encodedLength());
    }

    /** One step of the search for a message id. */
    public static AdminRequest<BulkStepResult> locate(
            DestinationKind kind, String destination, String messageId, long afterMessage) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                BulkStepResult.class,
                "locate messageId=" + messageId,
                List.of(destination, messageId),
                (request, buffer, offset, header) -> new LocateMessageEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .kind(kind)
                        .afterMessage(afterMessage)
                        .destination(destination)
                        .messageId(messageId)
                        .encodedLength());
    }
}
