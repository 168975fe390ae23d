package io.epona.server.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.EponaBroker;
import io.epona.demo.ConditionPoller;
import io.epona.harness.Ports;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.shard.SupervisorState;
import io.epona.server.cli.CliResult;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.shell.BrokerReports;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Brokers with their supervisors as {@code epona run} starts them, but in this JVM. They have the logins of
 * {@link ProductionConditions}.
 */
final class SupervisedShards implements AutoCloseable {
    private static final long TIMEOUT_MS = 60_000;

    private final Path directory;
    private final boolean isTls;
    private final int[] ports = {Ports.next(), Ports.next(), Ports.next()};
    private final Map<Integer, EponaBroker> brokers = new TreeMap<>();
    private final Map<Integer, SupervisorThread> supervisors = new TreeMap<>();

    SupervisedShards(Path directory, boolean isTls) {
        this.directory = directory;
        this.isTls = isTls;
    }

    /** @param changes each is {@code key=value}, or a key or prefix to leave out */
    void start(int shard, String... changes) throws Exception {
        List<String> lines = new ArrayList<>(ProductionConditions.configLines());
        lines.removeIf(line -> !isTls && line.contains("tls."));
        lines.addAll(List.of("port=" + ports[shard], "journal.segmentLength=262144", "data=" + path("data" + shard)));
        for (String change : changes) {
            lines.removeIf(line -> line.startsWith(change.split("=")[0]));
            if (change.contains("=")) {
                lines.add(change);
            }
        }
        ServerConfiguration configuration =
                ServerConfiguration.read(Files.write(directory.resolve("epona.conf"), lines), Map.of());
        brokers.put(shard, BrokerConfigurer.builder(configuration).start());
        supervisors.put(shard, SupervisorThread.start(brokers.get(shard), configuration));
    }

    /** A path in the test's directory, as a setting's value. */
    String path(String name) {
        return directory.resolve(name).toString().replace('\\', '/');
    }

    void startTwo() throws Exception {
        start(0, "shardRequired=true");
        start(1, "shardRequired=true");
        addSecondWithoutAWarning();
        awaitConnected(0, 1);
    }

    /** The command reports its progress if a login takes more than a second, which depends on the machine. */
    void addSecondWithoutAWarning() throws Exception {
        List<String> lines = new ArrayList<>(run(0, "shards add " + address(1)).err());
        lines.removeIf(line -> line.startsWith("waiting, a supervisor is logging in"));
        assertEquals(List.of(), lines);
    }

    EponaBroker broker(int shard) {
        return brokers.get(shard);
    }

    void stop(int shard) {
        supervisors.remove(shard).close();
        brokers.remove(shard).close();
    }

    int port(int shard) {
        return ports[shard];
    }

    String address(int shard) {
        return (isTls ? "epona+tls" : "epona") + "://127.0.0.1:" + ports[shard];
    }

    /** Has options, so that more can follow. */
    String uri(int shard) {
        return isTls ? LoopbackTls.secure("epona://127.0.0.1:" + ports[shard]) : address(shard) + "?heartbeatMs=10000";
    }

    /** Runs a command line as the operator, against shard 0 unless it has a URL, and checks its exit code. */
    CliResult run(int exitCode, String line) {
        List<String> words =
                new ArrayList<>(List.of((line.contains("--url") ? line : line + " --url " + uri(0)).split(" ")));
        words.addAll(Login.OPERATOR.commandOptions());
        CliResult run = CliResult.run("", words.toArray(new String[0]));
        assertEquals(exitCode, run.exitCode(), line + ": " + run);
        return run;
    }

    /** Reads a shard's report. The connection does not route, so it cannot settle a commit in place of a supervisor. */
    ShardRow report(int shard) {
        try (EponaAdmin admin =
                EponaAdmin.connect(uri(shard) + "&shardRouting=0", Login.MONITOR.user(), Login.PASSWORD)) {
            return BrokerReports.list(admin, ReportType.SHARD, "").getFirst();
        } catch (JMSException e) {
            throw new AssertionError("shard cannot be read: shard=" + shard, e);
        }
    }

    SupervisorState state(int shard) {
        return brokers.get(shard).supervisedShard().state();
    }

    void awaitConnected(int... shards) throws InterruptedException {
        for (int shard : shards) {
            await("supervisor is connected: shard=" + shard, () -> state(shard).isConnected());
        }
    }

    static void await(String what, BooleanSupplier condition) throws InterruptedException {
        ConditionPoller.expect(what, condition, TIMEOUT_MS);
    }

    @Override
    public void close() {
        supervisors.values().forEach(SupervisorThread::close);
        brokers.values().forEach(EponaBroker::close);
    }
}
