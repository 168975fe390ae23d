package io.epona.server.console;

import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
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
    HttpHandlerResponse describe(HttpHandlerRequest request) throws HttpException {
        HttpCaller caller = request.caller();
        Users users = caller.users();
        User user = caller.user();
        if (request.flag("signIn") && user == null && users.isConfigured()) {
            throw new HttpException(HttpException.UNAUTHORIZED, "authentication required");
        }
        List<Map<String, Object>> destinations = new ArrayList<>();
        for (String destination : UserApi.destinations(request)) {
            destinations.add(permissionsOn(destination, users, user));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("authentication", users.isConfigured());
        fields.put("user", user == null ? "" : user.name());
        fields.put(
                "roles",
                user == null ? List.of() : user.roles().stream().sorted().toList());
        fields.put("monitor", users.isMonitor(user));
        fields.put(
                "administerBroker",
                users.decide(user, Permission.ADMINISTER, PermissionScope.BROKER)
                        .isAllowed());
        fields.put("anyDestination", byPermission(permission -> users.hasOnAnyDestination(user, permission)));
        fields.put("destinations", destinations);
        return HttpHandlerResponse.json(fields);
    }

    private static Map<String, Object> permissionsOn(String destination, Users users, User user) throws HttpException {
        PermissionScope scope = scope(destination);
        Map<String, Object> fields = new LinkedHashMap<>(Map.of("destination", destination));
        fields.putAll(
                byPermission(permission -> users.decide(user, permission, scope).isAllowed()));
        fields.put("readMessages", users.mayReadMessages(user, scope));
        return fields;
    }

    private static PermissionScope scope(String destination) throws HttpException {
        try {
            return PermissionScope.parse(destination);
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
    }

    private static Map<String, Object> byPermission(Predicate<Permission> isAllowed) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Permission permission : Permission.values()) {
            fields.put(permission.label(), isAllowed.test(permission));
        }
        return fields;
    }
}
