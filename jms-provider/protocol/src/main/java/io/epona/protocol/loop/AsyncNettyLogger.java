package io.epona.protocol.loop;

import io.epona.logging.AsyncLogger;
import io.epona.shaded.io.netty.util.internal.logging.AbstractInternalLogger;
import io.epona.shaded.io.netty.util.internal.logging.InternalLogger;
import io.epona.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import org.slf4j.event.Level;

/** Passes the lines of the relocated Netty, which logs on its event loops, to an {@link AsyncLogger}. Thread-safe. */
final class AsyncNettyLogger extends AbstractInternalLogger {
    private static final long serialVersionUID = 1;

    private final transient AsyncLogger logger;

    private AsyncNettyLogger(String name) {
        super(name);
        logger = AsyncLogger.of(name);
    }

    /** Takes effect for those of Netty's classes that are initialized later. */
    static void install() {
        InternalLoggerFactory.setDefaultFactory(new InternalLoggerFactory() {
            @Override
            protected InternalLogger newInstance(String name) {
                return new AsyncNettyLogger(name);
            }
        });
    }

    @Override
    public boolean isTraceEnabled() {
        return logger.isEnabled(Level.TRACE);
    }

    @Override
    public void trace(String text) {
        logger.log(Level.TRACE, "{}", text);
    }

    @Override
    public void trace(String format, Object argument) {
        logger.log(Level.TRACE, format, argument);
    }

    @Override
    public void trace(String format, Object first, Object second) {
        logger.log(Level.TRACE, format, first, second);
    }

    @Override
    public void trace(String format, Object... arguments) {
        logger.log(Level.TRACE, format, arguments);
    }

    @Override
    public void trace(String text, Throwable cause) {
        logger.log(Level.TRACE, "{}", text, cause);
    }

    @Override
    public boolean isDebugEnabled() {
        return logger.isEnabled(Level.DEBUG);
    }

    @Override
    public void debug(String text) {
        logger.log(Level.DEBUG, "{}", text);
    }

    @Override
    public void debug(String format, Object argument) {
        logger.log(Level.DEBUG, format, argument);
    }

    @Override
    public void debug(String format, Object first, Object second) {
        logger.log(Level.DEBUG, format, first, second);
    }

    @Override
    public void debug(String format, Object... arguments) {
        logger.log(Level.DEBUG, format, arguments);
    }

    @Override
    public void debug(String text, Throwable cause) {
        logger.log(Level.DEBUG, "{}", text, cause);
    }

    @Override
    public boolean isInfoEnabled() {
        return logger.isEnabled(Level.INFO);
    }

    @Override
    public void info(String text) {
        logger.log(Level.INFO, "{}", text);
    }

    @Override
    public void info(String format, Object argument) {
        logger.log(Level.INFO, format, argument);
    }

    @Override
    public void info(String format, Object first, Object second) {
        logger.log(Level.INFO, format, first, second);
    }

    @Override
    public void info(String format, Object... arguments) {
        logger.log(Level.INFO, format, arguments);
    }

    @Override
    public void info(String text, Throwable cause) {
        logger.log(Level.INFO, "{}", text, cause);
    }

    @Override
    public boolean isWarnEnabled() {
        return logger.isEnabled(Level.WARN);
    }

    @Override
    public void warn(String text) {
        logger.log(Level.WARN, "{}", text);
    }

    @Override
    public void warn(String format, Object argument) {
        logger.log(Level.WARN, format, argument);
    }

    @Override
    public void warn(String format, Object first, Object second) {
        logger.log(Level.WARN, format, first, second);
    }

    @Override
    public void warn(String format, Object... arguments) {
        logger.log(Level.WARN, format, arguments);
    }

    @Override
    public void warn(String text, Throwable cause) {
        logger.log(Level.WARN, "{}", text, cause);
    }

    @Override
    public boolean isErrorEnabled() {
        return logger.isEnabled(Level.ERROR);
    }

    @Override
    public void error(String text) {
        logger.log(Level.ERROR, "{}", text);
    }

    @Override
    public void error(String format, Object argument) {
        logger.log(Level.ERROR, format, argument);
    }

    @Override
    public void error(String format, Object first, Object second) {
        logger.log(Level.ERROR, format, first, second);
    }

    @Override
    public void error(String format, Object... arguments) {
        logger.log(Level.ERROR, format, arguments);
    }

    @Override
    public void error(String text, Throwable cause) {
        logger.log(Level.ERROR, "{}", text, cause);
    }
}
