package io.epona.broker.admin.report;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.admin.AdminResponseEncoder;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ConnectionAuthorizer;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.journal.JournalReads;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import java.util.Map;
import java.util.TreeMap;

/**
 * Serves monitoring requests: looks up the report by name, authorizes the client and fills one page. Event loop only.
 */
public final class ReportRequestHandler {

    private final AccessControl access;
    private final JournalReads reads;
    private final Map<String, Registration<?>> byName = new TreeMap<>();

    private record Registration<R extends Row>(ReportType<R> type, Report<R> report) {
        ReportPageBuilder<R> fill(ConnectionAuthorizer authorizer, String about, long after, int maxRows)
                throws RequestRejectedException {
            ReportPageBuilder<R> page = new ReportPageBuilder<>(type.rowType(), maxRows, authorizer);
            report.fill(page, about, after);
            return page;
        }
    }

    ReportRequestHandler(AccessControl access, JournalReads reads) {
        this.reads = reads;
        this.access = access;
    }

    /** Adds a report, and returns this handler. */
    public <R extends Row> ReportRequestHandler with(ReportType<R> type, Report<R> report) {
        byName.put(type.name(), new Registration<>(type, report));
        return this;
    }

    /** Responds with the page of a report that follows a cursor. */
    public void inspect(AdminRequest request, String name, String about, long after, int maxRows)
            throws RequestRejectedException {
        request.check(() -> {
            Registration<?> registration = byName.get(name);
            if (registration == null) {
                throw new RequestRejectedException(
                        ErrorCode.NOT_SUPPORTED, "no such report: report=" + name + " known=" + byName.keySet());
            }
            Report<?> report = registration.report();
            ConnectionAuthorizer authorizer = request.authorizer();
            boolean isFiltered = report.checksPermission() || report.isByDestination() && access.hasPermissionRules();
            if (!isFiltered && !authorizer.isMonitor()) {
                authorizer.require(Permission.ADMINISTER, PermissionScope.BROKER);
            }
            respond(request, report, registration.fill(authorizer, about, after, maxRows));
        });
    }

    private void respond(AdminRequest request, Report<?> report, ReportPageBuilder<?> page) {
        ReportPageBuilder.Continuation rest = page.takeTaskAfterRead();
        Runnable respond =
                () -> request.respond(socket -> AdminResponseEncoder.inspected(socket, request.number(), page));
        if (rest != null) {
            reads.park(request.continuation(() -> request.check(() -> {
                rest.run();
                respond(request, report, page);
            })));
        } else if (report.awaitsDurability()) {
            request.whenDurable(respond);
        } else {
            respond.run();
        }
    }
}
