package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.cluster.AeronAgreement;
import io.epona.cluster.ClusterMember;
import io.epona.harness.Ports;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The readiness and the exit codes that systemd sees. A script takes the place of {@code systemd-notify}. */
@Extended
class ServiceStartSystemTest {
    private static final String READY = "notified --ready";

    private final int memberPort = Ports.nextRange(ClusterMember.PORTS);

    @TempDir
    private Path directory;

    private CliProcess start(String... settings) throws IOException {
        Path script = Files.writeString(directory.resolve("systemd-notify"), "#!/bin/sh\necho notified \"$@\" >&2\n");
        assertTrue(script.toFile().setExecutable(true));
        List<String> lines = new ArrayList<>(List.of(settings));
        lines.addAll(List.of("data=" + directory.resolve("data"), "port=" + Ports.next(), "http.port=-1"));
        return CliProcess.startWithVariables(
                Map.of("NOTIFY_SOCKET", "unused", "PATH", directory + ":" + System.getenv("PATH")),
                AeronAgreement.JVM_FLAGS,
                "run",
                "--report-permanent-failures",
                "--config",
                Files.write(directory.resolve("epona.properties"), lines).toString());
    }

    private CliProcess startNode() throws IOException {
        return start(
                "cluster.node=0",
                "cluster.members=127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
                        .formatted(
                                memberPort,
                                Ports.nextRange(ClusterMember.PORTS),
                                Ports.nextRange(ClusterMember.PORTS)));
    }

    @Test
    void shouldReportANodeWithoutAQuorumAsReadyOnceItListens() throws Exception {
        try (CliProcess node = startNode()) {
            node.awaitLog(READY, 1);

            new Socket(InetAddress.getLoopbackAddress(), memberPort).close();
        }
    }

    @Test
    void shouldNotReportANodeAsReadyWhosePortIsTaken() throws Exception {
        ServerSocket taken = new ServerSocket(memberPort, 1, InetAddress.getLoopbackAddress());
        try (taken;
                CliProcess node = startNode()) {
            assertEquals(CliExitCode.FAILED, node.exitCode());
            assertFalse(node.err().contains(READY), node.err()::toString);
        }
    }

    @Test
    void shouldReportASiteAsReadyWithoutItsPartner() throws Exception {
        try (CliProcess site = start("site.port=" + Ports.next(), "site.partner=127.0.0.1:" + Ports.next())) {
            site.awaitLog(READY, 1);
        }
    }

    @Test
    void shouldReportADamagedJournalAsAPermanentFailure() throws Exception {
        Path data = directory.resolve("data");
        try (EponaBroker broker =
                EponaBroker.builder().dataDirectory(data).port(0).start()) {
            JournalFiles.fill(broker);
        }
        Path segment = data.resolve("journal").resolve(JournalFiles.SEGMENT);
        JournalFiles.flip(
                segment, Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf("orders"));

        try (CliProcess broker = start()) {
            assertEquals(CliExitCode.PERMANENT_FAILURE, broker.exitCode(), broker.err()::toString);
        }
    }
}
