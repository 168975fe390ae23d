package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values as people write them mean the same in the file and in variables. */
class SettingVariantsTest {
    private static final String HOME = System.getenv().getOrDefault("HOME", System.getProperty("user.home"));

    @TempDir
    private Path directory;

    private Path file(String text) throws IOException {
        return Files.writeString(Files.createTempFile(directory, "settings", ""), text);
    }

    private ServerConfiguration ofFile(String text) throws Exception {
        return ServerConfiguration.read(file(text), Map.of());
    }

    private static ServerConfiguration ofVariable(String name, String value) throws ConfigException {
        return ServerConfiguration.read(null, Map.of(name, value));
    }

    static Stream<Arguments> paths() {
        return Stream.of(
                Arguments.of("\"/volume\"", "/volume"),
                Arguments.of(" '/volume' \r", "/volume"),
                Arguments.of("\u201C/volume\u201D", "/volume"),
                Arguments.of("/volume\u00A0\t", "/volume"),
                Arguments.of("/volume # it's the \"SSD\"", "/volume"),
                Arguments.of("/volume\t#SSD", "/volume"),
                Arguments.of("\"/volume\"  # the \"SSD\"", "/volume"),
                Arguments.of("\"/a # b\"", "/a # b"),
                Arguments.of("/disk #1/c#", "/disk #1/c#"),
                Arguments.of("/o'brien's", "/o'brien's"),
                Arguments.of("~/epona", HOME + "/epona"),
                Arguments.of("\"~/my data\"", HOME + "/my data"),
                Arguments.of("/a/~/b~", "/a/~/b~"),
                Arguments.of("C:\\users\\new\\", "C:\\users\\new\\"),
                Arguments.of("\"C:\\Program Files\\Epona\" # data", "C:\\Program Files\\Epona"),
                Arguments.of("D:\\", "D:\\"),
                Arguments.of("..\\temp", "..\\temp"),
                Arguments.of("\\\\server\\share", "\\\\server\\share"));
    }

    @ParameterizedTest
    @MethodSource("paths")
    void shouldReadAPathAlikeFromAllSources(String written, String meant) throws Exception {
        ServerConfiguration read = ofFile("data=" + written + "\nport=1\n");

        assertEquals(meant, read.text(ConfigKey.DATA));
        assertEquals(1, read.integer(ConfigKey.PORT));
        assertEquals(meant, ofFile(String.join("\n", read.lines())).text(ConfigKey.DATA));
        assertEquals(meant, ofVariable("EPONA_DATA", written).text(ConfigKey.DATA));
        assertEquals(
                meant, ofVariable("EPONA_DATA_FILE", "'" + file(written) + "'").text(ConfigKey.DATA));
    }

    @Test
    void shouldStillReadTheEscapesOfAPropertiesFile() throws Exception {
        assertEquals("C:\\a b\\\u00e4", ofFile("data=C\\:\\\\a\\ b\\\\\\u00e4").text(ConfigKey.DATA));
    }

    @ParameterizedTest
    @ValueSource(strings = {"export %s", "\uFEFF%s", "%s ", "\u00A0%s\u00A0"})
    void shouldReadANameWithWhatSurroundsIt(String form) throws Exception {
        assertEquals(
                1, ofFile("host=a\n" + form.formatted("port") + "='1' # one").integer(ConfigKey.PORT));
        assertEquals(1, ofVariable(form.formatted("EPONA_PORT"), "'1' # one").integer(ConfigKey.PORT));
    }

    @Test
    void shouldTakeAnEmptyQuotedVariableAsUnset() throws Exception {
        assertTrue(ofVariable("EPONA_DATA", "\"\"\r").isDefault(ConfigKey.DATA));
    }

    @Test
    void shouldTellCommentsFromPatternsInAListOfSettings() throws Exception {
        Map<String, String> expected =
                Map.of("destinations.a.#.deadLetterQueue", "dead", "destinations.#.maxDeliveries", "3");
        for (String list : List.of(
                "\"a.#.deadLetterQueue='dead'; #.maxDeliveries=3\"",
                "# first; of all\r\na.#.deadLetterQueue=dead # ours; only\r\n#.maxDeliveries=3\r\n")) {
            assertEquals(expected, ofVariable("EPONA_DESTINATIONS", list).writtenDestinationTexts());
        }
    }

    @Test
    void shouldNameTheKeyForAVariableInTheFile() {
        String error = assertThrows(ConfigException.class, () -> ofFile("export EPONA_HTTP_PORT=1"))
                .getMessage();

        assertTrue(error.startsWith("unknown key: key=EPONA_HTTP_PORT nearest=http.port "), error);
    }

    @Test
    void shouldExpandTheHomeDirectoryInAnOption() throws Exception {
        assertEquals(
                HOME + "/a",
                ServerConfiguration.defaults().override(ConfigKey.DATA, "~/a").text(ConfigKey.DATA));
    }

    @Test
    void shouldKeepADirectoryThatWasCreatedUnderTheLiteralName() throws Exception {
        String literal =
                Files.createDirectory(directory.resolve("data # the SSD")).toString();

        for (ServerConfiguration read : List.of(ofFile("data=" + literal), ofVariable("EPONA_DATA", literal))) {
            assertEquals(literal, read.text(ConfigKey.DATA));
            assertTrue(
                    read.warnings().getFirst().startsWith("path exists as it is written"), read.warnings()::toString);
        }
    }

    @Test
    void shouldReadAJndiFileAsJavaDoesAndWarnWithoutItsValues() throws IOException {
        Path file = file("url=a\nurl=b\npassword=top # secret\nuser=#a#b\n");
        List<String> warnings = new ArrayList<>();

        assertEquals(
                Map.of("url", "b", "password", "top # secret", "user", "#a#b"),
                PropertiesFile.read(file, warnings::add));
        assertEquals(
                List.of("key=url file=" + file, "key=password file=" + file),
                warnings.stream().map(warning -> warning.split(": ", 2)[1]).toList());
    }

    @Test
    void shouldLetNodesNoticeThatTheirFilesInUtf16Differ() throws Exception {
        Path quotas = Files.writeString(file(""), "* connections=1", StandardCharsets.UTF_16);
        ServerConfiguration configuration = ofVariable("EPONA_QUOTAS", quotas.toString());
        Map<String, Integer> before = new ClusterSettingHashes(configuration).get();

        Files.writeString(quotas, "* connections=2", StandardCharsets.UTF_16);

        assertNotEquals(before, new ClusterSettingHashes(configuration).get());
    }
}
