package io.epona.testing;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import java.util.Arrays;
import java.util.List;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports log lines that no passing test may cause to {@link BackgroundFailureGuard}. Thread-safe. */
public final class TestLogFailureDetector {
    private static final List<String> FAILURES = List.of(
            // Epona's internal waits.
            "wait timed out:",
            // An exception that failed one request, of a client or over HTTP.
            "request failed:",
            // A broker audits its references and counters as it stops, if assertions are on.
            "audit failed:",
            // Netty's event loops catch what their tasks throw.
            "A task raised an exception",
            // A child JVM's default handler.
            "Exception in thread \"");

    private TestLogFailureDetector() {}

    /** Checks a line of a child process's standard error. */
    public static void check(String line) {
        check(line, null);
    }

    private static void check(String line, Throwable cause) {
        if (line != null && FAILURES.stream().anyMatch(line::contains)) {
            Thread thread = Thread.currentThread();
            String message = "logged: " + line + (cause == null ? "" : " cause=" + cause);
            thread.getUncaughtExceptionHandler().uncaughtException(thread, new AssertionError(message, cause));
        }
    }

    /** Epona logs asynchronously. Reflection, because the module of its logger depends on this one. */
    static void awaitPendingLines() {
        try {
            Class.forName("io.epona.logging.AsyncLogger").getMethod("flush").invoke(null);
        } catch (ClassNotFoundException e) {
            // The tests of this module run without Epona.
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot flush the log", e);
        }
    }

    /**
     * Watches this JVM's log; does nothing the second time. The resource adapter logs to the JDK, all else to Logback.
     */
    static void install() {
        if (LoggerFactory.getILoggerFactory().getClass().getName().startsWith("ch.qos.logback.")) {
            LogbackWatch.install();
        } else {
            JdkWatch.install();
        }
    }

    private static final class LogbackWatch extends AppenderBase<ILoggingEvent> {
        private static final String NAME = "log-watch";

        static void install() {
            LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
            ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
            if (root.getAppender(NAME) == null) {
                LogbackWatch watch = new LogbackWatch();
                watch.setContext(context);
                watch.setName(NAME);
                watch.start();
                root.addAppender(watch);
            }
        }

        @Override
        protected void append(ILoggingEvent event) {
            check(
                    event.getFormattedMessage(),
                    event.getThrowableProxy() instanceof ThrowableProxy thrown ? thrown.getThrowable() : null);
        }
    }

    private static final class JdkWatch extends Handler {
        static void install() {
            java.util.logging.Logger root = java.util.logging.Logger.getLogger("");
            if (Arrays.stream(root.getHandlers()).noneMatch(JdkWatch.class::isInstance)) {
                root.addHandler(new JdkWatch());
            }
        }

        @Override
        public void publish(LogRecord record) {
            check(record.getMessage(), record.getThrown());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
