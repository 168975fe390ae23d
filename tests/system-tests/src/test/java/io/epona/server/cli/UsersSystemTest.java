package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CliExitCode;
import io.epona.testing.Full;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Creates users from the command line and connects as them. */
@Full
class UsersSystemTest {
    @TempDir
    private Path directory;

    private String file;
    private String right;
    private String wrong;

    @BeforeEach
    void writePasswords() throws IOException {
        file = directory.resolve("users.txt").toString();
        right = Files.writeString(directory.resolve("right"), "correct horse\n").toString();
        wrong = Files.writeString(directory.resolve("wrong"), "wrong\n").toString();
    }

    /** In this process, which is quicker. */
    private int users(String... arguments) {
        List<String> all = new ArrayList<>(List.of("users"));
        all.addAll(List.of(arguments));
        all.addAll(List.of("--file", file));
        return CliResult.exitCodeOf(all.toArray(new String[0]));
    }

    private String text() throws IOException {
        return Files.readString(Path.of(file));
    }

    @Test
    void shouldKeepUsersInAFileWithoutTheirPasswords() throws Exception {
        assertEquals(
                0,
                CliResult.run("from stdin\n", "users", "add", "alice", "--file", file)
                        .exitCode());
        assertEquals(0, users("add", "ops", "--roles", "admin,audit", "--password-file", right));

        assertFalse(text().contains("stdin") || text().contains("horse"), file);
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(Path.of(file))));
        assertEquals(
                List.of("user=alice roles= iterations=20000", "user=ops roles=admin,audit iterations=20000"),
                CliResult.run("", "users", "list", "--file", file).out());

        assertEquals(0, users("remove", "alice"));
        assertFalse(text().contains("alice"), file);
        assertTrue(text().contains("ops"), file);
    }

    @Test
    void shouldWarnOnlyWhenItAddsToAnEmptyFile() throws Exception {
        String[] add = {"users", "add", "bob", "--file", file};
        CliResult silent = new CliResult(0, List.of(), List.of());
        assertEquals(silent, CliResult.run("secret\n", add));
        assertEquals(silent, CliResult.run("secret\n", add));
        Files.writeString(Path.of(file), "");

        CliResult warned = CliResult.run("secret\n", add);

        assertEquals(0, warned.exitCode());
        assertEquals(List.of(), warned.out());
        assertTrue(warned.err().toString().contains("the users file was empty"), warned::toString);
        assertTrue(text().startsWith("bob "), file);
    }

    @Test
    void shouldWarnIfTheConfigurationNamesNoUsersFile() throws Exception {
        Path config = Files.writeString(directory.resolve("epona.properties"), "users=" + file.replace('\\', '/'));
        String[] add = {"users", "add", "bob", "--password-file", right, "--config", config.toString()};
        assertEquals(List.of(), CliResult.run("", add).err());
        Files.writeString(config, "");

        try (CliProcess process =
                CliProcess.startJvm(List.of("-Duser.dir=" + directory), EponaCli.class.getName(), add)) {
            assertEquals(0, process.exitCode());
            assertTrue(
                    process.err().toString().contains("only if its setting users names it"), process.err()::toString);
        }
    }

    @Test
    void shouldKeepRolesWhenThePasswordChanges() throws Exception {
        users("add", "ops", "--roles", "admin", "--password-file", right);
        String before = text();

        assertEquals(0, users("add", "ops", "--password-file", wrong));
        assertFalse(text().equals(before));
        assertTrue(text().endsWith(" admin\n"), file);

        assertEquals(0, users("add", "ops", "--roles", "-", "--password-file", wrong));
        assertTrue(text().endsWith(" -\n"), file);
    }

    @Test
    void shouldWarnAboutAPatternInActiveMqSyntax() throws Exception {
        users("add", "alice", "--password-file", right);
        Path rights = Files.writeString(directory.resolve("rights.txt"), "allow * all queue://payroll.>\n");

        CliResult check = CliResult.run(
                "", "users", "check", "alice", "send", "queue://a", "--file", file, "--rights", rights.toString());

        assertEquals(
                List.of(
                        "epona: warning: > is not a wildcard and matches only itself, use #: pattern=payroll.> line=1 file="
                                + rights),
                check.err());
    }

    @Test
    void shouldRejectAnInvalidUser() throws Exception {
        assertEquals(CliExitCode.FAILED, users("list"), "no such file");
        assertEquals(CliExitCode.USAGE, users("add", "#x", "--password-file", right));
        assertEquals(CliExitCode.FAILED, users("add", "x", "--iterations", "4095", "--password-file", right));
        Path empty = Files.createFile(directory.resolve("empty"));
        assertEquals(CliExitCode.FAILED, users("add", "x", "--password-file", empty.toString()));
        assertEquals(0, users("add", "x", "--iterations", "4096", "--password-file", right));
        assertEquals(CliExitCode.FAILED, users("remove", "y"), "no such user");
        assertTrue(text().contains("x SCRAM-SHA-256$4096:"), file);
    }

    @Test
    void shouldReportWhetherAUserHasAPermission() throws Exception {
        users("add", "alice", "--roles", "shop", "--password-file", right);
        Path rights = Files.writeString(
                directory.resolve("rights.txt"), "# rules\ndeny * send queue://a.b\nallow shop send queue://a.#\n");
        Path config =
                Files.writeString(directory.resolve("epona.properties"), "users=" + file + "\nrights=" + rights + "\n");

        CliResult yes = CliResult.run(
                "", "users", "check", "alice", "send", "queue://a", "--file", file, "--rights", rights.toString());
        CliResult no = CliResult.run(
                "", "users", "check", "alice", "send", "queue://a.b", "--config", config.toString(), "--json");

        assertEquals(
                List.of("yes user=alice right=send destination=queue://a file=" + rights
                        + " line=3 rule=\"allow shop send queue://a.#\""),
                yes.out());
        assertEquals(0, yes.exitCode());
        assertEquals(
                List.of(
                        "{\"allowed\":false,\"user\":\"alice\",\"right\":\"send\",\"destination\":\"queue://a.b\",\"file\":\""
                                + rights + "\",\"line\":2,\"rule\":\"deny * send queue://a.b\"}"),
                no.out());
        assertEquals(1, no.exitCode());
        assertEquals(1, users("check", "alice", "receive", "queue://a", "--rights", rights.toString()), "no rule");
        assertEquals(0, users("check", "alice", "receive", "queue://a"), "no rights");
        assertEquals(CliExitCode.FAILED, users("check", "bob", "send", "queue://a"), "no such user");
        assertEquals(CliExitCode.FAILED, users("check", "alice", "send", "queue://a", "--rights", "missing.txt"));
        assertEquals(CliExitCode.USAGE, users("check", "alice", "sent", "queue://a"));
        assertEquals(CliExitCode.USAGE, users("check", "alice", "send", "a"));
    }

    @Test
    void shouldAuditUserActions() throws Exception {
        users("add", "ops", "--roles", "admin", "--password-file", right);
        users("add", "alice", "--password-file", right);
        Path audit = directory.resolve("audit.log");
        Path config = Files.writeString(
                directory.resolve("epona.properties"),
                "users=" + file + "\naudit=" + audit + "\nmemory=true\nport=0\n");
        try (CliProcess broker = CliProcess.start("run", "--config", config.toString())) {
            String url = broker.awaitReady();
            as("alice", url, "send", "queue://q with \"spaces\"", "--count", "2");
            as("alice", url, "messages", "purge", "queue://q");
            CliResult.run("", "receive", "queue://q", "--url", url, "--user", "alice", "--password-file", wrong);
            as("ops", url, "destinations", "create", "queue://r");
            as("ops", url, "messages", "move", "queue://q with \"spaces\"", "queue://r", "--limit", "1");
            as("ops", url, "messages", "purge", "queue://q with \"spaces\"");
            as("ops", url, "destinations", "delete", "queue://r", "--force");
            as("ops", url, "destinations", "create", "queue://escaped\u202eonce");
            Files.move(audit, directory.resolve("audit.1"));
            broker.hangUp();
            broker.awaitLog("users and permissions reloaded", 1);
            as("ops", url, "reload");
            assertEquals(0, broker.terminate());
            assertFalse(broker.err().toString().contains("logged in"), "in the file alone");
        }
        String log = Files.readString(directory.resolve("audit.1"));
        String queue = "\\\"queue://q with \\\\\\\"spaces\\\\\\\"\\\"";
        List<String> events = List.of(
                "logged in: user=alice from=127.0.0.1:",
                "created: user=alice from=127.0.0.1:",
                " destination=" + queue + "\"",
                "refused: user=alice from=127.0.0.1:",
                " right=administer destination=queue://q reason=",
                "login refused: user=alice from=127.0.0.1:",
                "created: user=ops from=127.0.0.1:",
                "moved: user=ops from=127.0.0.1:",
                " destination=" + queue + " target=queue://r messages=1",
                "purged: user=ops from=127.0.0.1:",
                " destination=" + queue + " messages=1",
                "deleted: user=ops from=127.0.0.1:",
                " destination=queue://r messages=",
                "queue://escaped\\u202eonce");
        int at = 0;
        for (String event : events) {
            at = log.indexOf(event, at);
            assertTrue(at >= 0, () -> "missing=" + event + " log=" + log);
        }
        assertFalse(log.contains("horse") || log.contains("SCRAM"), log);
        assertTrue(Files.readString(audit).contains(" logger=audit "), "a new file");
        assertTrue(Files.readString(audit).contains("reloaded: user=ops"), "a new file");
    }

    @Test
    void shouldReloadOnCommandAndOnSighup() throws Exception {
        users("add", "ops", "--roles", "admin", "--password-file", right);
        users("add", "alice", "--password-file", right);
        Path rights =
                Files.writeString(directory.resolve("rights.txt"), "allow * all queue://#\ndeny shpo all topic://#\n");
        try (CliProcess broker =
                CliProcess.start("run", "--memory", "--port", "0", "--users", file, "--rights", rights.toString())) {
            String url = broker.awaitReady();
            broker.awaitLog("role=shpo line=2", 1);
            assertEquals(
                    0, as("alice", url, "send", "queue://q", "--count", "1").exitCode());

            Files.writeString(rights, "allow * receive queue://#\nallow *\n");
            CliResult refused = as("ops", url, "reload");
            assertEquals(CliExitCode.FAILED, refused.exitCode());
            assertTrue(refused.err().toString().contains(rights + " line=2"), refused.err()::toString);
            assertEquals(
                    0, as("alice", url, "send", "queue://q", "--count", "1").exitCode());

            Files.writeString(rights, "allow * receive queue://#\n");
            assertEquals(0, as("ops", url, "reload").exitCode());
            assertEquals(
                    CliExitCode.FAILED,
                    as("alice", url, "send", "queue://q", "--count", "1").exitCode());

            Files.writeString(rights, "allow * all queue://#\n");
            broker.hangUp();
            broker.awaitLog("users and permissions reloaded", 2);
            assertEquals(
                    0, as("alice", url, "send", "queue://q", "--count", "1").exitCode());
            assertEquals(0, broker.terminate());
        }
    }

    private CliResult as(String user, String url, String... arguments) throws Exception {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--url", url, "--user", user, "--password-file", right));
        return CliResult.run("", all.toArray(new String[0]));
    }

    @Test
    void shouldAuthenticateUsersByPassword() throws Exception {
        users("add", "alice", "--password-file", right);
        try (CliProcess broker = CliProcess.start("run", "--memory", "--port", "0", "--users", file)) {
            String url = broker.awaitReady();

            CliResult sent = CliResult.run(
                    "one\n", "send", "queue://q", "--url", url, "--user", "alice", "--password-file", right);
            assertEquals(0, sent.exitCode(), sent.err()::toString);
            CliResult refused = CliResult.run(
                    "two\n", "send", "queue://q", "--url", url, "--user", "alice", "--password-file", wrong);
            assertEquals(CliExitCode.FAILED, refused.exitCode());
            assertTrue(refused.err().toString().contains("EPONA-6001"), refused.err()::toString);
            CliResult received = CliResult.run(
                    "",
                    "receive",
                    "queue://q",
                    "--url",
                    url,
                    "--user",
                    "alice",
                    "--password-file",
                    right,
                    "--count",
                    "1");
            assertEquals(List.of("one"), received.out());
            broker.terminate();
            String log = broker.err().toString();
            assertTrue(log.contains("user=alice") && log.contains("127.0.0.1"), log);
            assertFalse(log.contains("wrong\n") || log.contains("horse"), log);
        }
    }
}
