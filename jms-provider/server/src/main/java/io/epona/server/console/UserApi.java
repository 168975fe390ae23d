package io.epona.server.console;

import io.epona.broker.users.PermissionScope;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.shell.BrokerReports;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The API handlers for users and their effective permissions. The broker decides who may see them. */
final class UserApi {
    private static final int MAX_DESTINATIONS = 100;

    /** @param roles replaces the report's text of that name */
    private record UserWithRoles(@Inline Map<String, Object> user, List<String> roles) implements Row {}

    private record Decision(String destination, @Inline Map<String, Object> permission) implements Row {}

    HttpHandlerResponse list(HttpHandlerRequest request) throws HttpException {
        EponaAdmin admin = request.connection().admin();
        return HttpHandlerResponse.rows(rows -> {
            admin.forEachRow(ReportType.USERS.name(), "", row -> {
                String roles = ReportType.USERS.read(row).roles();
                rows.accept(new UserWithRoles(row, roles.isEmpty() ? List.of() : List.of(roles.split(","))));
            });
            return Map.of();
        });
    }

    /** Decides for the given destinations, which need not exist, or else for the broker. */
    HttpHandlerResponse permissions(HttpHandlerRequest request) throws HttpException, JMSException {
        String user = request.text("user", "");
        List<String> given = destinations(request);
        if (user.contains(" ")) {
            throw new HttpException(HttpException.BAD_REQUEST, "user name must not contain spaces: user=" + user);
        }
        EponaAdmin admin = request.connection().admin();
        List<Decision> rows = new ArrayList<>();
        for (String destination : given.isEmpty() ? List.of(PermissionScope.BROKER.toString()) : given) {
            for (Map<String, Object> decision : decisions(admin, user, destination)) {
                rows.add(new Decision(destination, decision));
            }
        }
        return HttpHandlerResponse.json(Map.of("rows", rows));
    }

    /** Returns the destinations whose permissions a request asks for. */
    static List<String> destinations(HttpHandlerRequest request) throws HttpException {
        List<String> given = request.all("destination");
        if (given.size() > MAX_DESTINATIONS) {
            throw new HttpException(
                    HttpException.BAD_REQUEST,
                    "too many destinations: count=" + given.size() + " limit=" + MAX_DESTINATIONS);
        }
        return given;
    }

    private static List<Map<String, Object>> decisions(EponaAdmin admin, String user, String destination)
            throws HttpException, JMSException {
        try {
            return BrokerReports.received(admin, ReportType.PERMISSIONS, user + " " + destination);
        } catch (JMSException e) {
            if (ErrorCode.ILLEGAL_STATE.label().equals(e.getErrorCode())) {
                throw new HttpException(HttpException.NOT_FOUND, e.getMessage());
            }
            throw e;
        }
    }
}
