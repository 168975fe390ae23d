package io.epona.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Addressing;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.testing.Full;
import io.epona.testing.ManualBlock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the examples in their own directories, where the test summary finds the reports of their tests. */
@Full
class ExamplesTest {
    private static final Path ROOT = Path.of("").toAbsolutePath();
    private static final int LOG_TAIL = 10_000;
    private static final DestinationSettings PRICES_ARE_TOPICS = DestinationSettings.DEFAULT.with(
            new DestinationSettings.Rule(NamePattern.of("prices.#"), DeliveryPolicy.DEFAULT)
                    .with(new Addressing(Addressing.Kind.TOPIC, Addressing.ForeignSyntax.WARN)));

    /** For the examples that are not in Java: a command that succeeds if their client can be used. */
    private static final Map<String, String> PREREQUISITES = Map.of(
            "amqp-python", "python3 -c 'import proton'",
            "stomp-python", "python3 -c 'import stomp'",
            "amqp-node", "command -v node; command -v npm");

    static List<Path> examples() throws IOException {
        try (Stream<Path> entries = Files.list(ROOT)) {
            return entries.filter(entry -> Files.exists(entry.resolve("README.md")))
                    .sorted()
                    .toList();
        }
    }

    static List<Path> mavenExamples() throws IOException {
        return examples().stream()
                .filter(example -> Files.exists(example.resolve("pom.xml")))
                .toList();
    }

    static List<ReadmeCommand> selectedCommands() throws IOException {
        String names = System.getProperty("epona.examples");
        List<Path> selected = names.equals("all")
                ? examples()
                : Stream.of(names.split(",")).map(ROOT::resolve).toList();
        List<ReadmeCommand> commands = new ArrayList<>();
        for (Path example : selected) {
            List<ReadmeCommand> all = ReadmeCommand.readAll(example);
            assertFalse(all.isEmpty(), "README has no sh block followed by a text block: example=" + example);
            commands.addAll(Boolean.getBoolean("epona.examples.allCommands") ? all : all.subList(0, 1));
        }
        return commands;
    }

    @ParameterizedTest
    @MethodSource("selectedCommands")
    void shouldPassItsTestsAndPrintWhatItsReadmeShows(ReadmeCommand command, @TempDir Path scratch) throws Exception {
        String prerequisite =
                PREREQUISITES.getOrDefault(command.example().getFileName().toString(), "true");
        assumeTrue(ExampleShell.succeeds(prerequisite), "client is not installed: check=" + prerequisite);
        Path log = recreate(command.example().resolve("target")).resolve("example.log");

        int exitCode;
        try (RepositoryOverlay repository = new RepositoryOverlay(
                        scratch.resolve("repository"),
                        ROOT.resolve("target/staged"),
                        Path.of(System.getProperty("epona.maven.repository")));
                EponaBroker broker = EponaBroker.builder()
                        .inMemory()
                        .port(0)
                        .amqpPort(0)
                        .stompPort(0)
                        .destinations(PRICES_ARE_TOPICS)
                        .start()) {
            Map<String, String> variables = Map.of(
                    "AMQP_URL",
                    "amqp://127.0.0.1:" + broker.amqpPort(),
                    "AMQP_PORT",
                    Integer.toString(broker.amqpPort()),
                    "STOMP_URL",
                    "tcp://127.0.0.1:" + broker.stompPort());
            exitCode = ExampleShell.run(command, repository.directory(), variables, log);
        }

        String output = new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
        String report = command + "\n" + output.substring(Math.max(0, output.length() - LOG_TAIL));
        assertEquals(0, exitCode, report);
        int position = 0;
        for (String line : command.expectedLines()) {
            position = output.indexOf(line, position);
            assertTrue(position >= 0, () -> "missing output: line=" + line + " example=" + report);
            position += line.length();
        }
    }

    @ParameterizedTest
    @MethodSource("mavenExamples")
    void shouldBeStandaloneCurrentAndLinted(Path example) throws IOException {
        String pom = Files.readString(example.resolve("pom.xml"));
        String version = "<epona.version>" + System.getProperty("epona.version") + "</epona.version>";

        assertFalse(pom.contains("epona-parent"), "has Epona's parent: example=" + example);
        assertTrue(pom.contains(version) || !pom.contains("io.epona"), "POM lacks " + version + ": example=" + example);
        assertTrue(pom.contains("<arg>-Xlint:all"), "POM lacks -Xlint:all: example=" + example);
    }

    @ParameterizedTest
    @MethodSource("examples")
    void shouldBeListedInTheReadme(Path example) throws IOException {
        String name = "`examples/" + example.getFileName() + "`";

        assertTrue(Files.readString(ROOT.resolve("README.md")).contains(name), "README.md lacks " + name);
    }

    @ParameterizedTest
    @CsvSource({"spring-boot.md, java, spring-boot-billing/src/main/java/org/example", "amqp.md, js, amqp-node"})
    void shouldHaveTheCodeThatTheGuideQuotes(String page, String language, String directory) throws IOException {
        StringBuilder sources = new StringBuilder();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(ROOT.resolve(directory), "*." + language)) {
            for (Path file : files) {
                sources.append(oneLine(Files.readString(file)));
            }
        }

        List<ManualBlock> quotes = ManualBlock.readAll(ROOT.resolve("../docs/guide"), page).stream()
                .filter(block -> block.language().equals(language))
                .toList();

        assertFalse(quotes.isEmpty());
        quotes.forEach(quote -> assertTrue(sources.indexOf(oneLine(quote.text())) >= 0, quote::toString));
    }

    private static String oneLine(String code) {
        return code.replaceAll("\\s+", " ");
    }

    private static Path recreate(Path directory) throws IOException {
        try (Stream<Path> entries = Files.walk(Files.createDirectories(directory))) {
            for (Path entry : entries.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(entry);
            }
        }
        return Files.createDirectory(directory);
    }
}
