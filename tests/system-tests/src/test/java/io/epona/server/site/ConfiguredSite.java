package io.epona.server.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.SiteRole;
import io.epona.cluster.AeronAgreement;
import io.epona.demo.LedgerLoad;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.server.cli.EponaCli;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shard.SupervisorThread;
import io.epona.system.jvm.QuickJvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The configuration of one node of a site, which runs in this JVM or as a process. */
final class ConfiguredSite implements AutoCloseable {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(90);

    final int clientPort = Ports.next();
    final int sitePort = Ports.next();
    final Path data;
    private final Path file;
    private final Map<String, Object> settings = new LinkedHashMap<>();
    private final List<SupervisorThread> supervisors = new CopyOnWriteArrayList<>();
    private BrokerNode node;
    private CliProcess process;

    ConfiguredSite(Path directory, String name) {
        data = directory.resolve(name);
        file = directory.resolve(name + ".properties");
        set("data", data).set("port", clientPort).set("site.port", sitePort).set("http.port", -1);
        set("journal.segmentLength", "1MB").set("resumeGraceMs", 60_000);
    }

    /** @param value null removes the setting */
    ConfiguredSite set(String key, Object value) {
        settings.compute(key, (_, _) -> value);
        return this;
    }

    String address() {
        return "127.0.0.1:" + sitePort;
    }

    String writeFile() throws IOException {
        return Files.write(
                        file, settings.entrySet().stream().map(Object::toString).toList())
                .toString();
    }

    BrokerBuilder builder() throws IOException, ConfigException {
        return BrokerConfigurer.builder(ServerConfiguration.read(Path.of(writeFile()), Map.of()));
    }

    void start() throws IOException, ConfigException {
        start(builder());
    }

    void start(BrokerBuilder builder) {
        node = BrokerNode.start(builder, _ -> {});
    }

    /** As {@code epona run} does. Each supervisor stops with its broker. */
    void startWithSupervisor() throws IOException, ConfigException {
        ServerConfiguration configuration = ServerConfiguration.read(Path.of(writeFile()), Map.of());
        node = BrokerNode.start(builder(), broker -> supervisors.add(SupervisorThread.start(broker, configuration)));
    }

    void startProcess() throws IOException {
        startProcess(QuickJvm.options());
    }

    void startProcess(List<String> jvmOptions) throws IOException {
        List<String> options = new ArrayList<>(jvmOptions);
        options.add("-Xmx256m");
        if (settings.containsKey("cluster.members")) {
            options.addAll(AeronAgreement.JVM_FLAGS);
        }
        process = CliProcess.startJvm(options, EponaCli.class.getName(), "run", "--config", writeFile());
    }

    BrokerNode node() {
        return node;
    }

    CliProcess process() {
        return process;
    }

    SiteStatus status() {
        assertEquals(Optional.empty(), node.failure());
        return node.siteStatus().orElseThrow();
    }

    void awaitServing() throws Exception {
        await(
                this::status,
                status -> status.role() == SiteRole.PRIMARY && node.serving().isPresent());
    }

    /** Starts a deployment without the other site. */
    void startAlone() throws Exception {
        start();
        awaitProblem("has no role");
        assertOutcome(0, "role=primary", command("promote --force"));
        awaitServing();
    }

    void awaitFollowing() throws Exception {
        await(this::status, ConfiguredSite::isFollowing);
    }

    static boolean isFollowing(SiteStatus status) {
        return status.role() == SiteRole.STANDBY
                && status.phase() == SitePhase.PASSIVE
                && !status.problem().exists();
    }

    void awaitProblem(String text) throws Exception {
        await(this::status, status -> status.problem().message().contains(text));
    }

    /** Runs a subcommand of {@code epona site} against this node. */
    CliResult command(String line) {
        return CliResult.run("", ("site " + line + " --site " + address()).split(" "));
    }

    static void assertOutcome(int exitCode, String text, CliResult run) {
        assertTrue(run.exitCode() == exitCode && run.toString().contains(text), run::toString);
    }

    static EponaConnectionFactory factory(ConfiguredSite... nodes) {
        return new EponaConnectionFactory(Stream.of(nodes)
                .map(each -> "127.0.0.1:" + each.clientPort)
                .collect(Collectors.joining(",", "epona://", "?connectTimeoutMs=90000&resumeTimeoutMs=90000")));
    }

    static void awaitProgress(LedgerLoad load) throws Exception {
        await(load.progress()::getAsBoolean, Boolean::booleanValue);
    }

    static <T> T await(Callable<T> source, Predicate<T> condition) throws Exception {
        long startNs = System.nanoTime();
        T value = source.call();
        while (!condition.test(value)) {
            assertTrue(System.nanoTime() - startNs < TIMEOUT_NS, "last=" + value);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            value = source.call();
        }
        return value;
    }

    /** Stops the node, or kills its process and prints the log. It can be started again. */
    @Override
    public void close() {
        supervisors.forEach(SupervisorThread::close);
        if (node != null) {
            node.close();
        }
        if (process != null) {
            process.close();
            process.err().forEach(line -> System.out.println(data.getFileName() + ": " + line));
            process = null;
        }
    }
}
