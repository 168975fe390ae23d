package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.appserver.ApplicationServerDemoSettings;
import io.epona.demo.appserver.OrderProcessingScenario;
import io.epona.harness.Ports;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks WildFly for leaks when application and adapter are redeployed repeatedly through its CLI. */
class RedeploymentIT {
    private static final int ROUNDS = 50;
    private static final int ORDERS = 200;
    private static final Pattern RESULT = Pattern.compile("\"result\" => (\\d+)");
    /** The server's recovery retains the previous adapter until its next pass. */
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private static final String NO_SCANS =
            "/subsystem=deployment-scanner/scanner=default:write-attribute(name=scan-enabled,value=false)";
    private static final String ROUND = String.join(
            "\n",
            "/deployment=orders.jar:undeploy",
            "/deployment=epona.rar:undeploy",
            "/deployment=epona.rar:deploy",
            "/deployment=orders.jar:deploy");
    private static final List<String> COUNT = List.of(
            "/core-service=platform-mbean/type=memory:gc",
            "/core-service=platform-mbean/type=memory:gc",
            "/core-service=platform-mbean/type=threading:read-attribute(name=thread-count)",
            "/core-service=platform-mbean/type=class-loading:read-attribute(name=loaded-class-count)");

    @TempDir
    Path directory;

    private final Path home = Path.of(System.getProperty("epona.wildfly"));
    private int port;

    /** The resources that server and broker hold. */
    private record ResourceUsage(int threads, int classes, int sockets) {
        /** Allows for growing pools and the server's own classes; one leaked adapter would exceed the margin. */
        boolean isWithinMarginOf(ResourceUsage first) {
            return threads <= first.threads + 10 && classes <= first.classes + 500 && sockets <= first.sockets;
        }
    }

    private String administer(List<String> commands) throws Exception {
        Path script = Files.write(directory.resolve("commands.cli"), commands);
        Path output = directory.resolve("commands.out");
        ProcessBuilder builder = new ProcessBuilder(
                home.resolve("bin").resolve("jboss-cli.sh").toString(),
                "--connect",
                "--controller=remote+http://127.0.0.1:" + port,
                "--file=" + script);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        int exitCode = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start()
                .waitFor();
        String text = Files.readString(output);
        assertEquals(0, exitCode, text);
        return text;
    }

    private ResourceUsage count() throws Exception {
        List<Integer> results = RESULT.matcher(administer(COUNT))
                .results()
                .map(result -> Integer.valueOf(result.group(1)))
                .toList();
        return new ResourceUsage(results.get(0), results.get(1), sockets());
    }

    private static int sockets() throws IOException {
        int count = 0;
        for (ProcessHandle child : ProcessHandle.current().descendants().toList()) {
            Path files = Path.of("/proc", Long.toString(child.pid()), "fd");
            if (Files.isDirectory(files)) {
                try (DirectoryStream<Path> open = Files.newDirectoryStream(files, RedeploymentIT::isSocket)) {
                    for (Path socket : open) {
                        count++;
                    }
                }
            }
        }
        return count;
    }

    private static boolean isSocket(Path file) throws IOException {
        try {
            return Files.readSymbolicLink(file).toString().startsWith("socket:");
        } catch (NoSuchFileException e) {
            // It was closed meanwhile.
            return false;
        }
    }

    @Test
    void shouldLeakNothingInFiftyRedeployments() throws Exception {
        ApplicationServerDemoSettings settings = WildFlyIT.settings(ORDERS);
        port = Ports.next();
        StringWriter output = new StringWriter();
        try (OrderProcessingScenario scenario = new OrderProcessingScenario(settings)) {
            scenario.startBroker();
            scenario.prepare();
            // Soft references would keep classes until memory is short.
            scenario.startServer("-Djboss.management.http.port=" + port, "-XX:SoftRefLRUPolicyMSPerMB=0");
            scenario.send();
            scenario.receive(ORDERS);
            administer(List.of(NO_SCANS, ROUND));
            ResourceUsage first = count();

            administer(Collections.nCopies(ROUNDS - 1, ROUND));

            long startNs = System.nanoTime();
            ResourceUsage last = count();
            while (!last.isWithinMarginOf(first) && System.nanoTime() - startNs < TIMEOUT_NS) {
                last = count();
            }
            String found = "first=" + first + " last=" + last;
            System.out.println(found);
            assertTrue(last.isWithinMarginOf(first), found);
            scenario.finish();
            assertTrue(scenario.report(new PrintWriter(output)), output::toString);
        }
    }
}
