package io.epona.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ChildProcess;
import io.epona.harness.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** One shell into which the steps of a tutorial are typed. It keeps variables and background jobs between them. */
final class TutorialTerminal implements AutoCloseable {
    private static final long COMMAND_TIMEOUT_MS = 1_200_000;
    private static final long BACKGROUND_TIMEOUT_MS = 180_000;
    private static final int PORTS_OF_THREE_NODES = 30;
    private static final String DONE = "the step has succeeded";
    private static final String FAILED = "the step has failed";
    private static final String WILDFLY_PORTS =
            " -Djboss.http.port=0 -Djboss.https.port=0 -Djboss.management.http.port=0";

    private final int port = Ports.nextRange(PORTS_OF_THREE_NODES);
    private final String url = "epona://127.0.0.1:" + port;
    private final ChildProcess shell;

    /** @param programs a directory that comes first on the path */
    TutorialTerminal(Path clone, Path programs) throws IOException {
        ProcessBuilder builder = ChildProcess.withoutEponaVariables(new ProcessBuilder("sh", "-e"));
        Map<String, String> environment = builder.environment();
        ExampleShell.useJavaOfThisBuild(environment);
        environment.put("PATH", programs + File.pathSeparator + environment.get("PATH"));
        environment.keySet().removeIf(name -> name.startsWith("JBOSS_"));
        shell = ChildProcess.start(builder.directory(clone.toFile()).redirectErrorStream(true));
        // After a failure the shell stays alive, because close() finds the jobs as its descendants.
        shell.write("trap 'echo; echo " + FAILED + "; wait' EXIT\n");
    }

    /** Waits until the commands have ended, and until they or the background jobs have printed the expected lines. */
    void run(TutorialStep shown) throws IOException, InterruptedException {
        TutorialStep step = withoutHighPercentiles(shown);
        int start = shell.out().lines().size();
        String negation = step.showsError() ? "! " : "";
        // With the shell's own input, a command could consume the lines after it.
        shell.write(negation + "{\n" + adapt(step.commands().text()) + "\n} </dev/null\n");
        shell.write("[ $? = 0 ]\necho; echo " + DONE + "\n");
        shell.out().await(lines -> lines.lastIndexOf(DONE) >= start || lines.contains(FAILED), COMMAND_TIMEOUT_MS);
        assertTrue(outputFrom(start).contains(DONE), () -> "wrong exit code, or timed out: " + report(step, start));

        shell.out().await(lines -> step.missingIn(outputFrom(start)).isEmpty(), BACKGROUND_TIMEOUT_MS);
        assertEquals(List.of(), step.missingIn(outputFrom(start)), () -> "missing output: " + report(step, start));
        System.out.println(report(step, start));
    }

    List<ProcessHandle> jobs() {
        return shell.handle().descendants().toList();
    }

    /** Chooses free ports, and a rate and a timeout for TLS logins that suit a busy machine. */
    private String adapt(String commands) {
        return commands.replace("epona://127.0.0.1:7667", url)
                .replaceAll("epona run(?! --config)", "$0 --port " + port + " --http-port " + (port + 1))
                .replace("epona init", "epona init --port " + port)
                // The variable is not exported, because Spring Boot would read it, too.
                .replaceAll("epona [a-z]", "EPONA_URL=\\${EPONA_URL:-" + url + "} $0")
                .replace(".env\n", ".env\nEPONA_URL=\"$EPONA_URL&connectTimeoutMs=60000\"\n")
                .replace("standalone.sh", "standalone.sh" + WILDFLY_PORTS)
                .replaceAll("--rate \\d+ --warmup \\d+", "--rate 100 --warmup 5");
    }

    /** At the adapted rate, the latency table has too few samples for p99.9 and p99.99, and must show dashes. */
    private static TutorialStep withoutHighPercentiles(TutorialStep step) {
        List<String> lines = step.expectedLines().stream()
                .map(line -> line.replaceAll("(?:\\| [\\d.]+ ){2}(\\| [\\d.]+ \\| 120,000 \\|)$", "| - | - $1"))
                .toList();
        return new TutorialStep(step.commands(), lines);
    }

    /** Removes the escape sequences for colours, which Maven and WildFly also print into a pipe. */
    private List<String> outputFrom(int start) {
        return shell.out().lines().stream()
                .skip(start)
                .map(line -> line.replaceAll("\\e\\[[\\d;]*m", ""))
                .toList();
    }

    private String report(TutorialStep step, int start) {
        return step.commands() + "\n" + String.join("\n", outputFrom(start));
    }

    /** Kills the shell and its jobs. */
    @Override
    public void close() {
        shell.close();
    }
}
