package io.epona.logging;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * A logger that never waits for an appender, and is therefore safe on an event loop and under a lock. The caller checks
 * the level and formats the line; the {@linkplain LogQueue log thread} passes it to the SLF4J logger of the same name.
 * Formats and arguments are SLF4J's. The line and its cause are made {@linkplain InertText inert}. Thread-safe.
 *
 * <p>It does not implement SLF4J's interface, whose base classes are missing from version 1.7.
 */
public final class AsyncLogger {
    /** If this system property is {@code true}, appenders run on the calling thread, as in the standalone server. */
    public static final String SYNCHRONOUS_PROPERTY = "io.epona.logging.synchronous";

    /**
     * If this system property is {@code true}, lines are passed on unescaped, because the appenders make them inert.
     */
    public static final String UNESCAPED_PROPERTY = "io.epona.logging.unescaped";

    private static final long QUEUE_LIMIT = 8 * 1024 * 1024;
    private static final long FLUSH_TIMEOUT_MS = 2_000;

    /** One for all loggers, so that lines keep their order. */
    private static final LogQueue QUEUE = new LogQueue(QUEUE_LIMIT, FLUSH_TIMEOUT_MS);

    private final Logger target;
    private final boolean isAudit;

    private AsyncLogger(String name, boolean isAudit) {
        this.target = LoggerFactory.getLogger(name);
        this.isAudit = isAudit;
    }

    /** Returns a logger with the name of the class. */
    public static AsyncLogger of(Class<?> owner) {
        return of(owner.getName());
    }

    /** Returns a logger of this name. */
    public static AsyncLogger of(String name) {
        return new AsyncLogger(name, false);
    }

    /** Returns a logger whose lines may all use the queue's reserve, like errors. */
    public static AsyncLogger ofAudit(String name) {
        return new AsyncLogger(name, true);
    }

    /**
     * Blocks until the lines logged so far are written and, unless more have followed, the log thread has exited. Gives
     * up after two seconds. Must not be called on an event loop.
     */
    public static void flush() {
        QUEUE.flush();
    }

    /** Whether appenders run on the calling thread. */
    public static boolean isSynchronous() {
        return Boolean.getBoolean(SYNCHRONOUS_PROPERTY);
    }

    /** Whether lines of this level are logged. */
    public boolean isEnabled(Level level) {
        return switch (level) {
            case TRACE -> target.isTraceEnabled();
            case DEBUG -> target.isDebugEnabled();
            case INFO -> target.isInfoEnabled();
            case WARN -> target.isWarnEnabled();
            case ERROR -> target.isErrorEnabled();
        };
    }

    /** Logs at level DEBUG. */
    public void debug(String format, Object... arguments) {
        log(Level.DEBUG, format, arguments);
    }

    /** Logs at level INFO. */
    public void info(String format, Object... arguments) {
        log(Level.INFO, format, arguments);
    }

    /** Logs at level WARN. */
    public void warn(String format, Object... arguments) {
        log(Level.WARN, format, arguments);
    }

    /** Logs at level ERROR. */
    public void error(String format, Object... arguments) {
        log(Level.ERROR, format, arguments);
    }

    /** Logs a line. If the last argument is a {@link Throwable}, it is the cause. */
    public void log(Level level, String format, Object... arguments) {
        try {
            submit(level, format, arguments);
        } catch (OutOfMemoryError e) {
            // Losing the line must not abort the caller's work, unless that work must leave an audit record.
            if (isAudit) {
                throw e;
            }
        }
    }

    private void submit(Level level, String format, Object[] arguments) {
        if (isEnabled(level)) {
            FormattingTuple text = MessageFormatter.arrayFormat(format, arguments);
            String message = String.valueOf(text.getMessage());
            LogLine line = new LogLine(
                    target,
                    level,
                    Boolean.getBoolean(UNESCAPED_PROPERTY) ? message : InertText.escape(message),
                    InertText.escape(text.getThrowable()));
            if (isSynchronous()) {
                line.write();
            } else {
                QUEUE.add(line, isAudit || level == Level.ERROR);
            }
        }
    }
}
