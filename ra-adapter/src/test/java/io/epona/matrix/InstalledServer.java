package io.epona.matrix;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.DirectoryTreeOperations;
import io.epona.harness.ChildProcess;
import io.epona.harness.CommandResult;
import io.epona.harness.Ports;
import io.epona.testing.ManualBlock;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.shrinkwrap.api.Archive;
import org.jboss.shrinkwrap.api.exporter.ZipExporter;

/**
 * A fresh copy of the application server that the system properties {@code epona.server} and {@code epona.server.home}
 * name, and its process. It runs on the test's JDK. Confined to one thread.
 */
public final class InstalledServer implements Closeable {
    public static final String NAME = System.getProperty("epona.server");

    /** Whether the server has Java EE 8, so that archives are converted for it. */
    public static final boolean IS_JAVAX = "wildfly26".equals(NAME);

    static final String QUICK_JVM = "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private static final Path PAGES = Path.of("../docs/guide");
    /** An older server needs Java 17. The tests, which start brokers, stay on their own Java. */
    private static final Path JAVA_HOME = Path.of(System.getProperty("epona.java17", System.getProperty("java.home")));

    private final ServerProduct product = ServerProduct.named(NAME);
    private final int httpPort = Ports.next();
    private final int debugPort = Ports.next();
    private final Map<String, String> environment;
    private final Path home;
    private final Path log;
    private ChildProcess process;

    /**
     * Copies the server, and the adapters as Epona's archive has them.
     *
     * @param variables the environment variables that the setup uses
     */
    public InstalledServer(Path directory, Path logs, Map<String, String> variables) throws Exception {
        home = directory.resolve("server");
        log = logs.resolve("server.log");
        DirectoryTreeOperations.copy(Path.of(System.getProperty("epona.server.home")), home);
        new WildFlyInstaller(directory);
        if (IS_JAVAX) {
            Path adapter = Path.of(System.getProperty("epona.javaxAdapter"));
            Files.copy(
                    adapter, Files.createDirectory(directory.resolve("javax")).resolve(adapter.getFileName()));
        }
        // Soft references would keep class loaders until memory is short.
        String options = QUICK_JVM + " -Xms256m -Xmx768m -XX:MetaspaceSize=256m -XX:ReservedCodeCacheSize=128m"
                + " -XX:SoftRefLRUPolicyMSPerMB=0 -Duser.language=en"
                + " -agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:" + debugPort;
        environment = new HashMap<>(variables);
        environment.putAll(product.isolate(home, httpPort, options));
        environment.put("EPONA_HOME", directory.toString());
        environment.put("JAVA_HOME", JAVA_HOME.toString());
        environment.put("PATH", JAVA_HOME.resolve("bin") + ":" + System.getenv("PATH"));
    }

    /** Returns a directory for logs that outlives the test. */
    public static Path emptyLogDirectory(String test) throws IOException {
        Path logs = Path.of(System.getProperty("epona.server.logs"), NAME + "-" + test);
        DirectoryTreeOperations.delete(logs);
        return Files.createDirectories(logs);
    }

    /** The manual's shell commands that install the adapter and add the database. */
    String setupCommands() throws IOException {
        StringBuilder script = new StringBuilder();
        for (String heading : product.headings()) {
            script.append(commands(heading));
        }
        return script.toString();
    }

    private static String commands(String heading) throws IOException {
        String commands = ManualBlock.readAll(PAGES, "servers.md").stream()
                .filter(block -> block.section().endsWith("#" + heading))
                .filter(block -> block.language().equals("sh"))
                .map(block -> block.text() + "\n")
                .collect(Collectors.joining());
        assertFalse(commands.isEmpty(), "page has no commands: heading=" + heading);
        return commands;
    }

    private ChildProcess shell(String script, Path output) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script).directory(home.toFile());
        // These would lead the scripts to another installation.
        builder.environment().keySet().removeIf(name -> name.matches("(EPONA_|JBOSS_|WLP_|CATALINA_|AS_|PG).*"));
        builder.environment().putAll(environment);
        return ChildProcess.start(builder, output);
    }

    /** Runs a shell script in the server's home directory. */
    public void run(String script) throws Exception {
        try (ChildProcess shell = shell(script, log.resolveSibling("commands.log"))) {
            shell.closeInput();
            assertEquals(0, shell.awaitExit(Eventually.TIMEOUT_MS).orElse(-1), shell.out()::text);
            // A script of asadmin continues after a failure.
            assertFalse(shell.out().text().contains(" failed."), shell.out()::text);
        }
    }

    /** Runs the script that configures the server, and leaves the server stopped. */
    public void setUp(String script) throws Exception {
        if (product.isSetUpOnline()) {
            start();
        }
        run(script);
        close();
    }

    /** Blocks until the server has started. */
    public void start() throws Exception {
        process = shell(product.startCommand(), log);
        awaitOutput(0, product.logPatterns().started());
    }

    /** Blocks until it is safe to deploy an application to a server that has just started. */
    void awaitRecovery() throws Exception {
        Optional<String> thread = product.recoveryThread();
        if (thread.isPresent()) {
            Eventually.await("end of recovery", () -> diagnose("Thread.print"), dump -> !dump.contains(thread.get()));
        }
    }

    /** The output since the last start. */
    public String output() {
        return process.out().text();
    }

    /** Waits for a regular expression to occur in the {@link #output} after an offset. */
    public void awaitOutput(int offset, String expression) throws Exception {
        Pattern pattern = Pattern.compile(expression);
        Eventually.await(
                expression + " in " + log,
                () -> {
                    assertTrue(process.isAlive(), "server has exited: log=" + log);
                    return pattern.matcher(output()).find(offset);
                },
                isFound -> isFound);
    }

    /** Writes an archive into the server's home directory. */
    public Path export(Archive<?> archive) throws IOException {
        try (InputStream zip = archive.as(ZipExporter.class).exportAsInputStream()) {
            byte[] content = zip.readAllBytes();
            return Files.write(home.resolve(archive.getName()), IS_JAVAX ? JavaxConverter.archive(content) : content);
        }
    }

    /** Blocks until the server has deployed the archive. */
    public void deploy(Archive<?> archive) throws Exception {
        int offset = output().length();
        Files.move(export(archive), deployed(archive));
        awaitOutput(offset, product.logPatterns().deployed().formatted(applicationName(archive)));
    }

    /** Blocks until the server has undeployed the archive. */
    public void undeploy(Archive<?> archive) throws Exception {
        int offset = output().length();
        Files.delete(deployed(archive));
        awaitOutput(offset, product.logPatterns().undeployed().formatted(applicationName(archive)));
        // TomEE deletes the unpacked copy last.
        Path unpacked = deployed(archive).resolveSibling(applicationName(archive));
        Eventually.await("deletion", () -> unpacked, Files::notExists);
    }

    private Path deployed(Archive<?> archive) {
        return home.resolve(product.deployments()).resolve(archive.getName());
    }

    private static String applicationName(Archive<?> archive) {
        return archive.getName().replaceFirst("\\.\\w+$", "");
    }

    int httpPort() {
        return httpPort;
    }

    int debugPort() {
        return debugPort;
    }

    /** Runs diagnostic commands of {@code jcmd} in the server's JVM, and returns their output. */
    public String diagnose(String... commands) throws Exception {
        ProcessHandle jvm = Stream.concat(
                        Stream.of(process.handle()), process.handle().descendants())
                .filter(each -> each.children().findAny().isEmpty())
                .findFirst()
                .orElseThrow();
        Path script = Files.write(home.resolve("jcmd.txt"), List.of(commands));
        return CommandResult.run(
                        JAVA_HOME.resolve("bin/jcmd").toString(), Long.toString(jvm.pid()), "-f", script.toString())
                .requireSuccess();
    }

    /** Kills the server with SIGKILL. It can be started again. */
    public void kill() {
        process.close();
    }

    @Override
    public void close() {
        if (process != null) {
            kill();
        }
    }
}
