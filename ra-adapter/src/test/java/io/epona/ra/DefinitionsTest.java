package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.destination.EponaQueue;
import io.epona.ra.config.ConnectionParameters;
import io.epona.ra.outbound.UnpooledConnectionAllocator;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefinitionsTest {
    private final EponaConnectionFactory configured = new EponaConnectionFactory("epona://127.0.0.1:1", "alice", "a");

    private static void assertRejected(String reason, Executable definition) {
        String message =
                assertThrows(IllegalArgumentException.class, definition).getMessage();
        assertTrue(message.contains(reason), message);
    }

    @ParameterizedTest
    @CsvSource({
        "java:/queue/in, Bean, queue/in",
        "java:global/jms/in, Bean, jms/in",
        "java:app/jms/in, Bean, shop/jms/in",
        "java:module/jms/in, Bean, shop/web/jms/in",
        "java:comp/jms/in, web, shop/web/jms/in",
        "java:comp/jms/in, Bean, shop/web/Bean/jms/in"
    })
    void shouldQualifyADefaultNameByItsScope(String jndiName, String component, String expected) {
        Map<String, Object> definition = Map.of(
                "jndiName", jndiName,
                "interfaceName", "jakarta.jms.Queue",
                "destinationName", "",
                "application", "shop",
                "module", "web",
                "component", component);

        assertEquals(new EponaQueue(expected), Definitions.destination(configured, definition));
    }

    @Test
    void shouldRejectAnInterfaceThatIsNeitherQueueNorTopic() {
        assertRejected(
                "interfaceName must be",
                () -> Definitions.destination(configured, Map.of("interfaceName", "Qeue", "destinationName", "in")));
    }

    @Test
    void shouldRejectAFactoryForAnotherBroker() {
        assertRejected(
                "add a connection definition",
                () -> Definitions.connectionFactory(
                        configured, Map.of("properties", Map.of("url", "epona://127.0.0.1:2"))));
    }

    @Test
    void shouldGiveAnApplicationClientTheWholeApi() throws Exception {
        EponaManagedConnectionFactory factory = new EponaManagedConnectionFactory();
        factory.setUrl(configured.getUrl());
        factory.setClientId("desk");
        FakeServerJndi.install();
        try {
            FakeServerJndi.bind("java:comp/InAppClientContainer", true);

            Object created = factory.createConnectionFactory(new UnpooledConnectionAllocator());

            assertEquals(configured.getUrl() + "?clientId=desk", ((EponaConnectionFactory) created).getUrl());
        } finally {
            FakeServerJndi.uninstall();
        }
    }

    @Test
    void shouldCombineTheConfiguredUrlWithTheDefinedUser() {
        Object defined = Definitions.connectionFactory(configured, Map.of("user", "bob", "password", "b"));

        assertEquals(
                new ConnectionParameters(configured.getUrl(), "bob", "b"),
                ConnectionParameters.of((EponaConnectionFactory) defined));
    }
}
