package io.epona.server.directory;

import static io.epona.server.directory.DirectoryBroker.assertContains;
import static io.epona.server.directory.DirectoryBroker.basic;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.server.certificate.HostCertificates;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins in the forms of Active Directory, against OpenLDAP with that directory's {@code userPrincipalName}. */
@Extended
class DomainLoginTest {
    private static final String LDAP = "&authentication=ldap";
    private static final String DOMAIN = "CORP, corp.example.com";
    private static final String REFUSED = "EPONA-6001";

    private static final String SCHEMA = "attributetype ( 1.2.840.113556.1.4.656 NAME 'userPrincipalName'"
            + " EQUALITY caseIgnoreMatch SYNTAX 1.3.6.1.4.1.1466.115.121.1.15 SINGLE-VALUE )";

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
        String entries = principal("Dave", "dsmith", "dave.smith@corp.example.com")
                + principal("Erin", "erin", "carol@corp.example.com")
                + principal("Frank", "frank", "frank@other.example.com")
                + principal("Grace 1", "grace", "first@corp.example.com")
                + Slapd.person("Grace 2", "grace", "active")
                + Slapd.person("Ops", "ops", "active");
        slapd = new Slapd(shared.resolve("slapd"), certificates.localhost(), entries, SCHEMA);
    }

    private static String principal(String commonName, String user, String principalName) {
        return Slapd.person(commonName, user, "active").replace("uidObject", "extensibleObject") + "userPrincipalName: "
                + principalName + "\n";
    }

    @AfterAll
    static void stopServer() {
        if (slapd != null) {
            slapd.close();
        }
    }

    private static ServerConfiguration settings(String domainNames) throws Exception {
        ServerConfiguration settings = ServerConfiguration.defaults()
                .override(ConfigKey.LDAP_URL, slapd.ldapsUrl())
                .override(ConfigKey.LDAP_TRUST, certificates.trust())
                .override(ConfigKey.LDAP_BIND_DN, Slapd.SERVICE)
                .override(ConfigKey.LDAP_BIND_PASSWORD_FILE, servicePassword)
                .override(ConfigKey.LDAP_USER_BASE, Slapd.PEOPLE)
                .override(ConfigKey.LDAP_GROUP_BASE, Slapd.GROUPS)
                .override(ConfigKey.DIRECTORY_TIMEOUT_MS, DirectoryBroker.TIMEOUT_MS);
        return domainNames == null ? settings : settings.override(ConfigKey.LDAP_DOMAIN_NAMES, domainNames);
    }

    private DirectoryBroker broker(String domainNames) throws Exception {
        return new DirectoryBroker(files, certificates, settings(domainNames), builder -> builder.verifySender(true));
    }

    private static void assertIs(String user, DirectoryBroker broker, String login) throws Exception {
        assertContains(
                "\"user\":\"" + user + '"',
                broker.me(basic(login, user + "-secret")).body());
    }

    @Test
    void shouldGiveAllFormsOfANameOneIdentityAndItsPermissions() throws Exception {
        try (DirectoryBroker broker = broker(DOMAIN)) {
            for (String login : List.of(
                    "alice", "CORP\\alice", "corp\\ALICE", "alice@corp.example.com", "Alice@CORP.EXAMPLE.COM")) {
                try (JMSContext alice = broker.connect(LDAP, login, "alice-secret")) {
                    assertEquals("alice", DirectoryBroker.senderOf(alice), login);
                }
                assertIs("alice", broker, login);
                broker.assertFails(REFUSED, LDAP, login, "bob-secret");
            }
        }
    }

    @Test
    void shouldPreferTheEntryThatHasAPrincipalName() throws Exception {
        try (DirectoryBroker broker = broker(DOMAIN)) {
            assertIs("dsmith", broker, "dave.smith@corp.example.com");
            assertIs("dsmith", broker, "dsmith@corp.example.com");
            assertIs("erin", broker, "carol@corp.example.com");
            broker.assertFails(REFUSED, LDAP, "carol@corp.example.com", "carol-secret");
        }
    }

    @Test
    void shouldRefuseAPrincipalWhoseNameAnotherEntryHasToo() throws Exception {
        try (DirectoryBroker broker = broker(DOMAIN)) {
            broker.assertFails(REFUSED, LDAP, "first@corp.example.com", "grace-secret");
        }
    }

    @Test
    void shouldRefuseOtherDomains() throws Exception {
        try (DirectoryBroker broker = broker(DOMAIN)) {
            for (String login : List.of(
                    "OTHER\\frank",
                    "frank@other.example.com",
                    "frank@eu.corp.example.com",
                    "OTHER\\frank@corp.example.com",
                    "CORP\\frank@other.example.com",
                    "CORP\\CORP\\frank",
                    "\\frank",
                    "frank@",
                    "CORP\\",
                    "@corp.example.com",
                    "*@corp.example.com")) {
                broker.assertFails(REFUSED, LDAP, login, "frank-secret");
            }
            assertIs("frank", broker, "CORP\\frank");
        }
    }

    @Test
    void shouldNeverLogInAsAUserOfTheUsersFile() throws Exception {
        try (DirectoryBroker broker = broker(DOMAIN)) {
            for (String login : List.of("CORP\\ops", "ops@corp.example.com", "OTHER\\ops", "ops@other.example.com")) {
                broker.assertFails(REFUSED, LDAP, login, HttpBrokerFixture.PASSWORD);
                broker.assertFails(REFUSED, LDAP, login, "ops-secret");
            }
            assertContains("name belongs to a user of the broker: name=ops", broker.log());
        }
    }

    @Test
    void shouldRefuseADomainWithoutTheSetting() throws Exception {
        try (DirectoryBroker broker = broker(null)) {
            broker.assertFails(REFUSED, LDAP, "CORP\\alice", "alice-secret");
            broker.assertFails(REFUSED, LDAP, "dave.smith@corp.example.com", "dsmith-secret");
        }
    }

    @Test
    void shouldRejectInvalidDomainNamesAtTheStart() throws Exception {
        for (String names : List.of("CORP\\", "@corp.example.com", "CORP,", "CORP corp.example.com")) {
            ServerConfiguration settings = settings(names);

            assertThrows(IllegalArgumentException.class, () -> BrokerConfigurer.builder(settings), names);
        }
    }
}
