package io.epona.spring;

import static io.epona.spring.TestApplication.assertRoundTrip;
import static io.epona.spring.TestApplication.health;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;

/** Which factory and which broker the properties select. */
class ConnectionFactoryTest {
    @Test
    void shouldStartAGatewayWithoutTheMainPort() {
        try (var context = TestApplication.with("epona.embedded.amqp-port=0").start()) {
            EponaBroker broker = context.getBean(EponaBroker.class);

            assertEquals(0, broker.port());
            assertTrue(broker.amqpPort() > 0);
        }
    }

    @Test
    void shouldGiveEachContextAnEmbeddedBrokerAndIgnoreCredentialsThere() {
        EponaBroker broker;
        try (var first = TestApplication.with().start();
                var second = TestApplication.with("epona.url=", "epona.user=alice", "epona.password=secret")
                        .start()) {
            broker = first.getBean(EponaBroker.class);
            first.getBean(JmsTemplate.class).convertAndSend("round.trip", "for the first only");

            assertRoundTrip(second);
            assertEquals(0, broker.port());
            assertFalse(first.getBean(CachingConnectionFactory.class).isCacheConsumers());
        }
        assertTrue(broker.isClosed());
    }

    @Test
    void shouldKeepMessagesInTheDataDirectory(@TempDir Path directory) {
        String setting = "epona.embedded.data-directory=" + directory;
        try (var context =
                TestApplication.with(setting, "epona.embedded.port=0").start()) {
            String url =
                    "epona://127.0.0.1:" + context.getBean(EponaBroker.class).port();
            new JmsTemplate(new EponaConnectionFactory(url)).convertAndSend("orders", "kept");
            assertTrue(TestApplication.with(setting).failureReport().contains("Check epona.embedded.data-directory"));
        }

        try (var context = TestApplication.with(setting, "spring.jms.cache.session-cache-size=7")
                .start()) {
            assertEquals("kept", context.getBean(JmsTemplate.class).receiveAndConvert("orders"));
            assertEquals(7, context.getBean(CachingConnectionFactory.class).getSessionCacheSize());
        }
    }

    @Test
    void shouldUseTheUrlWithItsPrefetchAndClientId() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            String url = broker.uri() + "?prefetchMessages=50&clientId=shop";
            try (var context = TestApplication.with("epona.url=" + url, "spring.jms.cache.enabled=false")
                    .start()) {
                assertRoundTrip(context);
                assertEquals(url, context.getBean(EponaConnectionFactory.class).getUrl());
                assertFalse(context.containsBean("eponaBroker"));
                assertEquals("UP", health(context, "status.code"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"'', Bäcker & Co+", "?connectionName=till, till"})
    void shouldNameItsConnectionsAfterTheApplication(String options, String expected) throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                var context = TestApplication.with(
                                "epona.url=" + broker.uri() + options, "spring.application.name=Bäcker & Co+")
                        .start();
                EponaAdmin admin = EponaAdmin.connect(broker.uri() + "?connectionName=admin")) {
            assertRoundTrip(context);

            Set<Object> names = new HashSet<>();
            admin.forEachRow("connections", "", row -> names.add(row.get("name")));
            assertEquals(Set.of("admin", expected), names);
        }
    }

    @Test
    void shouldPoolWithinTheConfiguredLimits() throws JMSException {
        try (var context = TestApplication.with(
                        "epona.pool.enabled=true",
                        "epona.pool.max-sessions-per-connection=1",
                        "epona.pool.block-if-full-timeout=10ms",
                        "management.health.jms.enabled=false")
                .start()) {
            assertRoundTrip(context);
            assertNull(health(context, "status"));

            JmsPoolConnectionFactory pool = context.getBean(JmsPoolConnectionFactory.class);
            try (Connection connection = pool.createConnection()) {
                connection.createSession();
                assertThrows(JMSException.class, connection::createSession);
            }
            assertEquals(1, pool.getNumConnections());
        }
    }

    static final class OwnFactory {
        @Bean
        ConnectionFactory own() {
            return new EponaConnectionFactory("vm://own");
        }
    }

    @Test
    void shouldBackOffForTheApplicationsFactory() {
        try (var context = TestApplication.with().and(OwnFactory.class).start()) {
            assertEquals(context.getBean("own"), context.getBean(ConnectionFactory.class));
            assertFalse(context.containsBean("eponaBroker"));
        }
    }
}
