package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.server.cli.CliResult;
import io.epona.system.fault.Fault.Needs;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * The certificate of all nodes is replaced by one that they would reject from each other. They must keep the previous
 * one.
 */
final class ReloadFaults {
    /** Only for a cluster with TLS. */
    static final Fault BAD_RELOAD = new Fault("bad-reload", Needs.PROCESSES, ReloadFaults::replaceCertificate);

    private static final String REJECTED = "TLS reload failed";

    private ReloadFaults() {}

    private static void replaceCertificate(FaultTestCluster rig) throws Exception {
        Path certificate = rig.cluster.certificate();
        Path other = Files.createTempDirectory(rig.directory, "foreign").resolve("certificates");
        CliResult created = CliResult.run(
                "", "certificate", "create", "--directory", other.toString(), "--host", "elsewhere.example");
        assertEquals(0, created.exitCode(), created::toString);
        Path valid = Files.copy(certificate, other.resolve("valid.pem"));
        ClusterNodeProcess node = rig.anyNode();
        int rejectedCount = node.logged(REJECTED).size();
        Files.move(other.resolve(certificate.getFileName()), certificate, StandardCopyOption.ATOMIC_MOVE);
        node.note("certificate replaced");
        // Requests to a paused node time out, so the others need new handshakes with it.
        node.pause();
        rig.outlastTimeout();
        node.resume();
        rig.cluster.await(
                node + " logs: " + REJECTED, () -> node.logged(REJECTED).size() > rejectedCount);
        rig.cluster.awaitRejoin();
        Files.move(valid, certificate, StandardCopyOption.ATOMIC_MOVE);
        node.note("certificate restored");
    }
}
