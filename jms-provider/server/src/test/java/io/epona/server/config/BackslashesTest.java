package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No backslash of a setting vanishes unnoticed, and the escapes of a properties file keep their meaning. */
class BackslashesTest {
    @TempDir
    private Path directory;

    private ServerConfiguration ofFile(String text) throws Exception {
        return ServerConfiguration.read(Files.writeString(directory.resolve("settings"), text), Map.of());
    }

    static Stream<Arguments> values() {
        return Stream.of(
                Arguments.of(ConfigKey.LDAP_USER_FILTER, "(!(employeeType=left \\282025\\29))"),
                Arguments.of(ConfigKey.LDAP_USER_FILTER, "(!(memberOf=cn=Left\\5c, M\\c3\\bcller\\ff,dc=x))"),
                Arguments.of(ConfigKey.LDAP_GROUP_FILTER, "(&(member={dn})(!(cn=\\2a)))"),
                Arguments.of(ConfigKey.LDAP_BIND_DN, "CORP\\tom"),
                Arguments.of(ConfigKey.LDAP_BIND_DN, "CORP\\user"),
                Arguments.of(ConfigKey.LDAP_BIND_DN, "cn=Broker\\, Epona,dc=x"),
                Arguments.of(ConfigKey.LDAP_USER_BASE, "ou=R\\2BD\\+QA,ou=\\#1,dc=x"),
                Arguments.of(ConfigKey.LDAP_GROUP_BASE, "ou=\\<old\\>\\; new,dc=x"),
                Arguments.of(ConfigKey.DIRECTORY_ROLES, "admin=CORP\\network;shop=cn=Sales\\, EMEA,dc=x"),
                Arguments.of(ConfigKey.DIRECTORY_ROLES, "admin=\"Team #ops\";shop='CORP\\Domain Users'"),
                Arguments.of(ConfigKey.LDAP_BIND_PASSWORD_FILE, "secrets\\ldap.txt"));
    }

    @ParameterizedTest
    @MethodSource("values")
    void shouldReadAValueAlikeHoweverItIsWritten(ConfigKey key, String value) throws Exception {
        Properties properties = new Properties();
        properties.setProperty(key.key(), value);
        StringWriter stored = new StringWriter();
        properties.store(stored, null);
        ServerConfiguration ofVariable = ServerConfiguration.read(null, Map.of(ConfigEnvironment.variable(key), value));

        assertEquals(value, ofVariable.text(key));
        for (String text : List.of(
                key.key() + "=" + value,
                "export " + key.key() + " = \"" + value + "\" # see C:\\\\docs\\ldap\r\n",
                key.key() + ": " + value.replace("\\", "\\\\"),
                stored.toString(),
                String.join("\n", ofVariable.lines()))) {
            ServerConfiguration read = ofFile(text);
            assertEquals(value, read.text(key), text);
            assertEquals(List.of(), read.warnings(), text);
        }
    }

    static Stream<Arguments> escapes() {
        return Stream.of(
                Arguments.of(ConfigKey.LDAP_USER_FILTER, "(&(a=\\28)\\\n    (b\\=\\u00fc))", "(&(a=\\28)(b=\u00fc))"),
                Arguments.of(ConfigKey.LDAP_USER_BASE, "ou\\=my\\ people\\,\\\n  dc=x", "ou=my people,dc=x"),
                Arguments.of(ConfigKey.DIRECTORY_ROLES, "a=R\\&D\\;b=c;\\nd=\\u00fc", "a=R&D;b=c;\nd=\u00fc"),
                Arguments.of(ConfigKey.LDAP_URL, "ldaps\\://a\\,ldaps\\://b", "ldaps://a,ldaps://b"));
    }

    @ParameterizedTest
    @MethodSource("escapes")
    void shouldStillReadEscapesAndContinuedLines(ConfigKey key, String written, String meant) throws Exception {
        ServerConfiguration read = ofFile(key.key() + "=" + written);

        assertEquals(meant, read.text(key));
        assertEquals(meant, ofFile(String.join("\n", read.lines())).text(key));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ldap.userFilter=(!(memberOf=cn=Left\\, 2025,dc=x))",
                "ldap.userFilter=(!(owner=CORP\\tom))",
                "ldap.groupFilter=(&(member={dn})(cn=\\*))",
                "ldap.bindDn=cn=a\\\\b\\, c,dc=x"
            })
    void shouldRejectAnAmbiguousValue(String line) {
        String error =
                assertThrows(ConfigException.class, () -> ofFile("\n" + line)).getMessage();

        assertTrue(error.matches(".*backslash.*: key=" + line.split("=")[0] + " file=.* line=2"), error);
    }

    @Test
    void shouldWarnOfABackslashThatOtherSettingsLose() throws Exception {
        ServerConfiguration read = ofFile("name=CORP\\broker\ndestinations.a\\b.maxDeliveries=1");

        assertEquals("CORPbroker", read.text(ConfigKey.NAME));
        assertEquals(2, read.warnings().size());
        assertTrue(read.warnings().getFirst().matches("backslash .* key=name .* line=1"), read.warnings()::toString);
    }

    @Test
    void shouldWarnOfABackslashThatAJndiEnvironmentLoses() throws Exception {
        Path file = Files.writeString(directory.resolve("jndi"), "# C:\\old\nurl=C\\:\\\\jndi\npassword=se\\cret");
        List<String> warnings = new ArrayList<>();

        assertEquals(Map.of("url", "C:\\jndi", "password", "secret"), PropertiesFile.read(file, warnings::add));
        assertEquals(List.of(ValueSyntax.LOST_BACKSLASH + ": file=" + file + " line=3"), warnings);
    }
}
