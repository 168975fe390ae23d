package io.epona.server.console;

import static io.epona.server.console.ConsoleRoutesTest.described;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cluster.MonitoredNodes;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.http.HttpRoute;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP routes for the broker's identity, its users and the settings of destinations. */
class HttpConfigurationApiTest {
    private static final String SETTINGS = "/api/destinations/settings?destination=queue://orders.eu";

    @TempDir
    private Path directory;

    private HttpBrokerFixture configured(String text) throws Exception {
        ServerConfiguration file =
                ServerConfiguration.read(Files.writeString(directory.resolve("epona.properties"), text));
        return new HttpBrokerFixture(null, ConsoleRoutes.routes(file).toArray(HttpRoute[]::new)).start();
    }

    /** Returns each row as these of its fields, separated by spaces. */
    private static List<String> lines(HttpResponse<String> response, String... fields) throws Exception {
        return ((List<?>) described(response).get("rows"))
                .stream()
                        .map(row -> Arrays.stream(fields)
                                .map(name -> ((Map<?, ?>) row).get(name).toString())
                                .collect(Collectors.joining(" ")))
                        .toList();
    }

    @Test
    void shouldTellTheConfiguredNameAndTheTimeZone() throws Exception {
        try (HttpBrokerFixture rig = configured("name=Orders EU\n")) {
            Map<?, ?> broker = described(rig.get("/api/broker"));

            assertEquals("Orders EU", broker.get("name"));
            assertEquals(ZoneId.systemDefault().getId(), broker.get("timeZone"));
        }
    }

    @Test
    void shouldTellAFollowersNameToMonitorsOnly() throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "watch", "monitor");
        try (MonitoredNodes nodes = new MonitoredNodes(directory, users)) {
            assertEquals(401, nodes.get(0, "/api/broker").statusCode());
            assertEquals(401, nodes.get(1, "/api/broker").statusCode());
            assertFalse(described(nodes.ask(1, "GET", "/api/broker", "watch"))
                    .get("name")
                    .toString()
                    .isBlank());
        }
    }

    @Test
    void shouldShowOwnSettingsOverInheritedOnesAndChangeAllOrNone() throws Exception {
        try (HttpBrokerFixture rig = configured("destinations.orders.*.maxDeliveries=3\n");
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            assertEquals(404, rig.get(SETTINGS).statusCode());
            admin.setQueueProperties("orders.eu", true, Map.of("maxBytes", "1"));

            described(rig.ask("POST", SETTINGS + "&set=maxMessages=10&set=deadLetterQueue=&unset=maxBytes", null));
            for (String bad : List.of("set=atLimit=explode", "set=colour=red", "set=trace", "unset=maxMessages")) {
                assertEquals(
                        400,
                        rig.ask("POST", SETTINGS + "&set=maxMessages=20&" + bad, null)
                                .statusCode(),
                        bad);
            }

            assertEquals(
                    Map.of("maxMessages", "10", "deadLetterQueue", ""),
                    admin.queue("orders.eu").properties());
            assertEquals(
                    List.of("maxDeliveries 3 false 3", "deadLetterQueue  true DLQ.*", "maxMessages 10 true 0"),
                    lines(rig.get(SETTINGS), "key", "value", "overridden", "inherited").stream()
                            .filter(line -> line.startsWith("maxDeliveries") || line.contains(" true "))
                            .toList());
        }
    }

    @Test
    void shouldAcceptEverySettingThatItOffers() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            admin.createQueue("orders.eu");
            List<String> settings = lines(rig.get(SETTINGS), "key", "value");

            described(rig.ask(
                    "POST", SETTINGS + "&set=" + String.join("&set=", settings).replace(' ', '='), null));

            assertEquals(settings.size(), admin.queue("orders.eu").properties().size());
        }
    }

    @Test
    void shouldShowUsersAndTheirPermissionsToAdministratorsOnly() throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "watch", "monitor");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        HttpBrokerFixture.addUser(users, "alice", "shop", "press");
        Path rights = Files.writeString(
                directory.resolve("rights.txt"),
                "deny * receive queue://#\nallow shop send,receive \"queue://new orders\"\n");
        String alice = "/api/users/permissions?user=alice&destination=broker&destination=queue://new+orders";
        try (HttpBrokerFixture rig =
                new HttpBrokerFixture(users).withRights(rights).start()) {
            // The description allows no other fields, such as a password verifier.
            assertEquals(
                    List.of("alice [press, shop] false", "ops [admin] true", "watch [monitor] true"),
                    lines(rig.ask("GET", "/api/users", "ops"), "user", "roles", "monitor"));
            assertEquals(
                    List.of(
                            "administer false 0",
                            "send true 2",
                            "receive false 1",
                            "browse false 0",
                            "create false 0",
                            "administer false 0",
                            "impersonate false 0"),
                    lines(rig.ask("GET", alice, "ops"), "permission", "allowed", "line"));
            assertEquals(
                    404,
                    rig.ask("GET", "/api/users/permissions?user=bob", "ops").statusCode());
            for (String path : List.of("/api/users", alice, "/api/users/permissions?user=bob")) {
                assertEquals(401, rig.get(path).statusCode(), path);
                assertEquals(403, rig.ask("GET", path, "watch").statusCode(), path);
            }
        }
    }
}
