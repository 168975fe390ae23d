package io.epona.perf.provider;

import io.epona.harness.Jdk;
import io.epona.perf.machine.MachineDescription;
import io.epona.perf.peer.ThirdPartyBrokerMain;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Specifies how to start a broker.
 *
 * @param command the command line
 * @param settings the settings that affect performance, for the result file
 * @param others command lines of the other cluster nodes. Nodes have consecutive client ports; in a JMS cluster, only
 *     the leader listens
 * @param readyText text that a node prints once all are in sync; empty if the first client connection implies that
 * @param helpers command lines of programs that the nodes need, which are started first and not measured
 */
record BrokerLaunchSpec(
        List<String> command,
        Map<String, Object> settings,
        List<List<String>> others,
        String readyText,
        List<List<String>> helpers) {
    /** For a cluster that needs no other programs. */
    BrokerLaunchSpec(List<String> command, Map<String, Object> settings, List<List<String>> others, String readyText) {
        this(command, settings, others, readyText, List.of());
    }

    /** For a single-process broker. */
    BrokerLaunchSpec(List<String> command, Map<String, Object> settings) {
        this(command, settings, List.of(), "");
    }

    /** One command line per node. */
    List<List<String>> commands() {
        List<List<String>> commands = new ArrayList<>(List.of(command));
        commands.addAll(others);
        return commands;
    }

    /** One loopback address per node, with ports {@code distance} apart, separated by commas. */
    static String addresses(int nodes, int port, int distance) {
        return IntStream.range(0, nodes)
                .mapToObj(node -> "127.0.0.1:" + (port + node * distance))
                .collect(Collectors.joining(","));
    }

    /** Writes a {@code key=value} line per setting. */
    static void writeSettings(Path file, Map<String, ?> settings) throws IOException {
        Files.write(
                file,
                settings.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .toList());
    }

    /** Wraps a program so that it is killed when standard input closes, as it does when the harness dies. */
    static List<String> endingWithStandardInput(List<String> program) {
        List<String> command = new ArrayList<>(List.of(
                "sh", "-c", "exec 3<&0; (read -r line <&3; kill -KILL $$) & exec \"$@\" </dev/null 3<&-", "sh"));
        command.addAll(program);
        return command;
    }

    /** The start of a command line: this JVM's java, options, and the class path. */
    static List<String> java(List<String> options, List<Path> classPath) {
        List<String> command = new ArrayList<>();
        command.add(Jdk.tool("java"));
        // Netty loads native libraries and uses sun.misc.Unsafe, of which the JVM would warn.
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.addAll(options);
        command.add("-cp");
        command.add(classPath.stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator)));
        return command;
    }

    /** As {@link #java}, for a broker that {@link ThirdPartyBrokerMain} starts. */
    static List<String> peer(List<String> options, List<Path> jars, String... arguments) {
        List<Path> classPath = new ArrayList<>(jars);
        classPath.add(MachineDescription.codeLocation());
        List<String> command = java(options, classPath);
        command.add(ThirdPartyBrokerMain.class.getName());
        command.addAll(List.of(arguments));
        return command;
    }
}
