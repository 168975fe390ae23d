package io.epona.server.console;

import static io.epona.server.console.ConsoleRoutesTest.described;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.Protocol;
import io.epona.server.http.HttpBrokerFixture;
import jakarta.jms.JMSContext;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The route that describes one connection. */
class ConnectionDetailsRouteTest {
    private static final String DETAILS = "/api/connections/details?connection=";

    @Test
    void shouldDescribeAConnectionWithOnlyItsConsumers() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                JMSContext billing =
                        new EponaConnectionFactory(rig.broker().uri()).createContext(JMSContext.SESSION_TRANSACTED);
                JMSContext other = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            billing.createConsumer(billing.createQueue("invoices"));
            Object id = ((Map<?, ?>)
                            ((List<?>) described(rig.get("/api/consumers")).get("rows")).getFirst())
                    .get("connection");
            other.createConsumer(other.createQueue("others"));
            billing.createProducer().send(billing.createQueue("orders"), "saddle");
            // A round trip of the same session, after which the broker has the message.
            billing.createSharedDurableConsumer(billing.createTopic("news"), "desk", "n > 1");
            // Opens a second, internal session.
            billing.createTemporaryQueue();

            Map<?, ?> details = described(rig.get(DETAILS + id));

            Map<?, ?> connection = (Map<?, ?>) details.get("connection");
            assertEquals(Protocol.VERSION, connection.get("protocolVersion"));
            assertEquals(0, connection.get("reconnects"));
            assertEquals(2, connection.get("sessions"));
            assertEquals(0, connection.get("blockedSessions"));
            assertEquals(1, connection.get("uncommittedSends"));
            assertEquals(1, connection.get("temporaryDestinations"));
            assertEquals(
                    List.of("queue://invoices ", "topic://news n > 1"),
                    ((List<?>) details.get("rows"))
                            .stream()
                                    .map(row -> ((Map<?, ?>) row).get("destination") + " "
                                            + ((Map<?, ?>) row).get("selector"))
                                    .toList());
        }
    }

    @Test
    void shouldRespondWithNotFoundOnlyToMonitors(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "watch", "monitor");
        HttpBrokerFixture.addUser(users, "alice", "shop");
        try (HttpBrokerFixture rig = new HttpBrokerFixture(users).start()) {
            for (String id : List.of("0".repeat(31), "0".repeat(32), "0".repeat(33), "x".repeat(32))) {
                assertEquals(404, rig.ask("GET", DETAILS + id, "watch").statusCode(), id);
                assertEquals(403, rig.ask("GET", DETAILS + id, "alice").statusCode(), id);
            }
        }
    }
}
