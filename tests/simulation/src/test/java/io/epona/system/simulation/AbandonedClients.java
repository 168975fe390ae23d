package io.epona.system.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.epona.logging.AsyncLogger;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedNetwork;
import io.epona.system.simulation.world.SimulatedProcess;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/** Reads from the brokers' logs which clients have been away for longer than the grace period. */
final class AbandonedClients extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private static final Pattern ABANDONED = Pattern.compile(
            "(?:abandoned after the resume grace period|did not resume after the restart): client=(\\p{XDigit}{32})");

    private final List<Logger> loggers =
            List.of((Logger) LoggerFactory.getLogger("io.epona.broker.session.ConnectionRegistry"), (Logger)
                    LoggerFactory.getLogger("io.epona.broker.core.ClientResumeGracePeriod"));
    private final List<UUID> connections = new CopyOnWriteArrayList<>();
    private SimulatedNetwork network;

    void watch(SimulatedNetwork watched) {
        network = watched;
        start();
        for (Logger logger : loggers) {
            logger.addAppender(this);
            logger.setLevel(Level.INFO);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        Matcher line = ABANDONED.matcher(event.getFormattedMessage());
        if (line.find()) {
            String id = line.group(1);
            connections.add(
                    new UUID(HexFormat.fromHexDigitsToLong(id, 0, 16), HexFormat.fromHexDigitsToLong(id, 16, 32)));
        }
    }

    /** Returns how often a broker has abandoned a connection so far. */
    int count() {
        AsyncLogger.flush();
        return connections.size();
    }

    /** Whether a connection of the caller's process has been abandoned since {@link #count} had this value. */
    boolean includesCallerSince(int earlierCount) {
        AsyncLogger.flush();
        SimulatedProcess caller = Coroutine.current().process();
        return connections.stream().skip(earlierCount).anyMatch(id -> network.hasConnectedAs(caller, id));
    }

    @Override
    public void close() {
        for (Logger logger : loggers) {
            logger.setLevel(null);
            logger.detachAppender(this);
        }
    }
}
