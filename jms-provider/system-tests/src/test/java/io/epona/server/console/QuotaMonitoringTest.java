package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliRun;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import jakarta.jms.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line, the HTTP API and the metrics show the usage of quotas. */
class QuotaMonitoringTest {
    @TempDir
    private Path directory;

    private Path users;
    private Path quotas;

    @BeforeEach
    void writeFiles() throws IOException {
        users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        HttpBrokerFixture.addUser(users, "alice", "shop");
        quotas = Files.writeString(directory.resolve("quotas.txt"), "role:shop connections=1\n* consumers=9\n");
    }

    @Test
    void shouldShowAUserAtAQuota() throws Exception {
        ServerConfiguration settings = ServerConfiguration.defaults()
                .override(ConfigKey.HTTP_PORT, 0)
                .override(ConfigKey.USERS, users)
                .override(ConfigKey.QUOTAS, quotas);
        Path password = Files.writeString(directory.resolve("password"), HttpBrokerFixture.PASSWORD);
        try (HttpBrokerFixture rig = HttpBrokerFixture.of(settings).start();
                Connection alice = new EponaConnectionFactory(rig.broker().uri())
                        .createConnection("alice", HttpBrokerFixture.PASSWORD)) {
            alice.start();

            assertEquals(503, rig.ask("GET", "/api/me", "alice").statusCode());

            List<String> table = CliRun.run(
                            "",
                            "quotas",
                            "list",
                            "--url",
                            rig.broker().uri(),
                            "--user",
                            "ops",
                            "--password-file",
                            password.toString())
                    .out();
            assertEquals(3, table.size(), table::toString);
            assertTrue(table.get(1).matches("alice +connections +1 +1 +1 +1 +false"), table::toString);
            String rows = ConsoleRoutesTest.described(rig.ask("GET", "/api/quotas", "ops"))
                    .get("rows")
                    .toString();
            assertTrue(rows.contains("user=alice, quota=connections, used=1, limit=1"), rows);
            String metrics = rig.ask("GET", "/metrics?destinations=1", "ops").body();
            assertTrue(metrics.contains("epona_quota_used{quota=\"connections\",user=\"alice\"} 1"), metrics);
            assertFalse(metrics.contains("quota=\"consumers\""), metrics);
        }
    }

    private CliRun check(String user) {
        return CliRun.run("", "quotas", "check", user, "--file", users.toString(), "--quotas", quotas.toString());
    }

    @Test
    void shouldCheckAFileWithoutABroker() throws Exception {
        assertEquals(
                List.of("quota=connections limit=1 line=1", "quota=consumers limit=9 line=2"),
                check("alice").out());
        assertEquals(
                List.of("exempt as an administrator: user=ops"), check("ops").out());
        assertEquals(1, check("bob").exitCode());

        Files.writeString(quotas, "* consumers=9\n* sessions=1\n");

        assertEquals(1, check("alice").exitCode());
        assertTrue(check("alice").err().toString().contains("line=2"));
        Path config = Files.writeString(
                directory.resolve("epona.properties"),
                "quotas=" + quotas.toString().replace('\\', '/') + "\n");
        String findings = CliRun.run(
                        "",
                        "doctor",
                        "--config",
                        config.toString(),
                        "--data",
                        directory.resolve("data").toString())
                .toString();
        assertTrue(findings.contains("invalid quota file") && findings.contains("line=2"), findings);
    }
}
