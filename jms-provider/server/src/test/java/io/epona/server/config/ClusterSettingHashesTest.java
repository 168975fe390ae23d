package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.protocol.scram.ScramVerifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterSettingHashesTest {
    /** What the first build with clusters advertises. A leader logs an error for any key that only one side has. */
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

    private static Map<String, Integer> hashesWith(Path file, String user, String role) throws Exception {
        ScramVerifier verifier = ScramVerifier.of("secret".toCharArray(), ScramVerifier.MIN_ITERATIONS);
        UsersFile.add(file, new User(user, verifier, Set.of(role)));
        return new ClusterSettingHashes(ServerConfiguration.defaults().override(ConfigKey.USERS, file)).get();
    }

    @ParameterizedTest
    @CsvSource({"alice,app,true", "bob,app,false", "alice,admin,false"})
    void shouldAdvertiseTheUsersApartFromTheirSalts(String user, String role, boolean isSame, @TempDir Path directory)
            throws Exception {
        Map<String, Integer> own = hashesWith(directory.resolve("own"), "alice", "app");
        Map<String, Integer> other = hashesWith(directory.resolve("other"), user, role);

        assertNotEquals(own.get("users"), other.get("users"));
        assertEquals(isSame, own.keySet().equals(other.keySet()));
    }

    @ParameterizedTest
    @CsvSource({
        "port=1,true",
        "site.historyMs=1000,true",
        "journal.scrubRate=1000,true",
        "cluster.logLength=64MB,true",
        "amqp.port=5672,false",
        "durability=os,false",
        "destinations.autoCreate=false,false"
    })
    void shouldCompareBetweenSitesOnlyWhatClientsNotice(String setting, boolean isSame, @TempDir Path directory)
            throws Exception {
        Path file = Files.writeString(directory.resolve("epona.conf"), setting);

        Map<String, Integer> hashes = ClusterSettingHashes.ofSite(ServerConfiguration.read(file));

        assertEquals(isSame, hashes.equals(ClusterSettingHashes.ofSite(ServerConfiguration.defaults())));
    }
}
