package io.epona.stomp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.harness.ChildProcess;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Debian's Ruby and Perl clients at their defaults, as short-lived workers on a backlog. Each job must be done once.
 */
@Extended
class ScriptWorkersTest {
    private static final int BACKLOG = 1_200;
    private static final int RUNS = Integer.getInteger("epona.rounds", 6);

    @RegisterExtension
    static final TestBroker BROKER = new TestBroker();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"/usr/bin/ruby,-rstomp,worker.rb,ruby-stomp", "/usr/bin/perl,-MNet::Stomp,worker.pl,libnet-stomp-perl"})
    void shouldDoEachJobOnce(String interpreter, String library, String name, String debianPackage) throws Exception {
        assumeTrue(
                Files.isExecutable(Path.of(interpreter)) && run(interpreter, library, "-e", "1") == 0,
                debianPackage + " is not installed");
        Path script = directory.resolve(name);
        try (InputStream text = ScriptWorkersTest.class.getResourceAsStream(name)) {
            Files.copy(text, script);
        }

        runScript(interpreter, script, BACKLOG);
        BROKER.awaitBacklog(BACKLOG);

        for (int i = 0; i < RUNS; i++) {
            assertEquals(i + " true", runScript(interpreter, script, 0));
            BROKER.awaitBacklog(BACKLOG - i - 1);
        }
    }

    private String runScript(String interpreter, Path script, int count) throws Exception {
        String user = Login.APPLICATION.user();
        int status =
                run(interpreter, "" + script, "" + BROKER.port(), BROKER.queue(), user, Login.PASSWORD, "" + count);
        String output = Files.readString(directory.resolve("log")).strip();
        assertEquals(0, status, output);
        return output;
    }

    private int run(String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile());
        try (ChildProcess process = ChildProcess.start(builder)) {
            return process.awaitExit(RawClient.WAIT_MS)
                    .orElseThrow(() -> new AssertionError("the script does not exit"));
        }
    }
}
