package io.epona.server.console;

import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.http.HttpCaller;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The API handler that tells callers who they are and what they may do, so that the console can omit other actions. It
 * authorizes nothing: the broker checks each request.
 */
final class CallerApi {
    private record Caller(
            @Column("authentication") boolean isAuthenticationOn,
            String user,
            List<String> roles,
            @Column("monitor") boolean isMonitor,
            @Column("administerBroker") boolean mayAdministerBroker,
            Map<String, Boolean> anyDestination,
            List<Permissions> destinations)
            implements Row {}

    private record Permissions(
            String destination,
            @Inline Map<String, Boolean> byPermission,
            @Column("readMessages") boolean mayReadMessages)
            implements Row {}

    HttpHandlerResponse describe(HttpHandlerRequest request) throws HttpException {
        HttpCaller caller = request.caller();
        Users users = caller.users();
        User user = caller.user();
        if (request.flag("signIn") && user == null && users.isConfigured()) {
            throw new HttpException(HttpException.UNAUTHORIZED, "authentication required");
        }
        List<Permissions> destinations = new ArrayList<>();
        for (String destination : UserApi.destinations(request)) {
            destinations.add(permissionsOn(destination, users, user));
        }
        return HttpHandlerResponse.json(new Caller(
                users.isConfigured(),
                user == null ? "" : user.name(),
                user == null ? List.of() : user.roles().stream().sorted().toList(),
                users.isMonitor(user),
                users.decide(user, Permission.ADMINISTER, PermissionScope.BROKER)
                        .isAllowed(),
                byPermission(users, permission -> users.hasOnAnyDestination(user, permission)),
                destinations));
    }

    private static Permissions permissionsOn(String destination, Users users, User user) throws HttpException {
        PermissionScope scope = scope(destination);
        return new Permissions(
                destination,
                byPermission(
                        users,
                        permission -> users.decide(user, permission, scope).isAllowed()),
                users.mayReadMessages(user, scope));
    }

    private static PermissionScope scope(String destination) throws HttpException {
        try {
            return PermissionScope.parse(destination);
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
    }

    private static Map<String, Boolean> byPermission(Users users, Predicate<Permission> isAllowed) {
        Map<String, Boolean> fields = new LinkedHashMap<>();
        for (Permission permission : users.permissions()) {
            fields.put(permission.label(), isAllowed.test(permission));
        }
        return fields;
    }
}
