package io.epona.ra;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** Captures the transaction manager's warnings, which a server would log. */
final class TransactionManagerWarnings extends Handler implements AutoCloseable {
    private final Logger logger = Logger.getLogger("com.arjuna");
    private final List<String> texts = new CopyOnWriteArrayList<>();

    TransactionManagerWarnings() {
        setLevel(Level.WARNING);
        logger.addHandler(this);
    }

    List<String> texts() {
        return texts;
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
