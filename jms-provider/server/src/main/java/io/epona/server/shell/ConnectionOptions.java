package io.epona.server.shell;

import io.epona.jms.EponaConnectionFactory;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The options that select a broker and a destination. */
public final class ConnectionOptions {
    @Parameters(paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Mixin
    private BrokerAddress broker;

    /** @throws CommandException if the destination is malformed */
    public String destination() throws CommandException {
        if (!Destinations.isValid(destination)) {
            throw new CommandException(
                    ExitCode.USAGE,
                    "destination must be queue://name or topic://name: destination=" + destination,
                    null);
        }
        return destination;
    }

    public boolean isTopic() {
        return Destinations.isTopic(destination);
    }

    /**
     * Connects. The caller closes the connection.
     *
     * @throws CommandException if the URL is wrong
     */
    public Connection connect() throws CommandException, JMSException, IOException {
        return connect(broker);
    }

    public static Connection connect(BrokerAddress broker) throws CommandException, JMSException, IOException {
        String password = broker.password();
        try {
            return new EponaConnectionFactory(broker.url()).createConnection(broker.user(), password);
        } catch (IllegalArgumentException e) {
            throw new CommandException(ExitCode.USAGE, ErrorLine.cause(e), e);
        }
    }
}
