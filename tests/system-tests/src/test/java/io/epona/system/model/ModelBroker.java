package io.epona.system.model;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliResult;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** What {@link ProcessDriver} runs against: one broker process, or the nodes of a cluster. */
public interface ModelBroker extends AutoCloseable {
    /** Queues whose names start with this belong to other traffic, and are hidden from the model. */
    String FOREIGN_PREFIX = "load.";

    /** The client ports on loopback, one for each node. */
    List<Integer> ports();

    /** Whether to take one of the model's chances to crash in the middle of a call. */
    boolean takesCrash(Random random);

    /** Stops the serving broker, which loses non-persistent state, and returns once a broker serves again. */
    void restart(boolean isGraceful);

    /**
     * Replaces the broker with one restored from a fresh backup. One that has other traffic, too, is killed instead.
     */
    default void restoreFromBackup() {
        restart(false);
    }

    /** Ends the links of a connection that bypass the {@link #ports}, and so the application's proxies. */
    default void closeOtherLinks(String connectionName) {}

    @Override
    void close();

    /** Whether it has the users, permissions and TLS of {@link ProductionConditions}. */
    default boolean isSecured() {
        return false;
    }

    default String uri() {
        return uri(ports(), "");
    }

    /** @param options empty, or a query with its question mark */
    default String uri(List<Integer> ports, String options) {
        return isSecured() ? LoopbackTls.secure(uri(ports) + options) : uri(ports) + options;
    }

    default EponaAdmin connectOperator(String options) throws JMSException {
        String uri = uri(ports(), options);
        return isSecured() ? EponaAdmin.connect(uri, Login.OPERATOR.user(), Login.PASSWORD) : EponaAdmin.connect(uri);
    }

    /** Runs a command against this broker. */
    default CliResult run(Login login, String... command) {
        List<String> arguments = new ArrayList<>(List.of(command));
        arguments.addAll(List.of("--url", uri()));
        if (isSecured()) {
            arguments.addAll(login.commandOptions());
        }
        return CliResult.run("", arguments.toArray(String[]::new));
    }

    static String uri(List<Integer> ports) {
        return ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",", "epona://", ""));
    }
}
