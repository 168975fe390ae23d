package io.epona.spring;

import static io.epona.spring.TestApplication.health;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import io.epona.testing.Extended;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.support.JmsHeaders;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** With Narayana's own starter. */
@Extended
class XaTest {
    /** Static, because Narayana opens its log once per JVM. */
    @TempDir
    private static Path directory;

    private static TestApplication withNarayana() {
        return TestApplication.with(
                "spring.autoconfigure.exclude=",
                "narayana.node-identifier=test",
                "narayana.recovery-backoff-period=1",
                "narayana.log-dir=" + directory);
    }

    static final class Forwarder {
        private final JmsTemplate template;

        Forwarder(JmsTemplate template) {
            this.template = template;
        }

        @JmsListener(destination = "in")
        void forward(String text, @Header(JmsHeaders.REDELIVERED) boolean isRedelivered) {
            template.convertAndSend("out", text + " redelivered=" + isRedelivered);
            if (!isRedelivered) {
                throw new IllegalStateException("rolls back the receive and the send");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEnlistTemplateAndListenerInJtaTransactions(boolean isPooled) {
        try (var context = withNarayana()
                .and("narayana.messaginghub.enabled=" + isPooled)
                .and(Forwarder.class)
                .start()) {
            JmsTemplate template = context.getBean(JmsTemplate.class);
            JmsTemplate nonXa = new JmsTemplate(context.getBean("nonXaJmsConnectionFactory", ConnectionFactory.class));
            nonXa.setReceiveTimeout(TestApplication.TIMEOUT.toMillis());
            TransactionTemplate transaction = new TransactionTemplate(context.getBean(JtaTransactionManager.class));

            transaction.executeWithoutResult(status -> {
                template.convertAndSend("in", "rolled back");
                nonXa.convertAndSend("out", "not enlisted");
                status.setRollbackOnly();
            });
            transaction.executeWithoutResult(status -> template.convertAndSend("in", "committed"));

            assertEquals("not enlisted", nonXa.receiveAndConvert("out"));
            assertEquals("committed redelivered=true", nonXa.receiveAndConvert("out"));
            assertEquals("UP", health(context, "status.code"));
        }
    }

    @ParameterizedTest
    @CsvSource({"'', 1, 1", "?earlyBranchStarts=0, 0, 1", "?prefetchMessages=5&earlyBranchEnds=0, 1, 0"})
    void shouldPipelineUnlessTheUrlSaysOtherwise(String options, int starts, int ends) throws JMSException {
        var settings = new SpringBrokerConnectionSettings("epona://127.0.0.1" + options, null, null);
        EponaUri uri = EponaUri.parse(settings.xaFactory().getUrl());
        settings.closeConnections();

        assertEquals(starts, uri.option(UriOption.EARLY_BRANCH_STARTS));
        assertEquals(ends, uri.option(UriOption.EARLY_BRANCH_ENDS));
    }

    /** The broker rejects the branch at its end, whose response the transaction manager does not get. */
    @Test
    void shouldReportARejectedSendAsARollback() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                var context = withNarayana().and("epona.url=" + broker.uri()).start()) {
            List<String> targets =
                    IntStream.range(0, 200).mapToObj(i -> "queue://q" + i).toList();
            admin.setQueueProperties("routed", true, Map.of("route.all", "copy " + String.join(", ", targets)));
            JmsTemplate template = context.getBean(JmsTemplate.class);
            TransactionTemplate transaction = new TransactionTemplate(context.getBean(JtaTransactionManager.class));

            assertThrows(
                    UnexpectedRollbackException.class,
                    () -> transaction.executeWithoutResult(status -> {
                        template.convertAndSend("out", "rolled back");
                        template.convertAndSend("routed", new byte[400_000]);
                    }));
            transaction.executeWithoutResult(status -> template.convertAndSend("out", "committed"));

            assertEquals(1, admin.queue("out").messages());
        }
    }

    @Test
    void shouldNeedOnlyTheUrlOfOneShard(@TempDir Path data) throws Exception {
        try (EponaBroker first = EponaBroker.builder()
                        .dataDirectory(data.resolve("0"))
                        .port(0)
                        .start();
                EponaBroker second = EponaBroker.builder()
                        .dataDirectory(data.resolve("1"))
                        .port(0)
                        .start();
                EponaAdmin admin = EponaAdmin.connect(first.uri())) {
            admin.shards().add(second.uri(), MoveOptions.DEFAULT);
            admin.shards().move("queue://out", List.of(1), false, MoveOptions.DEFAULT);
            try (var context = withNarayana()
                    .and("epona.url=" + second.uri())
                    .and(Forwarder.class)
                    .start()) {
                JmsTemplate plain =
                        new JmsTemplate(context.getBean("nonXaJmsConnectionFactory", ConnectionFactory.class));
                plain.setReceiveTimeout(TestApplication.TIMEOUT.toMillis());

                plain.convertAndSend("in", "across shards");

                assertEquals("across shards redelivered=true", plain.receiveAndConvert("out"));
                assertEquals("UP", health(context, "status.code"));
            }
        }
    }

    /** An idle JTA listener is always in a branch, and without these timeouts it would wait for the broker forever. */
    @Test
    void shouldShutDownWhileTheBrokerIsDown() throws BrokerStartException {
        ConfigurableApplicationContext context;
        try (EponaBroker broker =
                EponaBroker.builder().inMemory().port(Ports.next()).start()) {
            context = withNarayana()
                    .and("epona.url=" + broker.uri() + "?connectTimeoutMs=1000&requestTimeoutMs=0&resumeTimeoutMs=0")
                    .and("spring.lifecycle.timeout-per-shutdown-phase=1h")
                    .and(Forwarder.class)
                    .start();
            JmsTemplate plain = new JmsTemplate(new EponaConnectionFactory(broker.uri()));
            plain.setReceiveTimeout(TestApplication.TIMEOUT.toMillis());
            plain.convertAndSend("in", "running");
            assertEquals("running redelivered=true", plain.receiveAndConvert("out"));
        }

        assertTimeoutPreemptively(TestApplication.TIMEOUT, context::close);
    }

    @Test
    void shouldRejectASecondPool() {
        String report = withNarayana().and("epona.pool.enabled=true").failureReport();

        assertTrue(report.contains("Remove epona.pool.enabled"), report);
    }
}
