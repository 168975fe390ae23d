package io.epona.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Full;
import io.epona.testing.ManualBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the pages of {@code docs/tutorials} in one copy of the sources, which they build and install into a {@link
 * RepositoryOverlay}.
 */
@Full
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TutorialsSystemTest {
    private static final Path TUTORIALS = Path.of("../docs/tutorials");
    private static final String WORK_DIRECTORY = "tutorial";
    private static final String PACK_SOURCES = "tar -cf - -C .. --exclude=.git --exclude=target --exclude=node_modules"
            + " --exclude=epona-data --exclude=perf-results --exclude=./" + WORK_DIRECTORY + " .";
    private static final Pattern BUILD = Pattern.compile("mvn .* install .*");
    private static final Pattern COPIED_EXAMPLE = Pattern.compile("cp -r (\\.\\./examples/\\S+)");

    private final Set<String> finishedBuilds = new HashSet<>();
    private Path clone;
    private Path programs;
    private RepositoryOverlay repository;

    static List<String> pages() throws IOException {
        try (Stream<Path> files = Files.list(TUTORIALS)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    @BeforeAll
    void copySources(@TempDir Path scratch) throws Exception {
        clone = Files.createDirectory(scratch.resolve("clone"));
        assertTrue(ExampleShell.succeeds(PACK_SOURCES + " | tar -xf - -C " + quote(clone)), "sources not copied");

        Path installed = scratch.resolve("installed");
        Files.createDirectories(installed.resolve("io/epona"));
        Path userRepository = Path.of(System.getProperty("epona.maven.repository"));
        repository = new RepositoryOverlay(scratch.resolve("repository"), installed, userRepository);

        // A shell function would not reach the launcher, which runs Maven, too.
        programs = Files.createDirectory(scratch.resolve("bin"));
        Path maven = programs.resolve("mvn");
        Files.writeString(maven, "#!/bin/sh\nexec " + ExampleShell.mavenCommand(repository.directory()) + " \"$@\"\n");
        assertTrue(maven.toFile().setExecutable(true));
    }

    @AfterAll
    void closeRepository() throws IOException {
        if (repository != null) {
            repository.close();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldPrintWhatThePageShowsAndCleanUp(String page) throws Exception {
        List<TutorialStep> steps = TutorialStep.of(ManualBlock.readAll(TUTORIALS, page));
        assertTrue(steps.stream().anyMatch(step -> !step.expectedLines().isEmpty()), "the page shows no output");
        Path work = clone.resolve(WORK_DIRECTORY);
        assertTrue(ExampleShell.succeeds("rm -rf " + quote(work)), "files of a failed tutorial not deleted");

        try (TutorialTerminal terminal = new TutorialTerminal(clone, programs)) {
            for (TutorialStep step : steps) {
                String commands = step.commands().text();
                if (!finishedBuilds.contains(commands)) {
                    terminal.run(step);
                }
                if (BUILD.matcher(commands).matches()) {
                    finishedBuilds.add(commands);
                }
            }

            assertEquals(List.of(), terminal.jobs(), "processes that the tutorial has left");
            assertFalse(Files.exists(work), "the tutorial has left its directory");
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void shouldQuoteTheExampleThatItRuns(String page) throws IOException {
        Matcher example = COPIED_EXAMPLE.matcher(Files.readString(TUTORIALS.resolve(page)));
        String sources = example.find() ? sourcesOf(Path.of(example.group(1))) : "";

        for (ManualBlock block : ManualBlock.readAll(TUTORIALS, page)) {
            if (!block.hasCommands() && !block.language().equals("text")) {
                assertTrue(sources.contains(oneLine(block.text())), "not in the example: " + block);
            }
        }
    }

    private static String sourcesOf(Path example) throws IOException {
        StringBuilder sources = new StringBuilder(Files.readString(example.resolve("pom.xml")));
        try (Stream<Path> files = Files.walk(example.resolve("src"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                sources.append(Files.readString(file));
            }
        }
        return oneLine(sources.toString());
    }

    private static String oneLine(String code) {
        return code.replaceAll("\\s+", " ");
    }

    private static String quote(Path path) {
        return ExampleShell.quote(path.toString());
    }
}
