package io.epona.server.bridge;

import io.epona.bridge.Bridge;
import io.epona.bridge.BridgeMonitor;
import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowSettings;
import io.epona.server.LogConfigurator.LogLevel;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.InterruptHook;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Moves messages between two brokers until the process is stopped. */
@Command(
        name = "bridge",
        description = {
            "Move messages continuously between Epona and another broker.",
            "It retries after any failure, and runs until it is stopped. Messages that cannot be converted go to the source's queue PARKED.<name>."
        },
        exitCodeList = {"1:failed, such as for a rejected login", "2:usage error"})
public final class BridgeCommand implements Callable<Integer> {
    @Spec
    private CommandSpec command;

    @Mixin
    private FlowOptions options;

    @Option(
            names = "--http-port",
            paramLabel = "PORT",
            description = "Serve /health and /metrics, without authentication.")
    private Integer httpPort;

    @Option(
            names = "--http-host",
            paramLabel = "HOST",
            description = "Address for --http-port (default: ${DEFAULT-VALUE}).")
    private String httpHost = "127.0.0.1";

    @Override
    public Integer call()
            throws CommandFailedException, JMSException, IOException, InterruptedException, ExecutionException {
        options.logging().apply(LogLevel.INFO);
        FlowSettings settings = options.settings(false);
        FlowOptions.checkLogin("source", settings.source(), settings, true);
        FlowOptions.checkLogin("target", settings.target(), settings, true);
        List<Flow> flows = options.flows(settings);
        BridgeMonitor monitor = monitor(flows);
        Bridge bridge = Bridge.start(flows);
        InterruptHook hook = InterruptHook.arm(bridge::stop);
        try (monitor) {
            command.commandLine()
                    .getOut()
                    .println("bridge started: " + (settings.name() == null ? "" : "name=" + settings.name() + " ")
                            + "guarantee=" + settings.guarantee() + " flows=" + flows.size());
            bridge.await();
        } finally {
            hook.disarm();
            bridge.stop();
        }
        return CliExitCode.OK;
    }

    /** Null without a port. */
    private BridgeMonitor monitor(List<Flow> flows) throws CommandFailedException {
        try {
            return httpPort == null ? null : new BridgeMonitor(flows, new InetSocketAddress(httpHost, httpPort));
        } catch (IOException | IllegalArgumentException e) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "cannot serve HTTP: host=" + httpHost + " port=" + httpPort + " cause=" + e.getMessage(),
                    e);
        }
    }
}
