package io.epona.server.shell;

import io.epona.jms.admin.EponaAdmin;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The options that select a broker and a destination. */
public final class DestinationConnectionOptions {
    @Parameters(paramLabel = "DESTINATION", description = "queue://name or topic://name")
    private String destination;

    @Mixin
    private BrokerLoginOptions broker;

    /** @throws CommandFailedException if the destination is malformed */
    public String destination() throws CommandFailedException {
        if (!DestinationUriParser.isValid(destination)) {
            throw new CommandFailedException(
                    CliExitCode.USAGE,
                    "destination must be queue://name or topic://name: destination=" + destination,
                    null);
        }
        return destination;
    }

    public boolean isTopic() {
        return DestinationUriParser.isTopic(destination);
    }

    /**
     * Connects. The caller closes the connection.
     *
     * @throws CommandFailedException if the URL is wrong
     */
    public Connection connect() throws CommandFailedException, JMSException, IOException {
        return connect(broker);
    }

    /** Connects for administrative requests, once {@link #connect()} has accepted the URL. The caller closes it. */
    public EponaAdmin connectAdmin() throws CommandFailedException, JMSException, IOException {
        return EponaAdmin.connect(broker.connectionUrl(), broker.user(), broker.password());
    }

    public static Connection connect(BrokerLoginOptions broker)
            throws CommandFailedException, JMSException, IOException {
        String password = broker.password();
        try {
            return BrokerLogin.connect(broker.connectionUrl(), broker.user(), password);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.USAGE, CommandErrorReporter.cause(e), e);
        }
    }
}
