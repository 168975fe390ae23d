package io.epona.server.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.logging.AsyncLogger;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.console.ConsoleRoutes;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.http.ManagementHttpServer;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * A broker with TLS and its HTTP port, whose log is recorded. Its users file has the administrator {@code ops}, and the
 * role {@code shop} may use the queue {@code orders}.
 */
final class DirectoryBroker implements AutoCloseable {
    static final long TIMEOUT_MS = 60_000;

    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final Logger audit = (Logger) LoggerFactory.getLogger(SecurityAuditLog.LOGGER_NAME);
    private final Level auditLevel = audit.getLevel();
    private final boolean isAuditAdditive = audit.isAdditive();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final HostCertificates certificates;
    private final ManagementHttpServer http;
    private final BrokerBuilder builder;
    private EponaBroker broker;

    DirectoryBroker(
            Path directory,
            HostCertificates certificates,
            ServerConfiguration settings,
            UnaryOperator<BrokerBuilder> more)
            throws Exception {
        this.certificates = certificates;
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        settings.override(ConfigKey.PORT, Ports.next())
                .override(ConfigKey.HTTP_PORT, 0)
                .override(ConfigKey.DATA, directory.resolve("data"))
                .override(ConfigKey.SEGMENT_LENGTH, 1 << 20)
                .override(ConfigKey.RESUME_GRACE_MS, 2 * TIMEOUT_MS)
                .override(ConfigKey.USERS, users)
                .override(
                        ConfigKey.RIGHTS,
                        Files.writeString(directory.resolve("rights.txt"), "allow shop all queue://orders"))
                .override(ConfigKey.TLS_CERTIFICATE, certificates.localhost());
        http = ManagementHttpServer.open(settings, ConsoleRoutes.routes());
        builder = more.apply(BrokerConfigurer.builder(settings).vmName(http.vmName()));
        restart();
        lines.start();
        root.addAppender(lines);
        audit.setLevel(Level.INFO);
        audit.setAdditive(true);
    }

    /** The new broker holds no connection. */
    void restart() throws Exception {
        if (broker != null) {
            http.onStopping();
            broker.close();
        }
        broker = builder.start();
        http.onStarted(broker);
    }

    EponaBroker broker() {
        return broker;
    }

    /** @param options each with a leading {@code &} */
    String uri(String options) {
        return uri("127.0.0.1:" + broker.port(), options);
    }

    String uri(String address, String options) {
        return "epona+tls://" + address + "?connectTimeoutMs=" + TIMEOUT_MS + "&tlsTrust=" + certificates.trust()
                + options;
    }

    JMSContext connect(String options, String user, String password) {
        return new EponaConnectionFactory(uri(options)).createContext(user, password);
    }

    /** Returns the message of the failure. */
    String assertFails(String code, String options, String user, String password) {
        JMSException failure = assertThrows(
                JMSException.class, () -> new EponaConnectionFactory(uri(options)).createConnection(user, password));
        assertEquals(code, failure.getErrorCode(), failure::toString);
        return failure.getMessage();
    }

    /** Asks the console who the caller is. */
    HttpResponse<String> me(String authorization) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(http.url()).resolve("/api/me"))
                .timeout(Duration.ofMillis(TIMEOUT_MS))
                .header("Authorization", authorization)
                .build();
        return HttpClient.newBuilder()
                .sslContext(certificates.trustingContext())
                .build()
                .send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** The log and the audit log so far. */
    String log() {
        AsyncLogger.flush();
        synchronized (lines) {
            return List.copyOf(lines.list).stream()
                    .map(ILoggingEvent::getFormattedMessage)
                    .collect(Collectors.joining("\n"));
        }
    }

    static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    static void assertSendsAndReceives(JMSContext context) {
        context.createProducer().send(context.createQueue("orders"), "text");
        try (JMSConsumer consumer = context.createConsumer(context.createQueue("orders"))) {
            assertEquals("text", consumer.receiveBody(String.class, TIMEOUT_MS));
        }
    }

    /** Sends a message, and returns the sender that the broker has given it. */
    static String senderOf(JMSContext context) throws JMSException {
        context.createProducer().send(context.createQueue("orders"), "text");
        try (JMSConsumer consumer = context.createConsumer(context.createQueue("orders"))) {
            return consumer.receive(TIMEOUT_MS).getStringProperty("JMSXUserID");
        }
    }

    static void assertContains(String part, String text) {
        assertTrue(text.contains(part), text);
    }

    static void await(BooleanSupplier condition, String what) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS), what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10));
        }
    }

    @Override
    public void close() {
        http.close();
        broker.close();
        root.detachAppender(lines);
        audit.setLevel(auditLevel);
        audit.setAdditive(isAuditAdditive);
    }
}
