package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.epona.broker.EponaBroker;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.logging.AsyncLogger;
import io.epona.server.cli.CliResult;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import jakarta.jms.Connection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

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

            List<String> table = CliResult.run(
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

    /** The file's time and size stay the same, so that the broker does not reload it by itself first. */
    @Test
    void shouldAuditWhoHasReloadedTheQuotas() throws Exception {
        List<String> lines = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger audit = (Logger) LoggerFactory.getLogger(SecurityAuditLog.LOGGER_NAME);
        Level level = audit.getLevel();
        audit.setLevel(Level.INFO);
        audit.addAppender(appender);
        try (EponaBroker broker = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .users(users)
                        .quotas(quotas)
                        .start();
                EponaAdmin admin = EponaAdmin.connect(broker.uri(), "ops", HttpBrokerFixture.PASSWORD)) {
            FileTime modified = Files.getLastModifiedTime(quotas);
            Files.writeString(quotas, Files.readString(quotas).replace('9', '8'));
            Files.setLastModifiedTime(quotas, modified);

            admin.reload();
            AsyncLogger.flush();
        } finally {
            audit.detachAppender(appender);
            audit.setLevel(level);
        }

        for (String event : List.of("quotas changed", "access changed", "reloaded")) {
            assertTrue(
                    lines.stream().anyMatch(line -> line.startsWith(event + ": user=ops from=127.0.0.1:")),
                    lines::toString);
        }
    }

    private CliResult check(String user, String... options) {
        Stream<String> command =
                Stream.of("quotas", "check", user, "--file", users.toString(), "--quotas", quotas.toString());
        return CliResult.run("", Stream.concat(command, Stream.of(options)).toArray(String[]::new));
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
        String findings = doctor();
        assertTrue(findings.contains("invalid quota file") && findings.contains("line=2"), findings);
    }

    @Test
    void shouldWarnOfAHiddenRuleAndApplyTheFirst() throws Exception {
        Files.writeString(quotas, "role:shop connections=1\nuser:alice connections=500\n");

        CliResult run = check("alice");

        assertEquals(0, run.exitCode());
        assertEquals(List.of("quota=connections limit=1 line=1"), run.out());
        for (String report : List.of(run.err().toString(), doctor())) {
            assertTrue(report.contains("line=2 hiddenByLine=1"), report);
        }
    }

    @Test
    void shouldNotCountAHiddenRuleOfAnyFileAsAFindingOfDoctor() throws Exception {
        Files.writeString(quotas, "role:shop connections=1\nuser:alice connections=500\n");
        Path rights = Files.writeString(
                directory.resolve("rights.txt"), "deny shop send queue://#\nallow shop send queue://a\n");
        String settings = "users=" + users + "\nquotas=" + quotas + "\nrights=" + rights;
        Path config = Files.writeString(directory.resolve("epona.properties"), settings.replace('\\', '/'));

        CliResult run = CliResult.run(
                "",
                "doctor",
                "--config",
                config.toString(),
                "--data",
                directory.resolve("data").toString());

        assertFalse(run.out().toString().contains("is hidden"), run::toString);
        assertEquals(
                2,
                run.err().stream()
                        .filter(line -> line.matches("warning: .* is hidden .*"))
                        .count(),
                run::toString);
    }

    @Test
    void shouldSayThatItHasReadNoPermissions() throws Exception {
        Path rights = Files.writeString(directory.resolve("rights.txt"), "allow shop administer broker\n");

        CliResult without = check("alice");
        CliResult with = check("alice", "--rights", rights.toString());

        assertTrue(without.err().toString().contains("no permissions file was read"), without::toString);
        assertEquals(List.of("exempt as an administrator: user=alice"), with.out());
        assertFalse(with.toString().contains("no permissions file"), with::toString);
        assertFalse(check("ops").toString().contains("no permissions file"));
    }

    @Test
    void shouldReportAnEmptyFileUnlessItHasAComment() throws Exception {
        Files.writeString(quotas, "\n");
        String findings = doctor();
        assertTrue(findings.contains("file is empty"), findings);

        Files.writeString(quotas, "# none yet\n");
        assertFalse(doctor().contains("file is empty"));
    }

    private String doctor() throws IOException {
        Path config = Files.writeString(
                directory.resolve("epona.properties"),
                ("users=" + users + "\nquotas=" + quotas + "\n").replace('\\', '/'));
        return CliResult.run(
                        "",
                        "doctor",
                        "--config",
                        config.toString(),
                        "--data",
                        directory.resolve("data").toString())
                .toString();
    }
}
