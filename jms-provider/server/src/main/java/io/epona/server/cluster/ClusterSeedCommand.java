package io.epona.server.cluster;

import io.epona.cluster.AeronAgreement;
import io.epona.cluster.ClusterSettings;
import io.epona.logging.FileErrors;
import io.epona.server.config.ClusterNodeConfigurer;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prepares the growth of a single broker into a cluster. */
@Command(
        name = "seed",
        description = {
            "Let the empty nodes of a new cluster copy a single broker's journal while it serves.",
            "Run this on the broker's machine, and then restart the broker with the same settings.",
            "It only reads the journal, and can be interrupted and repeated."
        },
        exitCodeList = {"0:the other nodes have caught up", "1:failed; see standard error", "2:usage error"})
final class ClusterSeedCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            required = true,
            description = "Configuration file with which the broker will run as a node.")
    private Path configFile;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory of the broker (default: the setting data).")
    private Path data;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException {
        PrintWriter out = spec.commandLine().getOut();
        ClusterNodeConfigurer.shortenDnsCache();
        try {
            ServerConfiguration configuration =
                    ServerConfiguration.read(configFile).override(ConfigKey.DATA, data);
            if (!configuration.has(ConfigKey.CLUSTER_MEMBERS)) {
                throw new IllegalArgumentException("cluster.members is not set: file=" + configFile);
            }
            ClusterSettings settings = ClusterNodeConfigurer.settings(configuration);
            new AeronAgreement(settings).seed(settings.directory().resolveSibling("journal"), line -> {
                out.println(line);
                out.flush();
            });
            out.println("the other nodes have caught up; restart the broker as node " + settings.node() + " now");
            out.flush();
            return CliExitCode.OK;
        } catch (IOException e) {
            throw new CommandFailedException(CliExitCode.FAILED, FileErrors.describe(e), e);
        } catch (ConfigException | IllegalArgumentException | IllegalStateException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage(), e);
        }
    }
}
