package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.users.DirectoryAuthenticator;
import io.epona.broker.users.DirectorySettings;
import io.epona.broker.users.UserDirectory.Account;
import io.epona.broker.users.Users;
import io.epona.protocol.LoginMechanism;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The syntax of {@code directory.roles}, and the roles that follow from it. */
class GroupRolesTest {
    private final List<String> warnings = new ArrayList<>();

    private Set<String> roles(String setting, Account account) throws Exception {
        DirectorySettings settings =
                new DirectorySettings((_, _) -> account, null, GroupRoles.parse(setting, warnings::add), Duration.ZERO);
        return new DirectoryAuthenticator(settings)
                .authenticate(Users.none(), LoginMechanism.LDAP, account.name(), "secret")
                .get(1, TimeUnit.MINUTES)
                .roles();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "admin=\"Ops, East; West\"",
                " admin = 'Ops, East; West' ; ",
                "x=y\r\nadmin=\u201COps, East; West\u201D\r\n\r\n",
                "admin=Ops\\, East\\; West;x=y",
                "admin=cn=Ops\\, East\\; West,ou=groups,dc=test",
                "admin=\"CN=ops\\2C east\\3B west, OU=Groups, DC=test\""
            })
    void shouldMapAGroupHoweverItIsWritten(String setting) throws Exception {
        String name = "Ops, East; West";
        Account account =
                new Account("alice", Set.of(name), Map.of("cn=Ops\\2C East\\3B West,ou=groups,dc=test", name));

        assertEquals(Set.of("admin"), roles(setting, account));
        assertEquals(List.of(), warnings);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CORP\\Domain Admins", "/sales/a=b", "c2hvcA==", "'t Hooft", "R&D (EU)"})
    void shouldTakeOtherNamesAsTheyAre(String group) throws Exception {
        assertEquals(Set.of("a"), roles("a=" + group + ";b='x'", new Account("alice", Set.of(group))));
    }

    @Test
    void shouldTellGroupsOfOneNameApartByTheirDns() throws Exception {
        String setting = "admin=cn=ops,ou=it,dc=test";

        assertEquals(Set.of("admin"), roles(setting, memberOf(Map.of("cn=ops,ou=it,dc=test", "ops"))));
        assertEquals(Set.of("ops"), roles(setting, memberOf(Map.of("cn=ops,ou=sales,dc=test", "ops"))));
        assertEquals(
                Set.of("admin", "monitor"),
                roles(setting + ";monitor=ops", memberOf(Map.of("cn=ops,ou=it,dc=test", "ops"))));
        assertEquals(Set.of("admin"), roles(setting, new Account("alice", Set.of("CN=ops,OU=IT,DC=test"))));
    }

    private static Account memberOf(Map<String, String> groups) {
        return new Account("alice", Set.copyOf(groups.values()), groups);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "admin",
                "admin=",
                "admin= ;a=b",
                "admin=\"\"",
                "admin=\"ops",
                "admin=\"a\",\"b\"",
                "admin='a','b'",
                "admin=ops,monitor=sre",
                "admin=ops monitor=sre",
                "admin=cn=Sales, EMEA,dc=test",
                "cn=ops,ou=groups,dc=test"
            })
    void shouldRejectWhatWouldMapNoGroup(String setting) {
        String error = assertThrows(IllegalArgumentException.class, () -> GroupRoles.parse(setting, warnings::add))
                .getMessage();

        assertTrue(error.startsWith("directory.roles must be role=group;role=group"), error);
    }

    @Test
    void shouldWarnThatACommaSeparatesNoGroups() {
        assertEquals(Map.of("ops,sre", Set.of("admin")), GroupRoles.parse("admin=ops,sre", warnings::add));
        assertEquals(1, warnings.size());
    }
}
