package io.epona.broker.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.read.ListAppender;
import io.epona.journal.SimulatedCrash;
import io.epona.logging.AsyncLogger;
import io.epona.testing.driver.AdminDriver;
import io.epona.testing.driver.BrokerDriver;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ClientDriver;
import io.epona.testing.driver.FaultDriver;
import io.epona.testing.driver.GatewayDriver;
import org.slf4j.LoggerFactory;

/** Runs the model's operations against a simulated broker. An error in the broker's log fails the trial. */
final class SimulationDriver implements BrokerDriver {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.epona");
    private final ListAppender<ILoggingEvent> errors = new ListAppender<>();
    private final BrokerSimulation simulation;
    private final WireClients clients;
    private final WireAdmin admin;

    SimulationDriver(BrokerSetup setup, WireCoverage coverage) {
        this(new BrokerSimulation(setup, coverage));
    }

    SimulationDriver(BrokerSimulation simulation) {
        this.simulation = simulation;
        clients = new WireClients(simulation);
        admin = new WireAdmin(simulation);
        // Runs provoke warnings by the thousand.
        logger.setLevel(Level.ERROR);
        // Earlier warnings must not reach the appender.
        AsyncLogger.flush();
        errors.start();
        logger.addAppender(errors);
    }

    @Override
    public ClientDriver clients() {
        return clients;
    }

    @Override
    public AdminDriver admin() {
        return admin;
    }

    @Override
    public FaultDriver faults() {
        return simulation;
    }

    @Override
    public GatewayDriver gateways() {
        return new WireGateways(simulation, clients);
    }

    @Override
    public void close() {
        AsyncLogger.flush();
        logger.detachAppender(errors);
        logger.setLevel(null);
        // Each forced promotion ends in this.
        errors.list.removeIf(error -> error.getFormattedMessage().startsWith("site is fenced"));
        errors.list.removeIf(error -> error.getThrowableProxy() instanceof ThrowableProxy thrown
                && (thrown.getThrowable() instanceof SimulatedCrash
                        || thrown.getThrowable().getCause() instanceof SimulatedCrash));
        if (!errors.list.isEmpty()) {
            ILoggingEvent first = errors.list.getFirst();
            throw new AssertionError(
                    first.getFormattedMessage(),
                    first.getThrowableProxy() instanceof ThrowableProxy thrown ? thrown.getThrowable() : null);
        }
    }
}
