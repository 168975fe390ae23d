package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.cluster.AeronAgreement;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.server.cli.EponaCli;
import io.epona.server.text.JsonWriter;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Extended;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Extended
class ClusterInspectCommandTest {
    @TempDir
    private Path data;

    /** In a process of its own, since the command needs Aeron's JVM flags. */
    private CliResult inspect(String... options) throws Exception {
        List<String> flags = Stream.concat(AeronAgreement.JVM_FLAGS.stream(), QuickJvm.options().stream())
                .toList();
        String[] arguments = Stream.concat(
                        Stream.of("cluster", "inspect", "--data", data.toString()), Stream.of(options))
                .toArray(String[]::new);
        try (CliProcess process = CliProcess.startJvm(flags, EponaCli.class.getName(), arguments)) {
            return new CliResult(process.exitCode(), process.out(), process.err());
        }
    }

    @Test
    void shouldFailOnADirectoryOfNoNode() throws Exception {
        CliResult run = inspect();

        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.toString().contains("no directory of a cluster node"), run::toString);
    }

    @Test
    void shouldPrintALineForTheNodesFilesAndOneForThoseThatHaveDiverged() throws Exception {
        EponaBroker.builder().dataDirectory(data).port(0).start().close();
        Files.createDirectories(data.resolve("cluster/agreement"));
        Path diverged = Files.createDirectories(data.resolve("diverged-1"));

        CliResult text = inspect();
        CliResult json = inspect("--json");

        String empty = "committed=-1/0 raftLog=none last=-1/0 clusterId= directory=";
        assertEquals(List.of(empty + data, empty + diverged, "! there is no journal"), text.out());
        assertEquals(4, text.exitCode());
        assertEquals(2, json.out().size());
        assertTrue(
                json.out().getFirst().startsWith("{\"committed\":{\"term\":-1,\"batch\":0},\"raftLog\":[],"),
                json::toString);

        Path result = Files.write(data.resolve("node.json"), json.out());
        CliResult compared = CliResult.run("", "cluster", "inspect", "--json", "--compare", result.toString());
        assertEquals(
                List.of("{\"survivor\":" + JsonWriter.quoted(result.toString()) + ",\"compared\":1,\"withoutData\":[],"
                        + json.out().getFirst().substring(1)),
                compared.out());
    }
}
