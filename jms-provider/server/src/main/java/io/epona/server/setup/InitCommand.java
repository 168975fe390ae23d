package io.epona.server.setup;

import io.epona.files.FileStatus;
import io.epona.protocol.Protocol;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.NewDirectoryCheck;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code epona init}: writes the files of a secured broker or cluster, and prints how to use them. */
@Command(
        name = "init",
        description = {
            "Write the configuration of a secured broker or cluster.",
            "It has TLS, an administrator and an application user with generated passwords, narrow permissions and a"
                    + " redelivery backoff. Nothing is overwritten."
        },
        footer = {
            "  epona init broker",
            "  epona init broker --host mq.example.com",
            "  epona init cluster --nodes 3",
            "  epona init cluster --nodes mq0.example.com,mq1.example.com,mq2.example.com"
        },
        exitCodeList = {"0:all files written", "1:the directory is not empty, or cannot be written", "2:usage error"})
public final class InitCommand implements Callable<Integer> {
    private static final ShellSyntax SHELL = ShellSyntax.ofThisSystem();

    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "DIR", description = "A new or empty directory.")
    private Path directory;

    @Option(
            names = "--nodes",
            paramLabel = "N|HOST,...",
            description = "Write a cluster, with a directory for each node: 3, 5 or 7 nodes on this machine, or one on"
                    + " each of these hosts (default: a single broker).")
    private String nodes;

    @Option(
            names = "--host",
            paramLabel = "NAME",
            description = "Accept clients from other machines, and add this name or address to the certificate; may be"
                    + " repeated.")
    private List<String> hosts = List.of();

    @Option(
            names = "--all-addresses",
            defaultValue = "${env:EPONA_INIT_ALL_ADDRESSES:-false}",
            description = "Let the broker and its console listen on all addresses, as a container's published ports"
                    + " require (default: the environment variable EPONA_INIT_ALL_ADDRESSES, which the image sets).")
    private boolean isOnAllAddresses;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            defaultValue = "" + Protocol.DEFAULT_PORT,
            description = "Port for clients (default: ${DEFAULT-VALUE}). The console has PORT+1, and a node also PORT+3"
                    + " to PORT+7. Each further node on the same host adds 10.")
    private int port;

    @Override
    public Integer call() throws CommandFailedException, IOException, InterruptedException, GeneralSecurityException {
        SetupPlan plan = plan();
        NewDirectoryCheck.rejectMisread(directory);
        Path root = directory.toAbsolutePath().normalize();
        requireEmpty(root);
        SetupWriter writer = new SetupWriter(plan, root);
        writer.write();
        PrintWriter out = spec.commandLine().getOut();
        printStart(plan, out);
        printClients(plan, writer, out);
        out.flush();
        return CliExitCode.OK;
    }

    private SetupPlan plan() {
        try {
            SetupPlan plan =
                    SetupPlan.of(nodes == null ? List.of() : List.of(nodes.split("\\s*,\\s*", -1)), hosts, port);
            return isOnAllAddresses ? plan.onAllAddresses() : plan;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private void requireEmpty(Path root) throws CommandFailedException, IOException {
        if (!FileStatus.exists(root)) {
            return;
        }
        try (Stream<Path> entries = Files.list(root)) {
            // The root of a new volume has this entry.
            if (entries.anyMatch(entry -> !entry.endsWith("lost+found"))) {
                throw new CommandFailedException(
                        CliExitCode.FAILED,
                        "directory is not empty, so nothing was written; name a new one: directory=" + directory,
                        null);
            }
        }
    }

    private void printStart(SetupPlan plan, PrintWriter out) {
        String subject = plan.isCluster() ? "cluster of " + plan.nodes().size() + " nodes" : "broker";
        out.println("Wrote a secured " + subject + " to " + directory + ".");
        out.println();
        if (!plan.isCluster()) {
            out.println("Start it:");
        } else if (plan.isOnOneMachine()) {
            out.println("Start all nodes, each in a terminal of its own:");
        } else {
            out.println("Copy each node's directory to its host, and start all nodes:");
        }
        for (SetupPlan.Node node : plan.nodes()) {
            Path own = plan.directoryOf(node, plan.isOnOneMachine() ? directory : Path.of(""));
            out.println("  epona run --config " + SHELL.quote(own.resolve(SetupWriter.SETTINGS))
                    + (plan.isOnOneMachine() ? "" : "    # on " + node.host()));
        }
    }

    private void printClients(SetupPlan plan, SetupWriter writer, PrintWriter out) {
        out.println();
        out.println("Use commands as the administrator:");
        SHELL.statusCommands(directory, writer.uri()).forEach(command -> out.println("  " + command));
        out.println();
        out.println("Connect an application, which may use the queues and topics that start with \"app.\":");
        out.println("  URI       " + writer.uri());
        printLogin(SetupWriter.APPLICATION, out);
        out.println();
        out.println(plan.isCluster() ? "Open the console of a node, on its own machine:" : "Open the console:");
        plan.nodes().stream()
                .map(node -> "  URL       " + node.consoleUrl())
                .distinct()
                .forEach(out::println);
        printLogin(SetupWriter.ADMIN, out);
        out.println();
        out.println("Renew the certificates within " + SetupWriter.CERTIFICATE_DAYS
                + " days; see docs/operations/init.md.");
    }

    private void printLogin(String user, PrintWriter out) {
        out.println("  user      " + user);
        out.println("  password  in " + directory.resolve(user + ".password"));
    }
}
