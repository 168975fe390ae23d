package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumingThat;

import io.epona.broker.EponaBroker;
import io.epona.harness.Jdk;
import io.epona.testing.Full;
import java.io.File;
import java.io.IOException;
import java.lang.module.ModuleFinder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the modules in {@code src/test/resources/application} with the archive's jars, beside Netty 4.1 and Agrona 1.
 */
@Full
class LibraryConflictTest {
    private static final List<String> ROUND_TRIP = List.of("10 intact", "100000 intact", "5000000 intact");
    private static final String CLIENT = "epona-(client|protocol|buffer|shaded)|jakarta.jms-api|slf4j-api";
    private static final String EMBEDDED = CLIENT + "|epona-(broker|journal)";
    private static final String MAIN = "org.example.embedded.EmbeddedBroker";
    private static final Path OLD_LIBRARIES = Path.of("target/old-libraries").toAbsolutePath();

    @TempDir
    private static Path home;

    @TempDir
    private Path scratch;

    @BeforeAll
    static void unpackAndCompile() throws IOException, InterruptedException {
        ShellCommand.run(home, "tar", "xzf", System.getProperty("epona.archive"), "--strip-components=1");
        java(home, "-cp", "lib/*", "io.epona.server.cli.EponaCli", "certificate", "create");
        String[] options = {
            "--module-path=" + jars(EMBEDDED + "|agrona"),
            "--module-source-path=src/test/resources/application",
            "--module=client,embedded",
            "-d",
            home.resolve("application").toString()
        };
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, options));
    }

    @Test
    void shouldWorkOnTheClassPathBehindOldLibraries() throws Exception {
        String classPath = path(OLD_LIBRARIES + "/*", jars(EMBEDDED), module("client"), module("embedded"));

        assertEmbeddedBrokerWorks("--enable-native-access=ALL-UNNAMED", "--class-path=" + classPath, MAIN);
    }

    @Test
    void shouldWorkOnTheModulePathBesideOldLibraries() throws Exception {
        String agrona = OLD_LIBRARIES.resolve("agrona.jar").toString();

        assertEmbeddedBrokerWorks(
                "--enable-native-access=ALL-UNNAMED,io.epona.shaded",
                "--class-path=" + OLD_LIBRARIES + "/*",
                "--module-path=" + path(agrona, jars(EMBEDDED), module("client"), module("embedded")),
                "--module=embedded/" + MAIN);
    }

    @Test
    void shouldResolveWhatTheClientNeedsForAModuleThatRequiresOnlyTheClient() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            String modulePath = path(jars(CLIENT + "|agrona"), module("client"));

            assertEquals(
                    ROUND_TRIP,
                    java(scratch, "-p", modulePath, "-m", "client/org.example.client.RoundTrip", broker.uri()));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shaded",
                "buffer",
                "journal",
                "protocol",
                "client",
                "broker",
                "tools",
                "gateway",
                "amqp",
                "stomp",
                "cluster",
                "server"
            })
    void shouldHaveAStableModuleNameAndNoClassOfAnotherProject(String artifact) throws IOException {
        Path jar = Path.of(jars("epona-" + artifact));

        assertTrue(ModuleFinder.of(jar).find("io.epona." + artifact).isPresent());
        try (JarFile file = new JarFile(jar.toFile())) {
            Stream<String> foreign = file.stream()
                    .map(JarEntry::getName)
                    .filter(name -> name.matches("(?!io/epona/|.*module-info|.*/libio_epona_).*\\.(class|so)"));
            assertEquals(List.of(), foreign.toList());
        }
    }

    private void assertEmbeddedBrokerWorks(String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(options));
        arguments.add(home.resolve("certificates").toString());

        List<String> output = java(scratch, arguments.toArray(String[]::new));

        assertEquals(Stream.concat(ROUND_TRIP.stream(), ROUND_TRIP.stream()).toList(), output);
        String maps = Files.readString(scratch.resolve("maps"));
        assumingThat(!maps.isEmpty() && System.getProperty("os.arch").equals("amd64"), () -> {
            assertTrue(maps.contains("/libnetty_transport_native_epoll"), "the application's epoll is not loaded");
            assertTrue(maps.contains("/libio_epona_shaded_netty_transport_native_epoll"), "epoll is not loaded");
        });
    }

    private static List<String> java(Path directory, String... arguments) throws IOException, InterruptedException {
        String java = Jdk.tool("java");
        Stream<String> words = Stream.concat(Stream.of(java, "-XX:TieredStopAtLevel=1"), Stream.of(arguments));
        return ShellCommand.run(directory, words.toArray(String[]::new));
    }

    /** Returns the path of the archive's jars whose artifact IDs match a regular expression. */
    private static String jars(String artifacts) throws IOException {
        try (Stream<Path> files = Files.list(home.resolve("lib"))) {
            return files.filter(file -> file.getFileName().toString().matches("(" + artifacts + ")-\\d.*"))
                    .map(Path::toString)
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    private static String module(String name) {
        return home.resolve("application").resolve(name).toString();
    }

    private static String path(String... entries) {
        return String.join(File.pathSeparator, entries);
    }
}
