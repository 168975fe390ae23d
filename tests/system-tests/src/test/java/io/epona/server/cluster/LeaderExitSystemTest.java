package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.cluster.AeronAgreement;
import io.epona.cluster.ClusterMember;
import io.epona.harness.Ports;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.EponaCli;
import io.epona.system.jvm.QuickJvm;
import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The heartbeat timeout is longer than the client waits, so only the closed sockets can cause the failover. The nodes
 * have one member port on three addresses, and one directory for their shared memory.
 */
@Extended
class LeaderExitSystemTest {
    private static final int SIZE = 3;

    private final List<CliProcess> nodes = new ArrayList<>();
    private final List<Integer> clientPorts =
            IntStream.range(0, SIZE).mapToObj(_ -> Ports.next()).toList();
    private final int memberPort = Ports.nextRange(ClusterMember.PORTS);

    @TempDir
    private Path directory;

    @AfterEach
    void killNodes() {
        nodes.forEach(CliProcess::close);
    }

    private void start(int node) throws IOException {
        Path settings = Files.write(
                directory.resolve("node" + node + ".properties"),
                List.of(
                        "data=" + directory.resolve("data" + node),
                        "port=" + clientPorts.get(node),
                        "http.port=-1",
                        "journal.segmentLength=4MB",
                        "cluster.members=127.0.0.1:%1$s,127.0.0.2:%1$s,127.0.0.3:%1$s".formatted(memberPort),
                        "cluster.heartbeatTimeoutMs=60000",
                        "cluster.node=" + node));
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.addAll(AeronAgreement.JVM_FLAGS);
        options.addAll(List.of("-Xmx256m", "-Daeron.dir=" + directory.resolve("aeron")));
        nodes.add(CliProcess.startJvm(options, EponaCli.class.getName(), "run", "--config", settings.toString()));
    }

    @Test
    void shouldFailOverFromAKilledLeaderWithoutTheHeartbeatTimeout() throws Exception {
        for (int node = 0; node < SIZE; node++) {
            start(node);
        }
        for (CliProcess node : nodes) {
            node.awaitLog("term begins", 1);
        }
        String hosts = clientPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        String uri = "epona://" + hosts + "?connectTimeoutMs=30000";
        try (EponaAdmin admin = EponaAdmin.connect(uri);
                Stream<Path> files = Files.list(directory)) {
            admin.createQueue("replicated");
            assertEquals(
                    SIZE,
                    files.filter(file -> file.getFileName().toString().startsWith("aeron"))
                            .count());
        }

        nodes.stream()
                .filter(node -> node.err().toString().contains("leads=true"))
                .findFirst()
                .orElseThrow()
                .close();

        try (EponaAdmin admin = EponaAdmin.connect(uri)) {
            assertNotNull(admin.queue("replicated"));
        }
    }
}
