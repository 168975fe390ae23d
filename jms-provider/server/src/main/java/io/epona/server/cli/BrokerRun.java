package io.epona.server.cli;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.server.LogConfigurator;
import io.epona.server.Version;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.Configuration;
import io.epona.server.config.ConfiguredBroker;
import io.epona.server.config.ConfiguredNode;
import io.epona.server.console.Console;
import io.epona.server.http.HttpPort;
import io.epona.server.shell.CommandException;
import io.epona.server.shell.ErrorLine;
import io.epona.server.shell.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a broker or cluster node, with its HTTP server, for the lifetime of the process. Confined to one thread.
 *
 * @param isUntilStdinEnds whether the end of standard input also stops it
 */
record BrokerRun(Configuration configuration, boolean isUntilStdinEnds) {
    private static final Logger LOGGER = LoggerFactory.getLogger(BrokerRun.class);

    private static final int NO_PORT = -1;

    /**
     * Runs the broker until it stops.
     *
     * @return the exit code of the process
     */
    int run(PrintWriter out, PrintWriter err) throws CommandException, InterruptedException {
        openAudit();
        if (configuration.integer(ConfigKey.HTTP_PORT) == NO_PORT) {
            return run(Optional.empty(), out, err);
        }
        try (HttpPort http = HttpPort.open(configuration, Console.routes())) {
            return run(Optional.of(http), out, err);
        } catch (IOException e) {
            throw new CommandException(ExitCode.START_REFUSED, ErrorLine.cause(e), e);
        }
    }

    private int run(Optional<HttpPort> http, PrintWriter out, PrintWriter err)
            throws CommandException, InterruptedException {
        BrokerBuilder builder = ConfiguredBroker.builder(configuration);
        http.ifPresent(port -> builder.vmName(port.vmName()));
        return configuration.has(ConfigKey.CLUSTER_MEMBERS)
                ? runNode(builder, http, out, err)
                : runAlone(builder, http, out, err);
    }

    private int runNode(BrokerBuilder builder, Optional<HttpPort> http, PrintWriter out, PrintWriter err)
            throws CommandException, InterruptedException {
        BrokerNode node;
        try {
            node = ConfiguredNode.start(configuration, builder, broker -> tellReady(broker, http, out));
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new CommandException(ExitCode.START_REFUSED, e.getMessage(), e);
        }
        http.ifPresent(port -> port.onStarted(node));
        BrokerStop stop = new BrokerStop(new BrokerStop.Running(node::close, node::failure), out, err);
        stop.armForSignals();
        HangUp.arm(() -> reload(node.serving()));
        if (isUntilStdinEnds) {
            stop.armForEndOf(System.in);
        }
        out.println("Epona " + Version.text() + " node " + configuration.text(ConfigKey.CLUSTER_NODE) + " of "
                + configuration.text(ConfigKey.CLUSTER_MEMBERS) + " has started; only the leader serves clients");
        out.flush();
        node.awaitEnd();
        return stop.exitCode();
    }

    private int runAlone(BrokerBuilder builder, Optional<HttpPort> http, PrintWriter out, PrintWriter err)
            throws CommandException, InterruptedException {
        EponaBroker broker = start(builder);
        BrokerStop stop = new BrokerStop(new BrokerStop.Running(broker::close, broker::failure), out, err);
        stop.armForSignals();
        if (isUntilStdinEnds) {
            stop.armForEndOf(System.in);
        }
        tellReady(broker, http, out);
        // Installed after the ready line, because it is one of the slowest steps of startup.
        HangUp.arm(() -> reload(Optional.of(broker)));
        broker.awaitEnd();
        return stop.exitCode();
    }

    private static void tellReady(EponaBroker broker, Optional<HttpPort> http, PrintWriter out) {
        http.ifPresent(port -> port.onStarted(broker));
        String monitoring = http.map(port -> ", console at " + port.url()).orElse("");
        long readyMs = ManagementFactory.getRuntimeMXBean().getUptime();
        String where = broker.dataDirectory().map(data -> "data in " + data).orElse("nothing on disk");
        String secure = broker.tlsUri()
                .filter(uri -> !uri.equals(broker.uri()))
                .map(uri -> ", " + uri)
                .orElse("");
        out.println("Epona " + Version.text() + " ready in " + readyMs + " ms at " + broker.uri() + secure + ", "
                + where + monitoring);
        out.flush();
    }

    /** Auditing is enabled if an audit file or a users file is configured. */
    private void openAudit() throws CommandException {
        if (configuration.has(ConfigKey.AUDIT)) {
            Path file = Path.of(configuration.text(ConfigKey.AUDIT));
            try {
                LogConfigurator.auditTo(file);
            } catch (IOException e) {
                throw new CommandException(
                        ExitCode.START_REFUSED, "audit file cannot be written: file=" + file + " cause=" + e, e);
            }
        } else if (configuration.has(ConfigKey.USERS)) {
            LogConfigurator.audit();
        }
    }

    /** @param serving empty if another node is the leader */
    private void reload(Optional<EponaBroker> serving) {
        try {
            openAudit();
            if (serving.isPresent() && serving.get().users().isConfigured()) {
                serving.get().reload();
            } else {
                LOGGER.info("nothing to reload: broker has no users file or is not the leader");
            }
        } catch (CommandException e) {
            LOGGER.error("{}", e.getMessage());
        } catch (IllegalArgumentException e) {
            // The broker has already logged the error, and a signal has no caller to report it to.
        }
    }

    private static EponaBroker start(BrokerBuilder builder) throws CommandException {
        try {
            return builder.start();
        } catch (BrokerStartException e) {
            throw new CommandException(ExitCode.START_REFUSED, ErrorLine.cause(e), e);
        }
    }
}
