package io.epona.demo;

import io.epona.harness.ChildProcess;
import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.harness.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A primary and its standby as two processes, operated with the commands of the manual. One thread operates them;
 * another may close them concurrently.
 */
final class SitePair implements AutoCloseable {
    private static final long COMMAND_LIMIT_NS = TimeUnit.MINUTES.toNanos(1);

    final Site east;
    final Site west;

    private final String mainClass;
    private final Map<Site, DemoBrokerProcess> processes = new HashMap<>();
    private boolean isClosed;

    record Site(String name, Path data, int port, int sitePort) {
        String siteAddress() {
            return "127.0.0.1:" + sitePort;
        }
    }

    SitePair(String mainClass, Path directory) {
        this.mainClass = mainClass;
        east = new Site("east", directory.resolve("east"), Ports.next(), Ports.next());
        west = new Site("west", directory.resolve("west"), Ports.next(), Ports.next());
    }

    /** Starts east as the primary, and returns once west follows it. */
    void start() throws IOException, InterruptedException {
        DemoBrokerProcess primary = start(east);
        start(west);
        primary.awaitReady();
        awaitRole(west, "standby");
    }

    synchronized DemoBrokerProcess start(Site site) throws IOException {
        if (isClosed) {
            throw new IOException("demo was interrupted");
        }
        Path settings = Files.write(
                site.data().resolveSibling(site.name() + ".properties"),
                List.of(
                        "site.port=" + site.sitePort(),
                        "site.partner=" + (site == east ? west : east).siteAddress(),
                        "site.standby=" + (site == west)));
        processes.put(
                site,
                DemoBrokerProcess.start(new DemoBrokerProcess.Launch(
                        mainClass, site.data(), site.port(), List.of("--config", settings.toString()))));
        return processes.get(site);
    }

    /** A forced promotion may come later than the default time for which a client tries to resume. */
    String uri() {
        return "epona://127.0.0.1:" + east.port() + ",127.0.0.1:" + west.port() + "?resumeTimeoutMs=0";
    }

    synchronized List<String> describe() {
        return List.of(
                "east:   pid=" + processes.get(east).pid() + ", primary",
                "west:   pid=" + processes.get(west).pid() + ", standby",
                "clients connect to " + uri());
    }

    synchronized void kill(Site site) {
        processes.get(site).kill();
    }

    /**
     * Runs {@code epona site} until it succeeds: a site refuses while it lags, or has heard its primary a moment ago.
     * Returns the output.
     */
    String command(Site site, String... arguments) throws IOException, InterruptedException {
        return repeat(site, List.of(arguments), result -> result.exitCode() == 0);
    }

    void awaitRole(Site site, String role) throws IOException, InterruptedException {
        repeat(site, List.of("status"), result -> result.output().contains("role=" + role));
    }

    private String repeat(Site site, List<String> arguments, Predicate<CommandResult> isDone)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("site"));
        command.addAll(arguments);
        command.addAll(List.of("--site", site.siteAddress()));
        long startNs = System.nanoTime();
        CommandResult result = run(command);
        while (!isDone.test(result)) {
            if (System.nanoTime() - startNs > COMMAND_LIMIT_NS) {
                throw new IOException("command keeps failing: command=" + command + " output=" + result.output());
            }
            result = run(command);
        }
        return result.output().strip();
    }

    /** Runs any command of {@code epona}. */
    CommandResult run(List<String> arguments) throws IOException, InterruptedException {
        List<String> command =
                Jdk.javaCommand(DemoBrokerProcess.jvmOptions(List.of("-XX:TieredStopAtLevel=1")), mainClass, arguments);
        return CommandResult.run(ChildProcess.withoutEponaVariables(new ProcessBuilder(command)));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        processes.values().forEach(DemoBrokerProcess::close);
    }
}
