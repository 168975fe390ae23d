package io.epona.server.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliResult;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.console.ConsoleRoutes;
import io.epona.server.http.HttpRoute;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A command or a GET route that only reads creates nothing, even if a name or a path is mistyped. */
@Extended
class ReadOnlyCommandsTest {
    private static final List<String> COMMANDS = List.of(
            "messages browse queue://typo",
            "messages delayed queue://typo",
            "messages find queue://typo",
            "messages find topic://typo",
            "messages trace ID:typo",
            "destinations list typo",
            "destinations stats queue://typo",
            "destinations stats topic://typo",
            "consumers list queue://typo",
            "subscriptions list topic://typo",
            "subscriptions browse typo",
            "routes list",
            "schedules list",
            "definitions export",
            "shards move queue://typo --to 0 --dry-run");

    private static final String QUERY = "?queue=typo&topic=typo&subscription=typo&destination=queue://typo&id=ID:typo";

    @TempDir
    private Path directory;

    private ShardFixture shards;

    @BeforeEach
    void createFixture() {
        shards = new ShardFixture(directory);
    }

    @AfterEach
    void stopBrokers() {
        shards.close();
    }

    private void start(int brokerCount) throws Exception {
        shards.start(null);
        if (brokerCount == 2) {
            shards.start(null);
            shards.run(0, "shards add " + shards.uri(1));
        }
    }

    private List<String> destinationsOf(int shard) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(shards.uri(shard) + "?shardRouting=0")) {
            return admin.destinations("").stream().map(DestinationInfo::name).toList();
        }
    }

    private void assertNoDestinations(int brokerCount, String after) throws JMSException {
        for (int shard = 0; shard < brokerCount; shard++) {
            assertEquals(List.of(), destinationsOf(shard), after);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldCreateNoDestinationByACommand(int brokerCount) throws Exception {
        start(brokerCount);

        for (String command : COMMANDS) {
            CliResult run = CliResult.run("", (command + " --url " + shards.uri(0)).split(" "));

            assertTrue(run.exitCode() != CliExitCode.USAGE, command + " " + run);
            assertNoDestinations(brokerCount, command);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldCreateNoDestinationByAGetRequest(int brokerCount) throws Exception {
        start(brokerCount);

        for (HttpRoute route : ConsoleRoutes.routes()) {
            if (route.method().equals("GET")) {
                shards.http(0).ask("GET", route.path() + QUERY, null);
                assertNoDestinations(brokerCount, route.path());
            }
        }
        assertEquals(
                404, shards.http(0).ask("GET", "/api/messages?queue=typo", null).statusCode());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldWarnOfBrowsingAMissingQueueButNotAnEmptyOne(int brokerCount) throws Exception {
        start(brokerCount);
        shards.run(0, "destinations create queue://empty");

        assertEquals(
                new CliResult(0, List.of(), List.of("warning: no such queue: name=typo")),
                shards.run(0, "messages browse queue://typo"));
        assertEquals(new CliResult(0, List.of(), List.of()), shards.run(0, "messages browse queue://empty"));
    }

    @Test
    void shouldFailToBrowseAMissingQueueWithoutAutoCreation() throws Exception {
        shards.startWith(ServerConfiguration.defaults().override(ConfigKey.AUTO_CREATE, false));

        CliResult run = CliResult.run("", "messages", "browse", "queue://typo", "--url", shards.uri(0));

        assertEquals(1, run.exitCode(), run::toString);
        assertTrue(run.err().toString().contains("auto-creation is disabled"), run::toString);
    }

    @Test
    void shouldFailToListAQueueThatNoShardHasWithoutAutoCreation() throws Exception {
        for (int shard = 0; shard < 2; shard++) {
            shards.startWith(ServerConfiguration.defaults().override(ConfigKey.AUTO_CREATE, false));
        }
        shards.run(0, "shards add " + shards.uri(1));

        try (EponaAdmin admin = EponaAdmin.connect(shards.uri(0))) {
            JMSException e =
                    assertThrows(JMSException.class, () -> admin.shards().browse("typo", ""));
            assertTrue(e.getMessage().contains("auto-creation is disabled"), e::toString);
        }
    }

    @Test
    void shouldNotCreateABrowsedQueueOnTheOtherShards() throws Exception {
        start(2);
        shards.sendGroups();

        CliResult browsed = shards.run(0, "messages browse queue://orders");

        assertEquals(ShardFixture.GROUPS, browsed.out().size());
        assertEquals(List.of(), destinationsOf(1));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "journal stats PATH",
                "journal verify PATH",
                "journal dump PATH",
                "journal export PATH",
                "journal export PATH --file PATH.jsonl",
                "site loss-report PATH --to PATH.report",
                "cluster inspect --data PATH",
                "backup --verify PATH",
                "doctor --config CONFIG --data PATH",
                "users list --file PATH",
                "users check --file PATH --rights PATH.rights bob send queue://orders",
                "quotas check --file PATH --quotas PATH.quotas bob"
            })
    void shouldCreateNoFileForAMistypedPath(String command, @TempDir Path other) throws Exception {
        Path config = Files.writeString(other.resolve("epona.properties"), "port=0\n");
        String[] arguments = Stream.of(command.split(" "))
                .map(word -> word.replace("PATH", directory.resolve("typo").toString()))
                .map(word -> word.equals("CONFIG") ? config.toString() : word)
                .toArray(String[]::new);

        CliResult run = CliResult.run("", arguments);

        assertTrue(run.err().stream().noneMatch(line -> line.contains("--help")), run::toString);
        try (Stream<Path> files = Files.list(directory)) {
            assertEquals(List.of(), files.toList(), run::toString);
        }
    }
}
