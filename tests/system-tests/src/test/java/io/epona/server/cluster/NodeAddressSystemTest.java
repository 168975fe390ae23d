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
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each node has a file of host names in which its own name leads to an address that the machine lacks, as with NAT. */
@Full
class NodeAddressSystemTest {
    private static final int SIZE = 3;

    private final List<CliProcess> processes = new ArrayList<>();
    private final List<Integer> clientPorts =
            IntStream.range(0, SIZE).mapToObj(_ -> Ports.next()).toList();
    private final String members = IntStream.range(0, SIZE)
            .mapToObj(node -> "mq" + node + ":" + Ports.nextRange(ClusterMember.PORTS))
            .collect(Collectors.joining(","));

    @TempDir
    private Path directory;

    @AfterEach
    void killNodes() {
        processes.forEach(CliProcess::close);
    }

    private Path writeHosts(int own, String ownAddress) throws IOException {
        List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
        for (int node = 0; node < SIZE; node++) {
            if (node != own || ownAddress != null) {
                lines.add((node == own ? ownAddress : "127.0.0.1") + " mq" + node);
            }
        }
        return Files.write(directory.resolve("hosts" + own), lines);
    }

    private CliProcess start(int node, String ownAddress, String bindAddress) throws IOException {
        Path settings = Files.write(
                directory.resolve("node" + node + ".properties"),
                List.of(
                        "data=" + directory.resolve("data" + node),
                        "port=" + clientPorts.get(node),
                        "http.port=-1",
                        "journal.segmentLength=4MB",
                        "cluster.members=" + members,
                        "cluster.node=" + node,
                        bindAddress == null ? "" : "cluster.bindAddress=" + bindAddress));
        List<String> options = new ArrayList<>(QuickJvm.options());
        options.addAll(AeronAgreement.JVM_FLAGS);
        options.addAll(List.of(
                "-Xmx256m",
                "-Daeron.dir=" + directory.resolve("aeron"),
                "-Djdk.net.hosts.file=" + writeHosts(node, ownAddress)));
        CliProcess process =
                CliProcess.startJvm(options, EponaCli.class.getName(), "run", "--config", settings.toString());
        processes.add(process);
        return process;
    }

    @Test
    void shouldFormAClusterOnTheBindAddressOnceALateNameResolves() throws Exception {
        CliProcess late = start(0, null, "127.0.0.1");
        start(1, "203.0.113.1", "127.0.0.1");
        start(2, "203.0.113.1", "127.0.0.1");
        late.awaitLog("node waits, since its host name does not resolve", 1);

        writeHosts(0, "203.0.113.1");

        String hosts = clientPorts.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        try (EponaAdmin admin = EponaAdmin.connect("epona://" + hosts + "?connectTimeoutMs=60000")) {
            admin.createQueue("replicated");
            assertNotNull(admin.queue("replicated"));
        }
    }

    @Test
    void shouldStopGracefullyWhileItWaitsForItsAddress() throws Exception {
        CliProcess node = start(0, "203.0.113.1", null);
        node.awaitLog("node waits, since this machine does not have its address", 1);

        assertEquals(0, node.terminate(), () -> node.err().toString());
    }
}
