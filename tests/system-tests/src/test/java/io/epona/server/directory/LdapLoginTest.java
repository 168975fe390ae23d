package io.epona.server.directory;

import static io.epona.server.directory.DirectoryBroker.assertContains;
import static io.epona.server.directory.DirectoryBroker.assertSendsAndReceives;
import static io.epona.server.directory.DirectoryBroker.basic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.broker.users.LoginRefusedException;
import io.epona.broker.users.UserDirectory.Account;
import io.epona.directory.LdapDirectory;
import io.epona.harness.Ports;
import io.epona.server.certificate.HostCertificates;
import io.epona.server.cli.CliResult;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSSecurityRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Logins against OpenLDAP. */
@Extended
class LdapLoginTest {
    private static final String LDAP = "&authentication=ldap";

    private static HostCertificates certificates;
    private static Path servicePassword;
    private static Slapd slapd;

    @TempDir
    private Path files;

    @BeforeAll
    static void startServer(@TempDir Path shared) throws Exception {
        assumeTrue(Slapd.isInstalled(), "no /usr/sbin/slapd");
        certificates = new HostCertificates(shared);
        servicePassword = Files.writeString(shared.resolve("password"), "service-secret\n");
        slapd = new Slapd(shared.resolve("slapd"), certificates.localhost(), "");
    }

    @AfterAll
    static void stopServer() {
        if (slapd != null) {
            slapd.close();
        }
    }

    private static ServerConfiguration settings(Slapd server) throws Exception {
        return ServerConfiguration.defaults()
                .override(ConfigKey.LDAP_URL, server.ldapsUrl())
                .override(ConfigKey.LDAP_TRUST, certificates.trust())
                .override(ConfigKey.LDAP_BIND_DN, Slapd.SERVICE)
                .override(ConfigKey.LDAP_BIND_PASSWORD_FILE, servicePassword)
                .override(ConfigKey.LDAP_USER_BASE, Slapd.PEOPLE)
                .override(ConfigKey.LDAP_GROUP_BASE, Slapd.GROUPS)
                .override(ConfigKey.DIRECTORY_ROLES, "admin=Broker Operators; monitor = Broker Operators")
                .override(ConfigKey.DIRECTORY_CACHE_MS, 0)
                .override(ConfigKey.DIRECTORY_TIMEOUT_MS, DirectoryBroker.TIMEOUT_MS);
    }

    private DirectoryBroker broker(Slapd server) throws Exception {
        return new DirectoryBroker(files, certificates, settings(server), UnaryOperator.identity());
    }

    private static LdapDirectory.Builder directory(String urls) {
        return LdapDirectory.builder(urls, Slapd.PEOPLE)
                .trust(certificates.trust())
                .bindAs(Slapd.SERVICE, servicePassword)
                .groupBase(Slapd.GROUPS)
                .timeout(Duration.ofMillis(DirectoryBroker.TIMEOUT_MS));
    }

    private static String unavailability(LdapDirectory.Builder builder) {
        return assertThrows(IOException.class, () -> builder.build().authenticate("alice", "alice-secret"))
                .getMessage();
    }

    @Test
    void shouldNameTheSenderAsTheDirectorySpellsIt() throws Exception {
        try (DirectoryBroker broker = new DirectoryBroker(
                        files, certificates, settings(slapd), builder -> builder.verifySender(true));
                JMSContext alice = broker.connect(LDAP, "ALICE", "alice-secret")) {
            assertEquals("alice", DirectoryBroker.senderOf(alice));
        }
    }

    @Test
    void shouldAuthorizeByGroups() throws Exception {
        try (DirectoryBroker broker = broker(slapd);
                JMSContext alice = broker.connect(LDAP, "ALICE", "alice-secret");
                JMSContext bob = broker.connect(LDAP, "bob", "bob-secret")) {
            assertSendsAndReceives(alice);
            assertThrows(
                    JMSSecurityRuntimeException.class,
                    () -> alice.createProducer().send(alice.createQueue("payroll"), "no admin by a group's name"));
            bob.createProducer().send(bob.createQueue("payroll"), "text");

            assertContains("logged in: user=alice", broker.log());
            assertContains("directory=ldap roles=admin,monitor", broker.log());
        }
    }

    @Test
    void shouldTellTheAuditLogButNotTheClientWhyALoginIsRefused() throws Exception {
        try (DirectoryBroker broker = broker(slapd)) {
            String wrong = broker.assertFails("EPONA-6001", LDAP, "alice", "wrong-secret");

            assertEquals(wrong, broker.assertFails("EPONA-6001", LDAP, "alice", ""));
            assertEquals(
                    wrong,
                    broker.assertFails("EPONA-6001", LDAP, "zoe", "a-secret").replace("zoe", "alice"));
            assertContains("LDAP bind failed: invalid credentials", broker.log());
            assertContains("no such LDAP user", broker.log());
            assertFalse(broker.log().contains("-secret"), broker.log());
        }
    }

    @Test
    void shouldServeTheCommandLineAndTheConsole() throws Exception {
        try (DirectoryBroker broker = broker(slapd)) {
            String password =
                    Files.writeString(files.resolve("password"), "alice-secret").toString();

            CliResult sent = CliResult.run(
                    "text",
                    "send",
                    "queue://orders",
                    "--url",
                    broker.uri(LDAP),
                    "--user",
                    "alice",
                    "--password-file",
                    password);

            assertEquals(0, sent.exitCode(), sent::toString);
            assertContains(
                    "\"user\":\"alice\",\"roles\":[\"shop\"]",
                    broker.me(basic("Alice", "alice-secret")).body());
            assertContains(
                    "\"user\":\"ops\"",
                    broker.me(basic("ops", HttpBrokerFixture.PASSWORD)).body());
            assertEquals(401, broker.me(basic("alice", "")).statusCode());
            assertEquals(401, broker.me("Bearer token").statusCode());
            assertContains(
                    "no such directory", broker.assertFails("EPONA-6001", "&authentication=oidc", "token", "token"));
        }
    }

    @Test
    void shouldKeepConnectionsWhileTheServerIsDown() throws Exception {
        Slapd own = new Slapd(files.resolve("slapd"), certificates.localhost(), "");
        try (DirectoryBroker broker = broker(own);
                JMSContext alice = broker.connect(LDAP, "alice", "alice-secret")) {
            assertSendsAndReceives(alice);
            own.close();

            assertSendsAndReceives(alice);
            broker.assertFails("EPONA-1021", LDAP, "bob", "bob-secret");
            assertEquals(503, broker.me(basic("bob", "bob-secret")).statusCode());
            assertContains(own.ldapsUrl(), broker.log());

            own.start(true);
            broker.connect(LDAP, "bob", "bob-secret").close();
        } finally {
            own.close();
        }
    }

    @Test
    void shouldFindGroupsOverLdapsAndStartTls() throws Exception {
        for (String url : List.of(slapd.ldapsUrl(), slapd.startTlsUrl())) {
            Map<String, String> byDn = Map.of("cn=shop," + Slapd.GROUPS, "shop", "cn=admin," + Slapd.GROUPS, "admin");
            assertEquals(
                    new Account("alice", Set.of("shop", "admin"), byDn),
                    directory(url).build().authenticate("alice", "alice-secret"));
        }
    }

    @Test
    void shouldRefuseAnyNameButThatOfOneAcceptedUser() throws Exception {
        LdapDirectory directory =
                directory(slapd.ldapsUrl()).userFilter("(description=active)").build();

        for (String name : List.of("*", "ali*", "alice)(uid=*", "\\61lice", "\uff41lice", "alice,ou=people")) {
            assertThrows(LoginRefusedException.class, () -> directory.authenticate(name, "alice-secret"), name);
        }
        assertThrows(LoginRefusedException.class, () -> directory.authenticate("carol", "carol-secret"));
        assertThrows(LoginRefusedException.class, () -> directory.authenticate("twin", "twin-secret"));
        assertEquals("bob", directory.authenticate("bob", "bob-secret").name());
    }

    @Test
    void shouldKeepTheBackslashesOfAConfigurationFile() throws Exception {
        String entries =
                Slapd.person("Dave", "dave", "left (2025)") + Slapd.person("Erin", "erin", "CORP\\admins") + """

                dn: cn=Sales\\, EMEA,ou=groups,dc=test
                objectClass: groupOfNames
                member: cn=Bob,ou=people,dc=test
                """;
        try (Slapd own = new Slapd(files.resolve("slapd"), certificates.localhost(), entries)) {
            Path file = Files.writeString(files.resolve("epona.properties"), """
                    ldap.userFilter=(&(!(description=left \\282025\\29))\\\r
                                      (!(description=CORP\\5cadmins)))\r
                    ldap.groupFilter=(|(member={dn})(cn=\\2a))\r
                    directory.roles=shop=CN=Sales\\, EMEA, OU=Groups, DC=test; monitor="Broker Operators"\r
                    """);
            ServerConfiguration read = ServerConfiguration.read(file, Map.of());
            ServerConfiguration settings = settings(own);
            for (ConfigKey key :
                    List.of(ConfigKey.LDAP_USER_FILTER, ConfigKey.LDAP_GROUP_FILTER, ConfigKey.DIRECTORY_ROLES)) {
                settings.override(key, read.text(key));
            }
            try (DirectoryBroker broker =
                    new DirectoryBroker(files, certificates, settings, UnaryOperator.identity())) {
                assertContains(
                        "\"roles\":[\"monitor\",\"shop\"]",
                        broker.me(basic("bob", "bob-secret")).body());
                assertEquals(401, broker.me(basic("dave", "dave-secret")).statusCode());
                assertEquals(401, broker.me(basic("erin", "erin-secret")).statusCode());
            }
        }
    }

    private static String groupsOfBob(int count) {
        return IntStream.range(0, count).mapToObj("""

                dn: cn=team%d,ou=groups,dc=test
                objectClass: groupOfNames
                member: cn=Bob,ou=people,dc=test
                """::formatted).collect(Collectors.joining());
    }

    @Test
    void shouldPageMoreGroupsThanASearchReturns() throws Exception {
        // The limits of Active Directory.
        String limits = "sizelimit size=1000 size.pr=1000 size.prtotal=unlimited";
        try (Slapd own = new Slapd(files.resolve("slapd"), certificates.localhost(), groupsOfBob(1_600), limits);
                DirectoryBroker broker = broker(own);
                JMSContext bob = broker.connect(LDAP, "bob", "bob-secret")) {
            bob.createProducer().send(bob.createQueue("payroll"), "text");

            String me = broker.me(basic("bob", "bob-secret")).body();
            assertEquals(1_600, me.split("\"team\\d+\"").length - 1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"size=150", "size=150 size.prtotal=disabled"})
    void shouldGrantAllRolesOrNoLoginAtTheLimitOfTheServer(String limit) throws Exception {
        try (Slapd own =
                new Slapd(files.resolve("slapd"), certificates.localhost(), groupsOfBob(150), "sizelimit " + limit)) {
            LdapDirectory all = directory(own.ldapsUrl()).build();
            LdapDirectory teams = directory(own.ldapsUrl())
                    .groupFilter("(&(member={dn})(cn=team*))")
                    .build();

            assertEquals(150, teams.authenticate("bob", "bob-secret").groups().size());
            assertContains(
                    "raise its limit for paged searches",
                    assertThrows(IOException.class, () -> all.authenticate("bob", "bob-secret"))
                            .getMessage());
        }
    }

    @Test
    void shouldRefuseAPasswordThatMustBeChanged() throws Exception {
        String entries = Slapd.person("Dave", "dave", "active") + "pwdReset: TRUE\n"
                + Slapd.person("Erin", "erin", "active") + "pwdChangedTime: 20000101000000Z\n"
                + """

                dn: cn=policy,dc=test
                objectClass: device
                objectClass: pwdPolicy
                pwdAttribute: userPassword
                pwdMustChange: TRUE
                pwdMaxAge: 86400
                """;
        String policy = "overlay ppolicy\nppolicy_default cn=policy,dc=test";
        try (Slapd own = new Slapd(files.resolve("slapd"), certificates.localhost(), entries, policy);
                DirectoryBroker broker = broker(own)) {
            broker.connect(LDAP, "bob", "bob-secret").close();
            broker.assertFails("EPONA-6001", LDAP, "dave", "dave-secret");
            assertEquals(401, broker.me(basic("erin", "erin-secret")).statusCode());

            assertContains("password must be changed", broker.log());
            assertContains("password has expired", broker.log());
        }
    }

    @Test
    void shouldTalkOnlyToAVerifiedServer() throws Exception {
        try (Slapd other = new Slapd(files.resolve("other"), certificates.otherHost(), "");
                Slapd plain = new Slapd(files.resolve("plain"), null, "")) {
            assertContains("other.invalid", unavailability(directory(other.ldapsUrl())));
            assertContains("other.invalid", unavailability(directory(other.startTlsUrl())));
            assertContains(plain.startTlsUrl(), unavailability(directory(plain.startTlsUrl())));
        }
        assertContains(
                "untrusted CA", unavailability(directory(slapd.ldapsUrl()).trust(null)));
        unavailability(directory(slapd.startTlsUrl()).trust(null));
    }

    @Test
    void shouldNotBlameTheUserForTheServiceAccount() throws Exception {
        Path wrong = Files.writeString(files.resolve("wrong"), "outdated");

        assertContains(
                "invalid credentials",
                unavailability(directory(slapd.ldapsUrl()).bindAs(Slapd.SERVICE, wrong)));
    }

    @Test
    void shouldFollowNoReferral() throws Exception {
        try (ServerSocket target = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Slapd referring = new Slapd(
                        files.resolve("slapd"), certificates.localhost(), """
                        dn: ou=branch,ou=people,dc=test
                        objectClass: referral
                        objectClass: extensibleObject
                        ref: ldap://127.0.0.1:%d/ou=branch,ou=people,dc=test
                        """.formatted(target.getLocalPort()))) {
            assertEquals(
                    "bob",
                    directory(referring.ldapsUrl())
                            .build()
                            .authenticate("bob", "bob-secret")
                            .name());

            target.setSoTimeout(1);
            assertThrows(SocketTimeoutException.class, target::accept);
        }
    }

    @Test
    void shouldTimeOutAndTryTheNextServer() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 10, InetAddress.getLoopbackAddress())) {
            String urls = "ldaps://127.0.0.1:%d, ldap://127.0.0.1:%1$d".formatted(silent.getLocalPort());

            assertContains("ldap://", unavailability(directory(urls).timeout(Duration.ofMillis(100))));
        }
        try (ServerSocket stalling = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            new Thread(() -> acceptStartTlsAndStall(stalling)).start();

            unavailability(
                    directory("ldap://127.0.0.1:" + stalling.getLocalPort()).timeout(Duration.ofMillis(500)));
        }
        LdapDirectory replicated = directory("ldaps://127.0.0.1:" + Ports.next() + "," + slapd.ldapsUrl())
                .build();
        assertEquals("bob", replicated.authenticate("bob", "bob-secret").name());
    }

    private static void acceptStartTlsAndStall(ServerSocket server) {
        try (Socket socket = server.accept()) {
            socket.getOutputStream().write(HexFormat.of().parseHex("300c02010178070a010004000400"));
            socket.getInputStream().readAllBytes();
        } catch (IOException _) {
            // The client has given up already.
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"(!(owner=CORP\\admins))", "(!(owner=CORP\\tom))", "(!(memberOf=cn=a\\, b,dc=test))"})
    void shouldRejectAFilterWithABackslashThatIsNoEscape(String filter) {
        LdapDirectory.Builder builder = directory(slapd.ldapsUrl()).userFilter(filter);

        assertContains(
                "\\5c for a backslash, \\28 and \\29 for parentheses: setting=userFilter",
                assertThrows(IllegalArgumentException.class, builder::build).getMessage());
    }

    @Test
    void shouldRejectInvalidSettingsAtTheStart() throws Exception {
        Map<ConfigKey, String> mistakes = Map.of(
                ConfigKey.LDAP_URL, "https://localhost",
                ConfigKey.LDAP_USER_BASE, "people",
                ConfigKey.LDAP_USER_FILTER, "(uid=",
                ConfigKey.LDAP_GROUP_FILTER, "(objectClass=*)",
                ConfigKey.LDAP_TRUST, files.resolve("absent").toString(),
                ConfigKey.LDAP_BIND_PASSWORD_FILE, files.resolve("absent").toString(),
                ConfigKey.DIRECTORY_ROLES, "Broker Operators=admin",
                ConfigKey.OIDC_AUDIENCE, "without an issuer");
        for (Map.Entry<ConfigKey, String> mistake : mistakes.entrySet()) {
            ServerConfiguration settings = settings(slapd).override(mistake.getKey(), mistake.getValue());

            assertThrows(IllegalArgumentException.class, () -> BrokerConfigurer.builder(settings), mistake::toString);
        }
    }
}
