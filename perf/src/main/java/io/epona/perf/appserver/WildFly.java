package io.epona.perf.appserver;

import io.epona.harness.ChildProcess;
import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.harness.Ports;
import io.epona.harness.ProcessOutput;
import io.epona.perf.provider.FsyncDelay;
import io.epona.perf.provider.ProviderException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A private installation of WildFly on loopback, which changes nothing in its distribution. Not thread-safe. */
final class WildFly implements AutoCloseable {
    private static final long TIMEOUT_MS = 300_000;
    private static final int PROBLEM_LINES = 10;
    private static final String STARTED = "WFLYSRV0025";
    private static final String STARTED_WITH_ERRORS = "WFLYSRV0026";

    private final Path home;
    private final int httpPort = Ports.next();
    private final int managementPort = Ports.next();
    private final FsyncDelay fsyncs = new FsyncDelay();
    private volatile ChildProcess process;
    private int startCount;

    WildFly(Path distribution, Path home) throws IOException {
        this.home = home;
        for (String directory : List.of("bin", "standalone/configuration")) {
            copyFiles(distribution.resolve(directory), home.resolve(directory));
        }
        Files.createDirectories(home.resolve("modules"));
        Files.createDirectories(deployments());
        for (String shared : List.of("jboss-modules.jar", "modules/system", "welcome-content")) {
            Files.createSymbolicLink(home.resolve(shared), distribution.resolve(shared));
        }
    }

    /** Copies the files directly in a directory, and makes the scripts executable. */
    static void copyFiles(Path source, Path target) throws IOException {
        Files.createDirectories(target);
        try (DirectoryStream<Path> files = Files.newDirectoryStream(source, Files::isRegularFile)) {
            for (Path file : files) {
                Path copy = Files.copy(file, target.resolve(file.getFileName()));
                copy.toFile().setExecutable(copy.toString().endsWith(".sh"));
            }
        }
    }

    Path home() {
        return home;
    }

    Path deployments() {
        return home.resolve("standalone/deployments");
    }

    int httpPort() {
        return httpPort;
    }

    FsyncDelay fsyncs() {
        return fsyncs;
    }

    /** Runs a script below the home directory to its end. */
    void run(String script, String... arguments) throws IOException, InterruptedException {
        ProcessBuilder command = command(script, "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC", arguments);
        CommandResult.run(command).requireSuccess();
    }

    private ProcessBuilder command(String script, String jvmOptions, String... arguments) {
        ProcessBuilder builder = new ProcessBuilder(home.resolve(script).toString()).directory(home.toFile());
        builder.command().addAll(List.of(arguments));
        builder.environment().keySet().removeIf(name -> name.startsWith("JBOSS_"));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_OPTS", jvmOptions);
        return ChildProcess.withoutEponaVariables(builder);
    }

    /** Runs management commands before the server is started. */
    void configure(String commands) throws IOException, InterruptedException {
        runCli("embed-server --server-config=standalone.xml\n" + commands);
    }

    private void runCli(String commands) throws IOException, InterruptedException {
        Path file = Files.writeString(home.resolve("commands.cli"), commands);
        run("bin/jboss-cli.sh", "--timeout=" + TIMEOUT_MS, "--file=" + file);
    }

    /** Blocks until everything is deployed. */
    void start() throws IOException, InterruptedException, ProviderException {
        ProcessBuilder builder = command(
                "bin/standalone.sh",
                "-Xms1g -Xmx1g -XX:MetaspaceSize=256m " + String.join(" ", Jdk.jitOptions()),
                "-Djboss.http.port=" + httpPort,
                "-Djboss.https.port=0",
                "-Djboss.management.http.port=" + managementPort);
        builder.environment().putAll(fsyncs.prepare(home));
        process = ChildProcess.start(builder, home.resolve("output.log"));
        awaitStart();
        FsyncDelay.requireLoaded("wildfly", process.pid());
    }

    /** Sets system properties, and restarts the server's services. Its JVM keeps the code that it has compiled. */
    void reload(Map<String, ?> properties) throws IOException, InterruptedException {
        StringBuilder commands = new StringBuilder("connect 127.0.0.1:" + managementPort + "\n");
        properties.forEach(
                (name, value) -> commands.append("/system-property=" + name + ":add(value=\"" + value + "\")\n"));
        runCli(commands + "reload\n");
        awaitStart();
    }

    private void awaitStart() throws IOException, InterruptedException {
        startCount++;
        ProcessOutput out = process.out();
        out.await(lines -> count(lines, STARTED) + count(lines, STARTED_WITH_ERRORS) == startCount, TIMEOUT_MS);
        if (count(out.lines(), STARTED) < startCount) {
            throw new IOException("WildFly did not start: output=" + out.text());
        }
    }

    private static long count(List<String> lines, String code) {
        return lines.stream().filter(line -> line.contains(code)).count();
    }

    /** The last warnings and errors in the server's log. */
    List<String> problems() {
        List<String> lines = process.out().lines().stream()
                .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                .toList();
        return lines.subList(Math.max(0, lines.size() - PROBLEM_LINES), lines.size());
    }

    /** Shuts down gracefully, which returns unacknowledged messages to their queues. */
    void stop() throws IOException, InterruptedException {
        process.handle().children().forEach(ProcessHandle::destroy);
        if (process.awaitExit(TIMEOUT_MS).isEmpty()) {
            throw new IOException("WildFly did not stop: problems=" + problems());
        }
    }

    /** Kills the server. Any thread may call this method. */
    @Override
    public void close() {
        if (process != null) {
            process.close();
        }
    }
}
