package io.epona.jms.request;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender.ListingPage;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.jms.link.ShardRouting;
import io.epona.protocol.wire.DestinationKind;
import java.util.Map;

/** A listing that is read page by page. */
public interface ListingRequest {
    /** The request for the page that follows a row. */
    AdminRequest<ListingPage> after(ListingRow row, int maxRows);

    default AdminRequest<ListingPage> first(int maxRows) {
        return after(new ListingRow(DestinationKind.NONE, "", "", null, Map.of()), maxRows);
    }

    /** Whether the rows after this one are of no interest, so that no further page is read. */
    default boolean endsWith(ListingRow row) {
        return false;
    }

    default ShardRouting routing() {
        return first(1).routing();
    }
}
