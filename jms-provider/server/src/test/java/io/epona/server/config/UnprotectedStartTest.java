package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings with which a broker would give its messages to strangers. */
class UnprotectedStartTest {
    private static final String NODE = "cluster.node=0 cluster.members=127.0.0.1:7670,127.0.0.1:7680,127.0.0.1:7690 ";
    private static final String MUTUAL_TLS = "tls.certificate=a.pem tls.trust=ca.pem tls.clientCertificates=required";
    private static final Map<String, String> IMAGE = Map.of("EPONA_IN_IMAGE", "true");

    @TempDir
    private Path directory;

    private ServerConfiguration read(String settings, Map<String, String> variables) throws Exception {
        return ServerConfiguration.read(
                Files.write(directory.resolve("settings"), List.of(settings.split(" "))), variables);
    }

    private static void assertRefused(String remedy, Executable start) {
        String message = assertThrows(IllegalArgumentException.class, start).getMessage();
        assertTrue(message.contains(remedy), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"users=u", "users=u anonymous=true", "users=u tls.certificate=a.pem", MUTUAL_TLS})
    void shouldRefuseANodeThatChecksItsClientsButNotItsPeers(String settings) throws Exception {
        ServerConfiguration node = read(NODE + settings, Map.of());

        assertRefused("cluster.tls.required=false", () -> ClusterNodeConfigurer.settings(node));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "users=u cluster.tls.required=false",
                "users=u cluster.tls.certificate=a.pem cluster.tls.trust=ca.pem"
            })
    void shouldAcceptANodeThatChecksNobodyOrHasTlsOrTrustsTheNetwork(String settings) throws Exception {
        ServerConfiguration node = read(NODE + settings, Map.of());

        assertDoesNotThrow(() -> ClusterNodeConfigurer.settings(node));
    }

    @Test
    void shouldLetNodesBeginToTrustTheNetworkOneByOne() throws Exception {
        assertEquals(
                new ClusterSettingHashes(read(NODE, Map.of())).get(),
                new ClusterSettingHashes(read(NODE + "cluster.tls.required=false", Map.of())).get());
    }

    @ParameterizedTest
    @ValueSource(strings = {"host=0.0.0.0", "host=:: tls.certificate=a.pem", "host=0.0.0.0 tls.port=0 " + MUTUAL_TLS})
    void shouldRefuseToServeEverybodyOnlyInTheImage(String settings) throws Exception {
        ServerConfiguration inside = read(settings, IMAGE);
        ServerConfiguration outside = read(settings, Map.of());

        assertRefused("EPONA_ANONYMOUS=true", () -> BrokerConfigurer.builder(inside));
        assertDoesNotThrow(() -> BrokerConfigurer.builder(outside));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "host=127.0.0.1",
                "host=0.0.0.0 users=u",
                "host=0.0.0.0 anonymous=true",
                "host=0.0.0.0 " + MUTUAL_TLS
            })
    void shouldStartInTheImageWithDeliberateAccess(String settings) throws Exception {
        ServerConfiguration inside = read(settings, IMAGE);

        assertDoesNotThrow(() -> BrokerConfigurer.builder(inside));
        assertEquals(List.of(), inside.warnings());
    }

    @Test
    void shouldOpenADataDirectoryBesideAFileOnlyIfAFileIsNamed() throws Exception {
        Path file = Files.writeString(directory.resolve("epona.properties"), "users=u");
        Path data = directory.resolve("data");
        ServerConfiguration unnamed = ServerConfiguration.defaults().override(ConfigKey.DATA, data);

        String refusal = assertThrows(ConfigException.class, () -> IgnoredConfigFiles.check(unnamed))
                .getMessage();

        assertTrue(refusal.endsWith("file=" + file), refusal);
        IgnoredConfigFiles.check(read("", Map.of()).override(ConfigKey.DATA, data));
        IgnoredConfigFiles.check(unnamed.override(ConfigKey.MEMORY, true));
    }
}
