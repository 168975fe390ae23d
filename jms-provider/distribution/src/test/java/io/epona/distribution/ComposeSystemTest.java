package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.EponaUri;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the Compose files and their script without an engine. {@link PodmanSystemTest} runs them. */
@Full
class ComposeSystemTest {
    private static final String CLUSTER = "compose-cluster.yaml";
    private static final String STANDBY = "compose-standby.yaml";

    @TempDir
    private static Path shared;

    private static Path home;

    @TempDir
    private Path directory;

    @BeforeAll
    static void unpack() throws Exception {
        home = PodmanImage.unpack(shared);
    }

    @ParameterizedTest
    @CsvSource({"compose.yaml, gateways.yaml, 1", CLUSTER + ", gateways-cluster.yaml, 3"})
    void shouldAddTheGatewaysOnLoopbackOnly(String base, String file, int count) throws Exception {
        YamlNode services =
                resolve(file, "-f", home.resolve("compose").resolve(base).toString());

        Set<String> published = new HashSet<>();
        for (String name : services.texts().keySet()) {
            YamlNode variables = services.at(name, "environment");
            List<YamlNode> ports = services.at(name, "ports").items();
            assertEquals(
                    List.of("7667", variables.text("EPONA_AMQP_PORT"), variables.text("EPONA_STOMP_PORT")),
                    ports.stream().map(port -> port.text("target")).toList());
            ports.forEach(port -> assertEquals("127.0.0.1", port.text("host_ip")));
            ports.forEach(port -> published.add(port.text("published")));
        }
        assertEquals(3 * count, published.size());
    }

    @ParameterizedTest
    @CsvSource({"compose.yaml, 1", CLUSTER + ", 3", STANDBY + ", 2"})
    void shouldBuildFromTheArchiveAndPublishOnLoopbackOnly(String file, int count) throws Exception {
        YamlNode services = resolve(file);

        assertEquals(count, services.texts().size());
        for (String name : services.texts().keySet()) {
            YamlNode build = services.at(name, "build");
            assertTrue(Files.exists(Path.of(build.text("context"), build.text("dockerfile"))), build::toString);
            assertEquals(
                    List.of("127.0.0.1"),
                    services.at(name, "ports").items().stream()
                            .map(port -> port.text("host_ip"))
                            .toList());
        }
    }

    @ParameterizedTest
    @CsvSource({"compose.yaml, 2, 1", "compose.yaml, 3, 1", "compose.yaml, 4, 1", CLUSTER + ", 2, 3", CLUSTER + ", 3, 3"
    })
    void shouldJoinTheShardsOfAProfileEachWithItsOwnVolume(String file, int shards, int nodes) throws Exception {
        YamlNode services = resolve(file, "--profile=shards-" + shards);

        YamlNode join = services.at("join-" + shards);
        List<String> addresses = new ArrayList<>(List.of(join.text("environment", "EPONA_URL")));
        join.at("command").items().forEach(address -> addresses.add(address.text()));
        String prefix = join.text("environment", "MANAGED_SHARDS").replace("*", "");
        assertEquals(
                addresses.subList(1, shards),
                addresses.stream().filter(each -> each.startsWith(prefix)).toList());
        Set<String> volumes = new HashSet<>();
        for (String address : addresses) {
            for (EponaUri.Host host : EponaUri.parse(address).hosts()) {
                YamlNode service = services.at(host.name());
                volumes.add(service.at("volumes").items().getFirst().text("source"));
                assertTrue(
                        host.port() == 7667
                                || service.at("command").items().stream()
                                        .anyMatch(word -> word.text().equals("--port=" + host.port())),
                        address);
            }
        }
        assertEquals(shards, addresses.size());
        assertEquals(shards * nodes, volumes.size());
        assertEquals(shards * nodes + 1, services.texts().size());
    }

    @Test
    void shouldJoinShardsOnlyOnce() throws Exception {
        try (EponaBroker first = broker("first");
                EponaBroker second = broker("second")) {
            assertEquals(0, join(first, second.uri()).exitCode());
            ShellCommand again = join(first, second.uri(), "not-an-address");

            assertNotEquals(0, again.exitCode());
            assertEquals(List.of("shard has joined already: address=" + second.uri()), again.out());
            try (EponaAdmin admin = EponaAdmin.connect(second.uri())) {
                assertEquals(
                        Map.of(0, first.uri(), 1, second.uri()), admin.shards().addresses());
            }
        }
    }

    @Test
    void shouldFailTheJoinWhileTheMapNamesAShardThatIsNoLongerDeployed() throws Exception {
        try (EponaBroker first = broker("first")) {
            String removed;
            try (EponaBroker second = broker("second")) {
                removed = second.uri();
                assertEquals(0, join(first, removed).exitCode());
                assertEquals(3, join(first).exitCode());
                assertEquals(0, joinManaging("epona://elsewhere*", first).exitCode(), "a shard added by hand");
            }

            ShellCommand unreachable = join(first);

            assertEquals(3, unreachable.exitCode());
            assertTrue(unreachable.err().toString().contains("before you lower it: address=" + removed));
        }
    }

    @Test
    void shouldPassTheJoinOnceAShardIsDrained() throws Exception {
        try (EponaBroker first = broker("first");
                EponaBroker second = broker("second")) {
            assertEquals(0, join(first, second.uri()).exitCode());
            ShellCommand.run(directory, home + "/bin/epona", "shards", "drain", "1", "--url", first.uri());

            assertEquals(0, join(first).exitCode());
        }
    }

    private EponaBroker broker(String name) throws BrokerStartException {
        return EponaBroker.builder()
                .dataDirectory(directory.resolve(name))
                .port(0)
                .journal(journal -> journal.segmentLength(1 << 20))
                .start();
    }

    private ShellCommand join(EponaBroker first, String... addresses) throws IOException {
        return joinManaging("epona://*", first, addresses);
    }

    private ShellCommand joinManaging(String pattern, EponaBroker first, String... addresses) throws IOException {
        List<String> words = new ArrayList<>(List.of("sh", home + "/lib/join-shards.sh"));
        words.addAll(List.of(addresses));
        String path = home + "/bin:" + System.getenv("PATH");
        return ShellCommand.start(
                directory,
                Map.of("PATH", path, "EPONA_URL", first.uri(), "MANAGED_SHARDS", pattern),
                words.toArray(new String[0]));
    }

    private YamlNode resolve(String file, String... options) throws IOException, InterruptedException {
        ShellCommand.assumeInstalled("docker-compose");
        String path = home.resolve("compose").resolve(file).toString();
        List<String> words = new ArrayList<>(List.of("docker-compose", "-f", path, "config"));
        words.addAll(1, List.of(options));
        return YamlNode.documents(ShellCommand.run(directory, words.toArray(new String[0])))
                .getFirst()
                .at("services");
    }
}
