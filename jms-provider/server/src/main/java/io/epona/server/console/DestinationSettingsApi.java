package io.epona.server.console;

import io.epona.broker.settings.Route;
import io.epona.broker.settings.key.DestinationKey;
import io.epona.jms.admin.DestinationInfo;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.destination.AdminDestination;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import jakarta.jms.JMSException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The API handlers for the settings of one destination: its own properties over the broker's configuration. */
record DestinationSettingsApi(ServerConfiguration configuration) {

    private record Setting(
            String key,
            String value,
            @Column("overridden") boolean isOverridden,
            String inherited,
            List<String> choices,
            String description)
            implements Row {}

    HttpHandlerResponse list(HttpHandlerRequest request) throws HttpException, JMSException {
        AdminDestination destination = DestinationApi.destination(request);
        DestinationInfo info = destination.find(request.connection().admin());
        if (info == null) {
            throw new HttpException(HttpException.NOT_FOUND, "no such destination: destination=" + destination.uri());
        }
        Stream<Setting> settings = Arrays.stream(DestinationKey.values())
                .filter(key -> key.scope() != DestinationKey.Scope.PAUSE)
                .map(key -> setting(
                        info,
                        key.key(),
                        configuration.destinationText(info.name(), key),
                        key.allowed().words(),
                        key.meaning()));
        Stream<Setting> routes = info.properties().keySet().stream()
                .filter(Route::isKey)
                .sorted()
                .map(key -> setting(info, key, "", List.of(), "a route"));
        return HttpHandlerResponse.json(
                Map.of("rows", Stream.concat(settings, routes).toList()));
    }

    private static Setting setting(
            DestinationInfo info, String key, String inherited, List<String> choices, String meaning) {
        // Plain text, without the manual's Markdown.
        String description = meaning.replaceAll("\\[(.*?)]\\(.*?\\)", "$1").replace("`", "");
        return new Setting(
                key,
                info.properties().getOrDefault(key, inherited),
                info.properties().containsKey(key),
                inherited,
                choices,
                description);
    }

    /** Applies all changes or none. */
    HttpHandlerResponse change(HttpHandlerRequest request) throws HttpException, JMSException {
        AdminDestination destination = DestinationApi.destination(request);
        Map<String, String> changes = new HashMap<>();
        for (String assignment : request.all("set")) {
            String[] parts = assignment.split("=", 2);
            if (parts.length < 2) {
                throw new HttpException(HttpException.BAD_REQUEST, "set must be key=value: set=" + assignment);
            }
            addOnce(changes, parts[0], parts[1]);
        }
        for (String key : request.all("unset")) {
            addOnce(changes, key, null);
        }
        if (changes.isEmpty()) {
            throw new HttpException(HttpException.BAD_REQUEST, "parameter is missing: set or unset");
        }
        return DestinationApi.change(request, destination, changes);
    }

    private static void addOnce(Map<String, String> changes, String key, String value) throws HttpException {
        if (changes.containsKey(key)) {
            throw new HttpException(HttpException.BAD_REQUEST, "setting is repeated: key=" + key);
        }
        changes.put(key, value);
    }
}
