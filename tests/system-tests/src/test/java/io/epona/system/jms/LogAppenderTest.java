package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.epona.broker.EponaBroker;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.logging.AsyncLogger;
import io.epona.server.cli.CliProcess;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Appenders are application code: they may block, and may use Epona. */
class LogAppenderTest extends JmsTest {
    private static AppenderBase<ILoggingEvent> attach(Logger logger, Consumer<ILoggingEvent> action) {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                action.accept(event);
            }
        };
        appender.start();
        logger.addAppender(appender);
        return appender;
    }

    @Test
    void shouldPassNoControlCharactersOfAClientToAnAppender() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(SecurityAuditLog.LOGGER_NAME);
        Level level = logger.getLevel();
        List<String> lines = new CopyOnWriteArrayList<>();
        logger.setLevel(Level.INFO);
        AppenderBase<ILoggingEvent> appender = attach(logger, event -> lines.add(event.getFormattedMessage()));
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.createQueue("a\u202eb\u2028c");

            AsyncLogger.flush();
            assertTrue(lines.stream().anyMatch(line -> line.contains("a\\u202eb\\u2028c")), lines::toString);
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(level);
        }
    }

    @Test
    void shouldLetAnAppenderSendTheLinesOfClientAndBrokerAboutItsOwnLostConnection() throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger("io.epona");
        Level level = logger.getLevel();
        try (FrameProxy proxy = new FrameProxy(URI.create(uri()).getPort());
                JMSContext logs = new EponaConnectionFactory(proxy.uri()).createContext();
                JMSContext reader = new EponaConnectionFactory(uri()).createContext()) {
            JMSConsumer consumer = reader.createConsumer(logs.createQueue("logs"));
            logger.setLevel(Level.INFO);
            AppenderBase<ILoggingEvent> appender = attach(
                    logger,
                    event -> logs.createProducer()
                            .send(logs.createQueue("logs"), event.getLoggerName() + " " + event.getFormattedMessage()));
            try {
                proxy.cut();

                List<String> expected = new ArrayList<>(List.of(
                        "io\\.epona\\.jms\\..* connection lost.*",
                        "io\\.epona\\.jms\\..* connection resumed.*",
                        "io\\.epona\\.broker\\..* connection lost.*"));
                while (!expected.isEmpty()) {
                    String line = consumer.receiveBody(String.class, TIMEOUT_MS);
                    assertNotNull(line, "missing: " + expected);
                    expected.removeIf(line::matches);
                }
            } finally {
                logger.detachAppender(appender);
                logger.setLevel(level);
                AsyncLogger.flush();
            }
        }
    }

    /** In a JVM of its own, because Netty's classes get their loggers once. */
    @Test
    @Extended
    void shouldRunAppendersOnlyOnTheLogThreadAndLoseNoLineAtExit() throws Exception {
        try (CliProcess process = CliProcess.startClass(Application.class.getName())) {
            assertEquals(0, process.exitCode());

            assertEquals(List.of("threads=[epona-log] hasNettyLines=true isLogThreadAlive=false"), process.out());
            assertEquals(
                    List.of(
                            "INFO epona.audit - first: user=ops from=here",
                            "INFO epona.audit - second: user=ops from=here"),
                    process.err());
        }
    }

    /** Logs everything of a client and an embedded broker, and then exits while its appender is blocked. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws Exception {
            Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
            root.detachAndStopAllAppenders();
            root.setLevel(Level.DEBUG);
            List<ILoggingEvent> events = new ArrayList<>();
            attach(root, event -> {
                event.prepareForDeferredProcessing();
                events.add(event);
            });
            try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                    JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
                context.createProducer().send(context.createQueue("orders"), "order");
            }
            System.out.println("threads="
                    + events.stream()
                            .map(ILoggingEvent::getThreadName)
                            .distinct()
                            .toList()
                    + " hasNettyLines="
                    + events.stream().anyMatch(event -> event.getLoggerName().contains(".netty."))
                    + " isLogThreadAlive="
                    + Thread.getAllStackTraces().keySet().stream()
                            .anyMatch(thread -> thread.getName().equals("epona-log")));

            attach(root, _ -> new Semaphore(0).acquireUninterruptibly());
            SecurityAuditLog.log("first", "ops", "here");
            SecurityAuditLog.log("second", "ops", "here");
            System.exit(0);
        }
    }
}
