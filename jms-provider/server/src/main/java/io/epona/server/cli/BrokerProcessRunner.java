package io.epona.server.cli;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.replica.NotAMemberException;
import io.epona.server.BuildVersion;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ClusterNodeConfigurer;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.IgnoredConfigFiles;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.console.ConsoleRoutes;
import io.epona.server.http.ManagementHttpServer;
import io.epona.server.shard.SupervisorThread;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a broker or cluster node, with its HTTP server, for the lifetime of the process. Confined to one thread.
 *
 * @param isUntilStdinEnds whether the end of standard input also stops it
 * @param reportsPermanentFailures whether a failure that no restart can end has an exit code of its own
 */
record BrokerProcessRunner(
        ServerConfiguration configuration,
        boolean isUntilStdinEnds,
        boolean reportsPermanentFailures,
        AuditLogOpener audit) {
    private static final Logger LOGGER = LoggerFactory.getLogger(BrokerProcessRunner.class);

    BrokerProcessRunner(ServerConfiguration configuration, boolean isUntilStdinEnds, boolean reportsPermanentFailures) {
        this(configuration, isUntilStdinEnds, reportsPermanentFailures, new AuditLogOpener(configuration));
    }

    /**
     * Runs the broker until it stops.
     *
     * @return the exit code of the process
     */
    int run(BrokerSignals signals, PrintWriter out, PrintWriter err)
            throws CommandFailedException, InterruptedException {
        if (configuration.has(ConfigKey.CLUSTER_MEMBERS) || configuration.has(ConfigKey.SITE_PARTNER)) {
            ClusterNodeConfigurer.shortenDnsCache();
        }
        refuseIgnoredFiles();
        logConfiguration();
        audit.open();
        BrokerBuilder builder = builder();
        NewJournalGuard.check(configuration);
        if (configuration.has(ConfigKey.AUDIT)) {
            builder.reloadCheck(audit::error);
        }
        if (!ManagementHttpServer.isEnabled(configuration)) {
            return run(builder, Optional.empty(), signals, out, err);
        }
        try (ManagementHttpServer http =
                ManagementHttpServer.open(configuration, ConsoleRoutes.routes(configuration))) {
            if (configuration.has(ConfigKey.TLS_CERTIFICATE)) {
                builder.reloadCheck(http::reloadError);
            }
            return run(builder, Optional.of(http), signals, out, err);
        } catch (IOException e) {
            throw new CommandFailedException(CliExitCode.START_REFUSED, CommandErrorReporter.cause(e), e);
        }
    }

    private void refuseIgnoredFiles() throws CommandFailedException {
        try {
            // The demo, the benchmarks and the launcher start such a broker, in a data directory of their own.
            if (!isUntilStdinEnds) {
                IgnoredConfigFiles.check(configuration);
            }
        } catch (ConfigException e) {
            throw new CommandFailedException(CliExitCode.START_REFUSED, e.getMessage(), e);
        }
    }

    private void logConfiguration() {
        configuration
                .file()
                .ifPresentOrElse(
                        file -> LOGGER.info("configuration file is in effect: file={}", file.toAbsolutePath()),
                        () -> LOGGER.info("no configuration file is in effect, only options, variables and defaults"));
        IgnoredConfigFiles.warnings(configuration).forEach(warning -> LOGGER.warn("{}", warning));
        configuration.warnings().forEach(warning -> LOGGER.warn("{}", warning));
    }

    /** Contradictory settings must not exit like a crash, after which a supervisor would restart the broker. */
    private BrokerBuilder builder() throws CommandFailedException {
        try {
            return BrokerConfigurer.builder(configuration);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(CliExitCode.START_REFUSED, CommandErrorReporter.cause(e), e);
        }
    }

    private int run(
            BrokerBuilder builder,
            Optional<ManagementHttpServer> http,
            BrokerSignals signals,
            PrintWriter out,
            PrintWriter err)
            throws CommandFailedException, InterruptedException {
        http.ifPresent(httpServer -> builder.vmName(httpServer.vmName()));
        return configuration.has(ConfigKey.CLUSTER_MEMBERS) || configuration.has(ConfigKey.SITE_PARTNER)
                ? runNode(builder, http, signals, out, err)
                : runStandalone(builder, http, signals, out, err);
    }

    private int runNode(
            BrokerBuilder builder,
            Optional<ManagementHttpServer> http,
            BrokerSignals signals,
            PrintWriter out,
            PrintWriter err)
            throws CommandFailedException, InterruptedException {
        AtomicReference<SupervisorThread> supervisor = new AtomicReference<>();
        BrokerNode node;
        try {
            node = startNode(builder, broker -> {
                supervisor.set(SupervisorThread.start(broker, configuration));
                announceReady(broker, http, out);
            });
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw new CommandFailedException(CliExitCode.START_REFUSED, e.getMessage(), e);
        }
        http.ifPresent(httpServer -> httpServer.onStarted(node));
        BrokerShutdown stop = new BrokerShutdown(closing(http, supervisor::get, node::close), node::failure, out, err);
        signals.attach(stop, () -> reload(node.serving()));
        if (isUntilStdinEnds) {
            stop.armForEndOf(System.in);
        }
        if (node.failure().isEmpty()) {
            announceStarted(out);
            if (node.isClustered()) {
                FollowerWarmUp.schedule(node, BrokerConfigurer.tls(configuration));
            }
        }
        // Not only once it serves: a follower or a standby never does, and the first node to start has no quorum.
        if (node.awaitStart()) {
            SystemdNotifier.notifyReady();
        }
        node.awaitEnd();
        signals.release();
        return exitCode(stop.report(), node.failure().orElse(null));
    }

    private BrokerNode startNode(BrokerBuilder builder, Consumer<EponaBroker> onServing) {
        return configuration.has(ConfigKey.CLUSTER_MEMBERS)
                ? ClusterNodeConfigurer.start(configuration, builder, onServing)
                : BrokerNode.start(builder, onServing);
    }

    private void announceStarted(PrintWriter out) {
        if (configuration.has(ConfigKey.CLUSTER_MEMBERS)) {
            out.println("Epona " + BuildVersion.text() + " node " + configuration.text(ConfigKey.CLUSTER_NODE) + " of "
                    + configuration.text(ConfigKey.CLUSTER_MEMBERS) + " has started; only the leader serves clients");
        }
        if (configuration.has(ConfigKey.SITE_PARTNER)) {
            out.println("Epona " + BuildVersion.text() + " site on port " + configuration.text(ConfigKey.SITE_PORT)
                    + " with partner " + configuration.text(ConfigKey.SITE_PARTNER)
                    + " has started; only the primary serves clients");
        }
        out.flush();
    }

    private int runStandalone(
            BrokerBuilder builder,
            Optional<ManagementHttpServer> http,
            BrokerSignals signals,
            PrintWriter out,
            PrintWriter err)
            throws CommandFailedException, InterruptedException {
        EponaBroker broker = start(builder);
        SupervisorThread supervisor = SupervisorThread.start(broker, configuration);
        BrokerShutdown stop =
                new BrokerShutdown(closing(http, () -> supervisor, broker::close), broker::failure, out, err);
        signals.attach(stop, () -> reload(Optional.of(broker)));
        if (isUntilStdinEnds) {
            stop.armForEndOf(System.in);
        }
        announceReady(broker, http, out);
        SystemdNotifier.notifyReady();
        broker.awaitEnd();
        signals.release();
        return stop.report();
    }

    /** @param supervisor supplies null on a node that has never been the leader */
    private static Runnable closing(
            Optional<ManagementHttpServer> http, Supplier<SupervisorThread> supervisor, Runnable close) {
        return () -> {
            try {
                http.ifPresent(ManagementHttpServer::onStopping);
                Optional.ofNullable(supervisor.get()).ifPresent(SupervisorThread::close);
            } finally {
                close.run();
            }
        };
    }

    private static void announceReady(EponaBroker broker, Optional<ManagementHttpServer> http, PrintWriter out) {
        http.ifPresent(httpServer -> httpServer.onStarted(broker));
        String monitoring = http.map(ManagementHttpServer::probeUrl)
                        .map(url -> ", probes at " + url)
                        .orElse("")
                + http.map(ManagementHttpServer::url)
                        .map(url -> ", console at " + url)
                        .orElse("");
        long readyMs = ManagementFactory.getRuntimeMXBean().getUptime();
        String where = broker.dataDirectory().map(data -> "data in " + data).orElse("nothing on disk");
        String secure = broker.tlsUri()
                .filter(uri -> !uri.equals(broker.uri()))
                .map(uri -> ", " + uri)
                .orElse("");
        String gateways = (broker.amqpPort() == 0 ? "" : ", AMQP on port " + broker.amqpPort())
                + (broker.stompPort() == 0 ? "" : ", STOMP on port " + broker.stompPort());
        out.println("Epona " + BuildVersion.text() + " ready in " + readyMs + " ms at " + broker.uri() + secure
                + gateways + ", " + where + monitoring);
        out.flush();
    }

    /** @param serving empty if another node is the leader */
    private void reload(Optional<EponaBroker> serving) {
        try {
            audit.open();
            if (serving.isPresent() && serving.get().users().isConfigured()) {
                serving.get().reload();
            } else {
                LOGGER.info("nothing to reload: broker has no users file or is not the leader");
            }
        } catch (CommandFailedException e) {
            LOGGER.error("{}", e.getMessage());
        } catch (IllegalArgumentException _) {
            // The broker has already logged the error, and a signal has no caller to report it to.
        }
    }

    private EponaBroker start(BrokerBuilder builder) throws CommandFailedException {
        try {
            return builder.start();
        } catch (BrokerStartException e) {
            throw new CommandFailedException(exitCode(CliExitCode.START_REFUSED, e), CommandErrorReporter.cause(e), e);
        }
    }

    /** @param failure null if there is none */
    private int exitCode(int ordinary, Throwable failure) {
        boolean isPermanent = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof NotAMemberException
                        || cause instanceof BrokerStartException refused
                                && refused.reason() == BrokerStartException.Reason.JOURNAL_DAMAGED);
        return isPermanent && reportsPermanentFailures ? CliExitCode.PERMANENT_FAILURE : ordinary;
    }
}
