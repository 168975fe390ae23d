package io.epona.system.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.epona.journal.SimulatedCrash;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Takes Epona's log lines while a simulation runs. Faults make it warn, also of timeouts, but an error is a bug.
 * Thread-safe.
 */
public final class SimulationLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    /**
     * Only the fault of a full disk, which may precede the reserve and outlasts deletions, makes the free space
     * negative.
     */
    private static final Pattern SPACE_TAKEN = Pattern.compile("journal waits for disk space.* usableSpace=-");

    private final Logger logger = (Logger) LoggerFactory.getLogger("io.epona");
    private final Level formerLevel = logger.getLevel();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final Consumer<String> lines;
    private volatile boolean isHealthy;

    public SimulationLog(Level level, Consumer<String> lines) {
        this.lines = lines;
        // Lines that were logged earlier must not reach this appender.
        AsyncLogger.flush();
        start();
        logger.addAppender(this);
        logger.setAdditive(false);
        logger.setLevel(level);
    }

    @Override
    protected void append(ILoggingEvent event) {
        String cause =
                event.getThrowableProxy() == null ? "" : "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy());
        String line = event.getLevel() + " " + event.getFormattedMessage() + cause;
        lines.accept(line);
        boolean isError = event.getLevel() == Level.ERROR || line.contains("request failed:");
        if (isError
                && !cause.contains(SimulatedCrash.class.getName())
                && !SPACE_TAKEN.matcher(line).find()) {
            errors.add(line);
        } else if (isHealthy && line.contains(ErrorCode.PEER_SILENT.label())) {
            errors.add("heartbeat timeout without a fault: " + line);
        } else if (line.contains("received message failed its checksum")) {
            // The network damages nothing, so the broker has referred to a message that its client had not cached.
            errors.add(line);
        }
    }

    /** In a healthy scenario, a heartbeat timeout is an error too. Call before each trial. */
    void setHealthy(boolean isNextTrialHealthy) {
        isHealthy = isNextTrialHealthy;
    }

    /** Returns and forgets the errors that have been logged. */
    public List<String> takeErrors() {
        AsyncLogger.flush();
        List<String> taken = List.copyOf(errors);
        errors.clear();
        return taken;
    }

    @Override
    public void close() {
        AsyncLogger.flush();
        logger.setLevel(formerLevel);
        logger.setAdditive(true);
        logger.detachAppender(this);
    }
}
