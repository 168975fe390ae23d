package io.epona.server.site;

import static io.epona.server.site.ConfiguredSite.assertOutcome;
import static io.epona.server.site.ConfiguredSite.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.storage.site.MarkId;
import io.epona.broker.users.DirectorySettings;
import io.epona.broker.users.LoginRefusedException;
import io.epona.broker.users.UserDirectory;
import io.epona.broker.users.UsersFile;
import io.epona.harness.Ports;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** TLS, logins and permissions on the site port. Each user has the role of its name. */
@Timeout(240)
@Extended
class SiteAccessTest {
    private static final String RULES = """
            deny partial browse queue://payroll
            allow site,partial,localhost administer,browse,receive broker queue://# topic://#
            allow ops administer broker
            allow app,monitor all queue://# topic://#
            """;

    private static HostCertificates certificates;

    @TempDir
    private Path directory;

    private ConfiguredSite east;
    private ConfiguredSite west;
    private Path password;

    @BeforeAll
    static void issue(@TempDir Path authority) throws Exception {
        certificates = new HostCertificates(authority);
    }

    @BeforeEach
    void configure() throws IOException {
        password = Files.writeString(directory.resolve("password"), HttpBrokerFixture.PASSWORD);
        for (String user : List.of("site", "partial", "localhost", "ops", "app", "monitor")) {
            HttpBrokerFixture.addUser(directory.resolve("users"), user, user);
        }
        Files.writeString(directory.resolve("rights"), RULES);
        east = secured("east");
        west = secured("west").set("site.partner", east.address()).set("site.standby", true);
        east.set("site.partner", west.address());
    }

    private ConfiguredSite secured(String name) {
        return new ConfiguredSite(directory, name)
                .set("users", directory.resolve("users"))
                .set("rights", directory.resolve("rights"))
                .set("tls.certificate", certificates.localhost())
                .set("site.tls.trust", certificates.trust())
                .set("site.user", "site")
                .set("site.passwordFile", password);
    }

    @AfterEach
    void stop() {
        west.close();
        east.close();
    }

    private static String tls() {
        return " --url epona+tls://localhost?tlsTrust=" + certificates.trust();
    }

    private String as(String user) {
        return " --user " + user + " --password-file " + password + tls();
    }

    private void startBoth() throws Exception {
        east.start();
        west.start();
        west.awaitFollowing();
    }

    @Test
    void shouldRequireThePermissionsOfEachCommand() throws Exception {
        startBoth();

        assertOutcome(1, "not allowed", west.command("status" + as("app")));
        assertOutcome(0, "role=standby", west.command("status" + as("monitor")));
        for (String command : List.of("switchover", "promote --force", "reseed", "cancel")) {
            assertOutcome(1, "requires administer on the broker", west.command(command + as("monitor")));
        }
        assertOutcome(1, "already the primary", east.command("promote --force" + as("ops")));
        assertOutcome(1, "only a fenced site", east.command("reseed" + as("ops")));
        await(() -> west.command("switchover" + as("ops")), run -> run.exitCode() == 0);
    }

    @Test
    void shouldExplainEachFailedLogin() throws Exception {
        west.start();

        assertOutcome(1, "requires TLS", west.command("status"));
        assertOutcome(1, "TLS handshake failed", west.command("status --url epona+tls://localhost"));
        assertOutcome(1, "TLS handshake failed", west.command("status" + as("ops") + "&tlsHostName=other.invalid"));
        assertOutcome(1, "connect with user and password", west.command("status" + tls()));
        assertOutcome(1, "user or password wrong", west.command("status" + as("unknown")));
        assertOutcome(1, "no such directory", west.command("status" + as("ops") + "&authentication=ldap"));
        Files.writeString(password, "wrong");
        assertOutcome(1, "user or password wrong", west.command("status" + as("ops")));
    }

    @Test
    void shouldAcceptTheOperatorsOfADirectory() throws Exception {
        UserDirectory ldap = (user, secret) -> {
            if (!"carol".equals(user) || !HttpBrokerFixture.PASSWORD.equals(secret)) {
                throw new LoginRefusedException("wrong");
            }
            return new UserDirectory.Account(user, Set.of("ops"));
        };
        east.start(east.builder().directoryLogins(new DirectorySettings(ldap, null, Map.of(), Duration.ZERO)));
        assertOutcome(0, "role=primary", east.command("promote --force" + as("carol") + "&authentication=ldap"));

        assertOutcome(4, "role=primary", east.command("status" + as("carol") + "&authentication=ldap"));
        assertOutcome(1, "user or password wrong", east.command("status" + as("dave") + "&authentication=ldap"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"monitor", "ops", "partial"})
    void shouldShipNothingWithoutThePermissionsOfABackup(String user) throws Exception {
        east.set("site.user", user).start();
        assertOutcome(0, "role=primary", east.command("promote --force" + as("ops")));
        west.set("site.user", user).start();

        west.awaitProblem("not allowed");
        assertEquals(MarkId.NONE, west.status().mark());
    }

    @Test
    void shouldReportARefusedStandbyAlthoughThePrimaryStillReachesIt() throws Exception {
        east.set("site.user", "localhost");
        startBoth();

        UsersFile.remove(directory.resolve("users"), "site");

        west.awaitProblem("user=site");
        east.awaitProblem("user=site");
        assertOutcome(1, "while the primary responds", west.command("promote --force" + as("ops")));
        HttpBrokerFixture.addUser(directory.resolve("users"), "site", "site");
        west.awaitFollowing();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotServeBesideAPromotedSiteThatItCannotLogInTo(boolean isUntrusted) throws Exception {
        startBoth();
        east.close();
        await(() -> west.command("promote --force" + as("ops")), run -> run.exitCode() == 0);
        if (isUntrusted) {
            east.set("site.tls.trust", null);
        } else {
            east.set("site.user", "unknown");
        }

        // The promoted site's requests do not arrive at another port.
        east.set("site.port", Ports.next()).start();

        east.awaitProblem("may have been promoted");
        assertEquals(Optional.empty(), east.node().serving());
    }

    @Test
    void shouldReportAPasswordThatWasChangedAtOneSite() throws Exception {
        Path copy = Files.copy(directory.resolve("users"), directory.resolve("copy"));
        west.set("users", copy);
        startBoth();

        HttpBrokerFixture.addUser(directory.resolve("users"), "app", "app");
        west.awaitProblem("settings=users");

        Files.copy(directory.resolve("users"), copy, StandardCopyOption.REPLACE_EXISTING);
        west.awaitFollowing();
    }

    @Test
    void shouldLogInWithClientCertificates() throws Exception {
        for (ConfiguredSite site : List.of(east, west)) {
            site.set("site.user", null)
                    .set("site.passwordFile", null)
                    .set("site.tls.certificate", certificates.localhost());
            site.set("tls.clientCertificates", "required").set("tls.trust", certificates.trust());
        }
        startBoth();

        assertOutcome(1, "cannot connect", west.command("status" + as("ops")));
        assertOutcome(
                0, "role=standby", west.command("status" + tls() + "&tlsCertificate=" + certificates.localhost()));
    }

    @Test
    void shouldRejectASwitchoverButNotAPromotionWhileTheStandbyHasAnInvalidFile() throws Exception {
        Path rights = Files.writeString(directory.resolve("west.rights"), RULES);
        west.set("rights", rights);
        startBoth();

        Files.writeString(rights, RULES + "alow app");
        assertOutcome(4, "problem=invalid_file", west.command("status" + as("ops")));
        assertOutcome(1, "may not start again", west.command("switchover" + as("ops")));
        assertOutcome(1, "is reseeded", west.command("reseed" + as("ops")));
        east.awaitProblem("west.rights");
        Files.writeString(rights, RULES);
        west.awaitFollowing();

        Files.writeString(rights, RULES + "alow app");
        east.close();
        west.awaitProblem("does not respond");
        assertOutcome(0, "role=primary", west.command("promote --force" + as("ops")));
    }
}
