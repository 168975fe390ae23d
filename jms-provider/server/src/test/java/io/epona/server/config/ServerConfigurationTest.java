package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.testing.GeneratedManual;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerConfigurationTest {
    private static final Path MANUAL = Path.of("../../docs/reference/configuration.md");

    @TempDir
    Path directory;

    private ServerConfiguration read(String... lines) throws ConfigException, IOException {
        return ServerConfiguration.read(Files.write(directory.resolve("epona.properties"), List.of(lines)));
    }

    private String refusal(String... lines) {
        return assertThrows(ConfigException.class, () -> read(lines)).getMessage();
    }

    @Test
    void shouldListTheKeysAsTheManualDoes() throws IOException {
        List<String> expected = Stream.concat(
                        Arrays.stream(ConfigKey.values()).map(ConfigKey::row),
                        DestinationConfigKey.values().stream().map(DestinationConfigKey::row))
                .toList();

        GeneratedManual.updateRows(MANUAL, line -> line.startsWith("| `"), expected);
        List<String> documented = Files.readAllLines(MANUAL).stream()
                .filter(line -> line.startsWith("| `"))
                .toList();

        assertEquals(String.join("\n", expected), String.join("\n", documented), GeneratedManual.HINT);
    }

    @Test
    void shouldHaveValidDefaults() throws Exception {
        for (ConfigKey key : ConfigKey.values()) {
            if (!key.defaultText().isEmpty()) {
                assertTrue(key.rule().accepts().test(key.defaultText()), key.key());
            }
        }
        assertEquals(DestinationSettings.DEFAULT, ServerConfiguration.defaults().destinations());
        try (EponaBroker broker = BrokerConfigurer.builder(
                        read("port=0", "memory=true", "limits.connections=7", "resumeGraceMs=0"))
                .start()) {
            assertTrue(broker.dataDirectory().isEmpty());
        }
    }

    @Test
    void shouldReadSettingsFromTheFile() throws Exception {
        ServerConfiguration configuration = read(
                "# a comment",
                "",
                "  ! another",
                "host = broker.example",
                "port: 1234",
                "data = one \\",
                "       two",
                "destinations.autoCreate=false");

        assertEquals("broker.example", configuration.text(ConfigKey.HOST));
        assertEquals(1234, configuration.integer(ConfigKey.PORT));
        assertEquals("one two", configuration.text(ConfigKey.DATA));
        assertFalse(configuration.destinations().isAutoCreated());
        assertEquals("fsync", configuration.text(ConfigKey.DURABILITY));
        assertFalse(configuration.has(ConfigKey.USERS));
    }

    @Test
    void shouldReadFilesAsEditorsSaveThem() throws Exception {
        String text = "host=\"a b\"\r\nmemory=TRUE\r\ndurability='Fsync'\r\ndata=\" st\u00e4lle \"\r\n";
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            Path file = Files.writeString(directory.resolve("saved"), "\uFEFF" + text, charset);
            ServerConfiguration configuration = ServerConfiguration.read(file);
            assertEquals("a b", configuration.text(ConfigKey.HOST));
            assertTrue(configuration.flag(ConfigKey.MEMORY));
            assertEquals("fsync", configuration.text(ConfigKey.DURABILITY));
            assertEquals(" st\u00e4lle ", configuration.text(ConfigKey.DATA));

            ServerConfiguration again = read(configuration.lines().toArray(new String[0]));
            assertEquals(" st\u00e4lle ", again.text(ConfigKey.DATA));
        }
        Path old = Files.writeString(directory.resolve("old"), text, StandardCharsets.ISO_8859_1);
        ConfigException e = assertThrows(ConfigException.class, () -> ServerConfiguration.read(old));
        assertEquals("text is not UTF-8, save it as UTF-8: file=" + old + " line=4", e.getMessage());
    }

    @Test
    void shouldUseTheNarrowestPatternAndInheritTheRest() throws Exception {
        DestinationSettings settings = read(
                        "destinations.orders.#.maxDeliveries=5",
                        "destinations.#.redeliveryDelayMs=100",
                        "destinations.#.redeliveryBackoff=1.5",
                        "destinations.orders.#.deadLetterQueue=dead.*",
                        "destinations.orders.#.expiryQueue=")
                .destinations();

        DeliveryPolicy orders = settings.policy("orders.eu");
        assertEquals(5, orders.maxDeliveries());
        assertEquals("dead.*", orders.deadLetterQueue());
        assertEquals(100, orders.redeliveryDelayMs());
        assertEquals(100, settings.policy("other").redeliveryDelayMs());
        assertEquals(1.5, settings.policy("other").redeliveryBackoff());
    }

    @Test
    void shouldRejectUnknownKeysAndSuggestTheNearest() {
        assertEquals(
                "unknown key: key=prot nearest=port file=" + directory.resolve("epona.properties") + " line=2",
                refusal("host=x", "prot=1"));
        assertTrue(
                refusal("destinations.a.b.maxDelivery=1").contains("key=destinations.a.b.maxDelivery"),
                () -> refusal("destinations.a.b.maxDelivery=1"));
        assertTrue(
                refusal("destinations.a.b.maxDeliverie=1").contains("nearest=destinations.a.b.maxDeliveries"),
                () -> refusal("destinations.a.b.maxDeliverie=1"));
        assertTrue(refusal("destinations.autocreate=true").contains("nearest=destinations.autoCreate"));
        assertTrue(refusal("somethingElse=1").startsWith("unknown key: key=somethingElse file="));
    }

    @Test
    void shouldRejectValuesOutOfRange() {
        assertEquals(
                "value not allowed: key=port value=65536 allowed=0..65535 file=" + directory.resolve("epona.properties")
                        + " line=1",
                refusal("port=65536"));
        String[] refused = {
            "port=-1",
            "port=",
            "port=0x10",
            "port=99999999999999999999",
            "memory=yes",
            "durability=disk",
            "host=",
            "limits.connections=0",
            "journal.segmentLength=65537",
            "journal.segmentLength=61440",
            "destinations.#.redeliveryJitter=1.1",
            "destinations.#.redeliveryBackoff=0.9",
            "destinations.#.redeliveryBackoff=NaN",
            "destinations.#.maxDeliveries=65536"
        };
        for (String line : refused) {
            assertTrue(refusal(line).startsWith("value not allowed: key="), line);
        }
    }

    @Test
    void shouldRejectADuplicateKeyAndAMissingFile() {
        assertTrue(refusal("port=1", "port=1").startsWith("duplicate key: key=port"));
        assertThrows(ConfigException.class, () -> ServerConfiguration.read(directory.resolve("missing")));
        assertTrue(refusal("host=\\u12").contains("line=1"));
    }

    @Test
    void shouldLetTheCommandLineWin() throws Exception {
        ServerConfiguration configuration = read("port=1", "host=a", "destinations.x.maxDeliveries=3")
                .override(ConfigKey.PORT, 2)
                .override(ConfigKey.HOST, null);

        assertEquals(2, configuration.integer(ConfigKey.PORT));
        assertEquals("a", configuration.text(ConfigKey.HOST));
        assertThrows(ConfigException.class, () -> configuration.override(ConfigKey.PORT, -1));
        List<String> lines = configuration.lines();
        assertEquals("# command line", lines.get(lines.indexOf("port=2") - 1));
        assertTrue(lines.get(lines.indexOf("host=a") - 1).endsWith("line=2"));
        assertTrue(
                lines.get(lines.indexOf("destinations.x.maxDeliveries=3") - 1).endsWith("line=3"));
        assertEquals(lines.size(), read(lines.toArray(new String[0])).lines().size());
    }

    @Test
    void shouldResolvePathsAgainstTheBaseDirectoryExceptThoseOfOptions() throws Exception {
        ServerConfiguration configuration =
                read("users=users.txt", "baseDirectory=.").override(ConfigKey.RIGHTS, "rights.txt");

        assertEquals(directory.resolve("users.txt").toString(), configuration.text(ConfigKey.USERS));
        assertEquals(directory.resolve("epona-data").toString(), configuration.text(ConfigKey.DATA));
        assertEquals("rights.txt", configuration.text(ConfigKey.RIGHTS));
        assertEquals("users.txt", read("users=users.txt").text(ConfigKey.USERS));
    }

    @Test
    void shouldFindAnIgnoredFileOnlyOnceItIsEdited(@TempDir Path elsewhere) throws IOException {
        Path file = Files.createDirectory(directory.resolve("conf")).resolve("epona.properties");
        Files.writeString(file, "# comment\n\n#users=\n");
        assertEquals(List.of(), IgnoredConfigFiles.find(directory, directory, directory));

        for (String edited : List.of("users=users.txt", "port=1\nport=2")) {
            Files.writeString(file, edited);

            assertEquals(List.of(file), IgnoredConfigFiles.find(directory, elsewhere, elsewhere));
            assertEquals(List.of(file), IgnoredConfigFiles.find(elsewhere, directory, elsewhere));
            assertEquals(List.of(file), IgnoredConfigFiles.find(directory, file.getParent(), elsewhere));
            assertEquals(List.of(file), IgnoredConfigFiles.find(elsewhere, elsewhere, file.resolveSibling("data")));
            assertEquals(List.of(file), IgnoredConfigFiles.find(elsewhere, elsewhere, file.getParent()));
        }
    }
}
