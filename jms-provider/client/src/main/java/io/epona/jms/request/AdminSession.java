package io.epona.jms.request;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender;
import io.epona.jms.link.AdminRequestSender.ListingPage;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.jms.link.AdminRequestSender.ReportPage;
import io.epona.jms.link.ClientSession;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Sends administrative requests to one broker or shard. A long listing or bulk operation runs as a series of bounded
 * requests. Thread-safe; each method blocks until the broker has responded, and a change is then durable.
 */
public final class AdminSession {
    private static final int PAGE_ROWS = 500;

    private final ClientSession session;
    private final AdminRequestSender sender;

    public AdminSession(ClientSession session) {
        this.session = session;
        this.sender = session.administration();
    }

    public int shard() {
        return session.shard();
    }

    public ClientSession session() {
        return session;
    }

    public <R> R call(AdminRequest<R> request) throws JMSException {
        return sender.call(request);
    }

    /** See {@link AdminRequestSender#callAtMostOnce}. */
    public <R> R callAtMostOnce(AdminRequest<R> request, OptionalLong link) throws JMSException {
        return sender.callAtMostOnce(request, link);
    }

    /** See {@link AdminRequestSender#linkNumber}. */
    public long linkNumber() {
        return sender.linkNumber();
    }

    public void list(ListingRequest listing, Consumer<ListingRow> consumer) throws JMSException {
        ListingPage page = call(listing.first(PAGE_ROWS));
        page.rows().forEach(consumer);
        while (!page.isComplete() && !page.rows().isEmpty()) {
            ListingRow last = page.rows().get(page.rows().size() - 1);
            if (listing.endsWith(last)) {
                return;
            }
            page = call(listing.after(last, PAGE_ROWS));
            page.rows().forEach(consumer);
        }
    }

    public void report(String report, String about, Consumer<Map<String, Object>> consumer) throws JMSException {
        ReportPage page = null;
        while (page == null || !page.isComplete()) {
            long after = page == null ? 0 : page.next();
            page = sender.page(report, about, after, PAGE_ROWS);
            page.rows().forEach(consumer);
        }
    }

    /** All rows of a report. */
    public <R extends Row> List<R> rows(ReportType<R> report, String about) throws JMSException {
        List<R> rows = new ArrayList<>();
        report(report.name(), about, report.reading(rows::add));
        return rows;
    }
}
