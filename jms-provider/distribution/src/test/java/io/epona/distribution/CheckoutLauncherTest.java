package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Extended;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The script {@code epona} in a checkout, with a Maven that only fails at a truncated jar. */
@Extended
class CheckoutLauncherTest {
    private static final Path ROOT = Path.of("../..");
    private static final String LAUNCHER = "jms-provider/distribution/src/main/launcher/jvm.sh";

    /** Like the real build, it keeps a jar that exists. */
    private static final String MAVEN = """
            #!/bin/sh
            echo "Maven runs on <$JAVA_HOME>"
            if [ -e support/shaded/target/relocated-1.jar ]; then
                echo "java.util.zip.ZipException: archive is not a ZIP archive"
            else
                echo "libraries are relocated again"
            fi
            exit 1
            """;

    @TempDir
    private Path checkout;

    @BeforeEach
    void createCheckoutWithTruncatedJar() throws IOException {
        ShellCommand.assumeInstalled("sh");
        Files.createDirectories(checkout.resolve(LAUNCHER).getParent());
        Files.copy(ROOT.resolve(LAUNCHER), checkout.resolve(LAUNCHER));
        Files.copy(ROOT.resolve("epona"), checkout.resolve("epona"));
        install("mvn", MAVEN);
        Files.writeString(
                Files.createDirectories(checkout.resolve("support/shaded/target"))
                        .resolve("relocated-1.jar"),
                "PK");
    }

    /** Puts a program first on the PATH. */
    private void install(String name, String script) throws IOException {
        Path program = Files.createDirectories(checkout.resolve("bin")).resolve(name);
        assertTrue(Files.writeString(program, script).toFile().setExecutable(true));
    }

    private String build() throws Exception {
        return build("");
    }

    /** @param preparation shell commands that run first, in the launcher's process */
    private String build(String preparation) throws Exception {
        return launch(preparation, "help");
    }

    private String launch(String preparation, String arguments) throws Exception {
        Map<String, String> path = Map.of("PATH", checkout.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        try (ShellCommand command =
                ShellCommand.start(checkout, path, "sh", "-ec", preparation + "\nexec sh epona " + arguments)) {
            assertEquals(1, command.exitCode());
            return String.join("\n", command.err());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"epona.stamp.new", "epona-perf.stamp.new"})
    void shouldRebuildTheShadedJarAfterItsOwnBuildWasInterrupted(String stamp) throws Exception {
        Files.createFile(Files.createDirectory(checkout.resolve("target")).resolve(stamp));

        String output = build();

        assertTrue(output.contains("libraries are relocated again"), output);
        assertFalse(output.contains("corrupt"), output);
    }

    @Test
    void shouldGiveARemedyThatWorksAfterAnotherBuildWasInterrupted() throws Exception {
        String first = build();
        String second = build();

        assertTrue(first.contains("a jar is corrupt; repeat the command"), first);
        assertTrue(second.contains("libraries are relocated again"), second);
    }

    /** The stub runs the Java in JAVA_HOME, like that of macOS, but records a recursion instead of continuing it. */
    @ParameterizedTest
    @ValueSource(strings = {"unset JAVA_HOME", "JAVA_HOME=$PWD", "JAVA_HOME=$PWD/missing"})
    void shouldGiveMavenTheJdkBehindAStub(String preparation) throws Exception {
        String jdk = System.getProperty("java.home");
        for (String tool : List.of("java", "javac")) {
            install(tool, """
                    #!/bin/sh
                    [ -z "$IN_STUB" ] || exec touch recursion
                    IN_STUB=1 exec "${JAVA_HOME:-%s}/bin/%s" "$@"
                    """.formatted(jdk, tool));
        }

        String output = build(preparation);

        assertTrue(output.contains("Maven runs on <" + jdk + ">"), output);
        assertFalse(Files.exists(checkout.resolve("recursion")));
    }

    @Test
    void shouldKeepTheLastBuildIfTheJdkIsTooOld() throws Exception {
        install("java", "#!/bin/sh\nexit 1\n");

        String output = build("""
                cp bin/java bin/javac; echo 'JAVA_VERSION="24"' >release; JAVA_HOME=$PWD
                mkdir -p jms-provider/server/target/lib
                """);

        assertTrue(output.matches("epona: needs a JDK 25 or later .*: found Java 24 in .*"), output);
        assertTrue(Files.exists(checkout.resolve("jms-provider/server/target/lib")));
    }

    @Test
    void shouldReportAColonInItsPath() throws Exception {
        String output = build("mkdir a:b; cp -R epona jms-provider a:b; cd a:b");

        assertTrue(output.startsWith("epona: cannot run from a directory with a colon"), output);
    }

    @Test
    void shouldReportAFileSystemWithoutSymbolicLinks() throws Exception {
        install("ln", "#!/bin/sh\necho 'ln: not supported' >&2\nexit 1\n");

        String output = build();

        assertTrue(output.matches("epona: cannot create the build lock.* cause=ln: not supported"), output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"touch", "mkdir"})
    void shouldReportALockThatIsNoLink(String command) throws Exception {
        String output = build("mkdir target; " + command + " target/epona.lock");

        assertTrue(output.startsWith("epona: cannot create the build lock"), output);
    }

    @Test
    void shouldNotWaitForALockWithItsOwnPid() throws Exception {
        String output = build("mkdir target; ln -s $$ target/epona.lock");

        assertTrue(output.startsWith("building Epona"), output);
    }

    @Test
    void shouldSayThatItWaitsForAnotherBuild() throws Exception {
        install("sleep", "#!/bin/sh\nrm target/epona.lock\n");

        String output = build("mkdir target; ln -s $PPID target/epona.lock");

        assertTrue(output.matches("(?s)waiting for another build.*building Epona.*"), output);
    }

    @Test
    void shouldIgnoreTheSourcesAndJavadocOfAReleaseBuild() throws Exception {
        install("java", "#!/bin/sh\necho \"$@\" >&2\nexit 1\n");

        String output = build("""
                cp bin/java bin/javac; echo 'JAVA_VERSION="25"' >release; JAVA_HOME=$PWD
                server=jms-provider/server/target
                mkdir -p target $server/lib
                touch $server/lib/epona-broker-1.jar jms-provider/distribution/src/main/launcher/jvm.options
                touch $server/epona-server-1.jar $server/epona-server-1-sources.jar $server/epona-server-1-javadoc.jar
                touch target/epona.stamp
                """);

        assertTrue(output.matches(".* -cp [^:\\n]*/epona-server-1.jar:[^:]*/epona-broker-1.jar .* help"), output);
    }

    @Test
    void shouldStartTheHarnessFromItsJarWithTheOptionsOfACommand() throws Exception {
        install("java", "#!/bin/sh\necho \"$@\" >&2\nexit 1\n");

        String output = launch("""
                cp bin/java bin/javac; echo 'JAVA_VERSION="25"' >release; JAVA_HOME=$PWD
                export EPONA_JAVA_OPTS=-javaagent:broker.jar EPONA_CLI_JAVA_OPTS=-Dcommand
                server=jms-provider/server/target
                mkdir -p target $server/lib perf/target/lib
                touch $server/lib/epona-broker-1.jar jms-provider/distribution/src/main/launcher/jvm.options
                touch $server/epona-server-1.jar perf/target/epona-perf-1.jar perf/target/epona-perf-1-sources.jar
                touch target/epona-perf.stamp
                """, "perf providers");

        assertTrue(output.matches(".* -Dcommand .* -cp [^:\\n]*/epona-perf-1.jar:[^:]*/lib/\\* .* providers"), output);
        assertFalse(output.contains("agent"), output);
    }
}
