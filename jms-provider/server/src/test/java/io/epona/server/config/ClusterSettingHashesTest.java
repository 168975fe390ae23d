package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.users.User;
import io.epona.broker.users.UsersFile;
import io.epona.protocol.scram.ScramVerifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHashDestinationsAsTheReleaseDoesForTheSameFile(boolean hasKey, @TempDir Path directory)
            throws Exception {
        Path file = Files.writeString(
                directory.resolve("epona.conf"),
                "destinations.#.expiryQueue=expired\ndestinations.a.maxDeliveries=5\n"
                        + (hasKey ? "destinations.inherit=true" : ""));
        Map<String, String> texts =
                new TreeMap<>(Map.of("destinations.#.expiryQueue", "expired", "destinations.a.maxDeliveries", "5"));
        Map<String, Integer> ofNode = new HashMap<>(new ClusterSettingHashes(ServerConfiguration.defaults()).get());
        Map<String, Integer> ofSite = new HashMap<>(ClusterSettingHashes.ofSite(ServerConfiguration.defaults()));
        if (hasKey) {
            texts.put("destinations.a.expiryQueue", "expired");
            ofNode.put("destinations.inherit", "true".hashCode());
            ofSite.put("destinations.inherit", "true".hashCode());
        }
        texts.forEach((key, text) -> ofNode.put(key, text.hashCode()));
        ofSite.put("destinations", texts.toString().hashCode());

        ServerConfiguration configuration = ServerConfiguration.read(file);

        assertEquals(ofNode, new ClusterSettingHashes(configuration).get());
        assertEquals(ofSite, ClusterSettingHashes.ofSite(configuration));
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
