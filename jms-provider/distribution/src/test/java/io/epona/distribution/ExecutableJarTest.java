package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.cluster.AeronAgreement;
import io.epona.harness.Jdk;
import io.epona.harness.Ports;
import io.epona.server.cli.EponaCli;
import io.epona.testing.Extended;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server's jar runs with {@code java -jar} and no other option, in a checkout and in the archive. */
class ExecutableJarTest {
    @TempDir
    private Path scratch;

    private static Path artifact() throws URISyntaxException {
        return Path.of(EponaCli.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    }

    private static Path serverJar(Path directory) throws URISyntaxException {
        return directory.resolve(artifact().getFileName()).toAbsolutePath();
    }

    private static Attributes manifest(Path jar) throws IOException {
        try (JarFile file = new JarFile(jar.toFile())) {
            return file.getManifest().getMainAttributes();
        }
    }

    private static void assertExecutable(Path jar) throws IOException {
        Attributes manifest = manifest(jar);
        assertEquals(EponaCli.class.getName(), manifest.getValue("Main-Class"));
        assertEquals(
                AeronAgreement.JVM_FLAGS,
                List.of(
                        "--add-exports=" + manifest.getValue("Add-Exports") + "=ALL-UNNAMED",
                        "--add-opens=" + manifest.getValue("Add-Opens") + "=ALL-UNNAMED",
                        "--enable-native-access=" + manifest.getValue("Enable-Native-Access")));
        assertEquals(
                List.of(),
                Stream.of(manifest.getValue("Class-Path").split(" "))
                        .filter(entry -> !Files.exists(jar.resolveSibling(entry)))
                        .toList());
    }

    @Test
    void shouldNameItsLibrariesAndTheFlagsOfANode() throws Exception {
        assertExecutable(serverJar(Path.of("../server/target")));
    }

    /** In a Maven repository the entries would not exist, which fails a dependent's build under -Xlint:path -Werror. */
    @Test
    void shouldHaveNoClassPathAsAMavenArtifact() throws Exception {
        assertNull(manifest(artifact()).getValue("Class-Path"));
    }

    @Test
    @Extended
    void shouldFormAClusterOfNodesFromTheCheckoutAndTheArchive() throws Exception {
        Path home = Files.createDirectory(scratch.resolve("with a space"));
        ShellCommand.run(home, "tar", "xzf", System.getProperty("epona.archive"), "--strip-components=1");
        Path installed = serverJar(home.resolve("lib"));
        assertExecutable(installed);
        String members = "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
                .formatted(Ports.nextRange(10), Ports.nextRange(10), Ports.nextRange(10));
        List<Integer> ports = List.of(Ports.next(), Ports.next(), Ports.next());
        String url = "epona://127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(ports.toArray());
        List<ShellCommand> nodes = new ArrayList<>();
        try {
            for (Path jar : List.of(serverJar(Path.of("../server/target")), installed, installed)) {
                Map<String, String> settings = Map.of(
                        "EPONA_CLUSTER_MEMBERS",
                        members,
                        "EPONA_CLUSTER_NODE",
                        Integer.toString(nodes.size()),
                        "EPONA_PORT",
                        ports.get(nodes.size()).toString(),
                        "EPONA_HTTP_PORT",
                        "0");
                nodes.add(ShellCommand.start(Files.createTempDirectory(scratch, "node"), settings, java(jar, "run")));
            }
            ShellCommand.run(
                    scratch,
                    java(
                            installed,
                            "send",
                            "queue://orders",
                            "--count",
                            "1",
                            "--url",
                            url + "?connectTimeoutMs=90000"));

            for (ShellCommand node : nodes) {
                assertEquals(0, node.terminate(), () -> "stderr=" + node.err());
            }
        } finally {
            nodes.forEach(ShellCommand::close);
        }
    }

    private static String[] java(Path jar, String... arguments) {
        return Stream.of(
                        List.of(Jdk.tool("java")),
                        Jdk.jitOptions(),
                        List.of("-jar", jar.toString()),
                        List.of(arguments))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }
}
