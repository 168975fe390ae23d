package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterSettingHashesTest {
    /** What the first release with clusters advertises. A leader logs an error for any key that only one side has. */
    private static final Set<String> RELEASED_KEYS = Set.of(
            "memory",
            "durability",
            "anonymous",
            "tls.passwordFile",
            "tls.port",
            "tls.clientCertificates",
            "resumeGraceMs",
            "limits.connections",
            "limits.memory",
            "limits.transaction",
            "limits.producerWindow",
            "transactions.timeoutMs",
            "transactions.outcomeRetentionMs",
            "journal.segmentLength",
            "journal.spareSegments",
            "journal.saturationLength",
            "cluster.logLength",
            "cluster.heartbeatTimeoutMs",
            "destinations.autoCreate");

    @Test
    void shouldAdvertiseNoNewKeyAtItsDefault() {
        assertEquals(
                RELEASED_KEYS,
                new ClusterSettingHashes(ServerConfiguration.defaults()).get().keySet());
    }

    @Test
    void shouldAdvertiseANewKeyThatIsSet(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("epona.conf"), "journal.scrubRate=1000");

        assertTrue(
                new ClusterSettingHashes(ServerConfiguration.read(file)).get().containsKey("journal.scrubRate"));
    }
}
