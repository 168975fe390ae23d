package io.epona.ra;

import io.epona.logging.AsyncLogger;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Captures the warnings that a server would log. */
final class LoggedWarnings extends Handler implements AutoCloseable {
    private final Logger logger;
    private final List<String> texts = new CopyOnWriteArrayList<>();

    LoggedWarnings(String loggerName) {
        logger = Logger.getLogger(loggerName);
        setLevel(Level.WARNING);
        logger.addHandler(this);
    }

    List<String> texts() {
        AsyncLogger.flush();
        return texts;
    }

    List<String> startingWith(String start) {
        return texts().stream().filter(text -> text.startsWith(start)).toList();
    }

    @Override
    public void publish(LogRecord complaint) {
        if (isLoggable(complaint)) {
            texts.add(complaint.getMessage() + " cause=" + complaint.getThrown());
        }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
