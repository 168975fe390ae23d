package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.http.HttpRoute;
import jakarta.jms.JMSContext;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** An HTTP request that changes something is obeyed exactly or rejected. */
class StrictParametersTest {
    private static final String PURGE = "/api/messages/purge?queue=orders";

    private static List<HttpRoute> changingRoutes() {
        return ConsoleRoutes.routes().stream()
                .filter(route -> !route.method().equals("GET"))
                .toList();
    }

    private static void assertRejected(HttpBrokerFixture rig, String method, String target, String problem)
            throws Exception {
        HttpResponse<String> response = rig.ask(method, target, null);
        assertEquals(400, response.statusCode(), target);
        assertTrue(response.body().contains(problem), target + " " + response.body());
    }

    private static int post(HttpBrokerFixture rig, String target, String body) throws Exception {
        String request = "POST " + target + " HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        try (Socket socket = HttpBrokerFixture.send(rig.url(), request)) {
            return HttpBrokerFixture.status(socket);
        }
    }

    @Test
    void shouldRejectUnknownEmptyAndRepeatedParametersOnEveryChangingRoute() throws Exception {
        HttpRoute undeclared = new HttpRoute("PUT", "/future", _ -> {
            throw new AssertionError("page ran");
        });
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null, undeclared).start()) {
            assertRejected(rig, "PUT", "/future?any=1", "unknown parameter: name=any");
            for (HttpRoute route : changingRoutes()) {
                assertRejected(rig, "POST", route.path() + "?selecter=x", "unknown parameter: name=selecter");
                for (String name : route.parameters()) {
                    String target = route.path() + "?" + name;
                    boolean isName = List.of("queue", "target", "topic", "subscription", "clientId")
                            .contains(name);
                    for (String empty : isName ? List.of("", "=") : List.of("", "=", "=+")) {
                        assertRejected(rig, "POST", target + empty, "parameter is empty");
                    }
                    assertRejected(rig, "POST", target + "=a&" + name + "=b", "parameter is repeated");
                }
            }
        }
    }

    @Test
    void shouldLeaveAQueueAloneUnlessEveryConditionIsUnderstood() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri());
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            context.createProducer().send(context.createQueue("orders"), "saddle");

            assertEquals(400, post(rig, PURGE, "selector=JMSPriority%3C2"));
            assertEquals(400, post(rig, PURGE, "{\"selector\":\"JMSPriority<2\"}"));
            assertRejected(rig, "POST", PURGE + "&count=1", "unknown parameter");
            assertRejected(rig, "POST", PURGE + "&id=ID:1&selector=TRUE", "not both");
            assertRejected(rig, "POST", "/api/destinations/delete?destination=queue://orders&force=1", "true or false");
            assertEquals(1, admin.queue("orders").messages());

            assertEquals(
                    200,
                    rig.get("/api/messages?queue=orders&selector=&cacheBuster=1")
                            .statusCode());
            assertEquals(200, post(rig, PURGE + "&&", "{}"));
            assertEquals(0, admin.queue("orders").messages());
        }
    }

    @Test
    void shouldAcceptExactlyTheDescribedParameters() throws Exception {
        Map<?, ?> paths = (Map<?, ?>) ConsoleRoutesTest.description().get("paths");
        for (HttpRoute route : changingRoutes()) {
            Map<?, ?> operation = (Map<?, ?>) ((Map<?, ?>) paths.get(route.path())).get("post");
            List<?> described = operation.get("parameters") instanceof List<?> list ? list : List.of();

            assertEquals(
                    described.stream()
                            .map(each -> ((Map<?, ?>) each).get("name"))
                            .collect(Collectors.toSet()),
                    Stream.concat(route.parameters().stream(), route.repeatable().stream())
                            .collect(Collectors.toSet()),
                    route.path());
        }
    }
}
