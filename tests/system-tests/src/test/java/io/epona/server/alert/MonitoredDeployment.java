package io.epona.server.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.server.certificate.LocalCertificateAuthority;
import io.epona.server.cli.CliResult;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** The processes of a topology, the alerts that their scrapes raise, and the faults to undo. For one thread. */
final class MonitoredDeployment {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(90);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    final List<ScrapedBroker> brokers = new ArrayList<>();

    /** The brokers that service discovery lists. */
    final List<ScrapedBroker> targets = new ArrayList<>();

    final Path directory;
    final LocalCertificateAuthority authority;

    private final Deque<AutoCloseable> repairs = new ArrayDeque<>();
    private ScrapedBroker serving;
    private Scrape baseline;

    MonitoredDeployment(Path directory) throws Exception {
        this.directory = directory;
        authority = LocalCertificateAuthority.in(directory.resolve("certificates"), "CN=test");
    }

    void start(Topology topology) throws Exception {
        Path certificate = authority.issueToHost("broker", LocalCertificateAuthority.LOOPBACK_NAMES, 100);
        for (int i = 0; i < topology.processCount; i++) {
            brokers.add(new ScrapedBroker(directory.resolve("n" + i), certificate));
        }
        targets.addAll(brokers);
        switch (topology) {
            case CLUSTER -> configureCluster(brokers);
            case SHARDS ->
                brokers.forEach(shard -> configureLogin(shard, "shards").set("shardRequired", true));
            case SITES, STANDBY_CLUSTER -> configureSites(brokers.getFirst(), brokers.subList(1, brokers.size()));
            default -> {}
        }
        restart();
        if (topology == Topology.SHARDS) {
            run("shards add " + other().uri());
            run("shards move queue://partitioned --to all");
        }
    }

    private void configureCluster(List<ScrapedBroker> nodes) {
        for (ScrapedBroker node : nodes) {
            node.set("cluster.members", addresses(nodes, each -> each.clusterPort))
                    .set("cluster.node", nodes.indexOf(node));
            node.set("cluster.tls.certificate", node.file("broker.pem"))
                    .set("cluster.tls.trust", authority.certificate());
            // An election on a busy machine would take the leadership from the node that has the fault.
            node.set("cluster.heartbeatTimeoutMs", 3_000);
        }
    }

    private void configureSites(ScrapedBroker primary, List<ScrapedBroker> standby) throws Exception {
        for (ScrapedBroker broker : brokers) {
            configureLogin(broker, "site").set("site.port", broker.sitePort).set("site.standby", broker != primary);
            broker.set(
                    "site.partner", addresses(broker == primary ? standby : List.of(primary), each -> each.sitePort));
            broker.set("site.tls.trust", authority.certificate()).set("site.maxLag", "4MB");
        }
        if (standby.size() > 1) {
            // A standby must bootstrap as a single broker before it can grow into a cluster.
            primary.restart();
            standby.getFirst().restart();
            awaitAbove(standby.getFirst(), "epona_site_role{role=\"standby\"", 0);
            configureCluster(standby);
        }
    }

    private static ScrapedBroker configureLogin(ScrapedBroker broker, String prefix) {
        return broker.set(prefix + ".user", "ops").set(prefix + ".passwordFile", ProductionConditions.passwordFile());
    }

    private static String addresses(List<ScrapedBroker> nodes, ToIntFunction<ScrapedBroker> port) {
        return nodes.stream().map(node -> "127.0.0.1:" + port.applyAsInt(node)).collect(Collectors.joining(","));
    }

    void restart() throws Exception {
        brokers.forEach(ScrapedBroker::kill);
        for (ScrapedBroker broker : brokers) {
            broker.restart();
        }
        await("a broker serves", this::findServing, Boolean::booleanValue);
    }

    private boolean findServing() {
        if (!brokers.stream().allMatch(broker -> broker.metric("up") == 1)) {
            return false;
        }
        serving = brokers.stream()
                .filter(broker -> broker.metric("epona_start_time_seconds") > 0)
                .findFirst()
                .orElse(null);
        return serving != null;
    }

    /** The single broker, the leader, shard 0 or the primary, before the fault. */
    ScrapedBroker serving() {
        return serving;
    }

    /** A follower, shard 1 or the standby; the single broker if there is no other. */
    ScrapedBroker other() {
        return brokers.stream().filter(broker -> broker != serving).findFirst().orElse(serving);
    }

    /** Like the serving broker's URI, but with all nodes of its cluster. */
    String failoverUri() {
        return serving.metric("epona_cluster_members") > 0
                ? "epona://" + addresses(brokers, node -> node.port)
                : serving.uri();
    }

    /** Runs a command line as an administrator, against the serving broker unless it has a URL. */
    CliResult tryRun(String line) {
        List<String> words =
                new ArrayList<>(List.of((line.contains("--url") ? line : line + " --url " + serving.uri()).split(" ")));
        words.addAll(List.of("--user=ops", "--password-file=" + ProductionConditions.passwordFile()));
        return CliResult.run("", words.toArray(new String[0]));
    }

    /** Like {@link #tryRun}, for a command that must succeed. */
    void run(String line) {
        CliResult result = tryRun(line);
        assertEquals(0, result.exitCode(), () -> line + ": " + result);
    }

    /** Connects to the serving broker until the repair. */
    JMSContext connect(String user, int sessionMode) {
        return onRepair(new EponaConnectionFactory(serving.uri()).createContext(user, Login.PASSWORD, sessionMode));
    }

    /** Makes a call that a fault may block. The repair waits for its end. */
    void inBackground(Runnable call) {
        FutureTask<Void> task = new FutureTask<>(call, null);
        new Thread(task, "blocked-call").start();
        onRepair(() -> task.get(TIMEOUT_NS, TimeUnit.NANOSECONDS));
    }

    /** Replaces the content of a file until the repair. */
    void overwrite(Path file, String text) throws IOException {
        String former = Files.readString(file);
        onRepair(() -> Files.writeString(file, former));
        Files.writeString(file, text);
    }

    <T extends AutoCloseable> T onRepair(T step) {
        repairs.push(step);
        return step;
    }

    /** Repairs the disks, and then runs the steps of {@link #onRepair} in reverse order. */
    void repair() throws Exception {
        for (ScrapedBroker broker : brokers) {
            broker.disk.repair();
        }
        while (!repairs.isEmpty()) {
            repairs.pop().close();
        }
    }

    /** Makes a new scrape the only history that the rules see. */
    void resetHistory() {
        baseline = Scrape.of(targets);
    }

    /** Waits until the state of the deployment would raise no alert, however long it lasted. */
    void awaitNoAlert() throws Exception {
        await("no alert fires", this::alertsAtRest, Set::isEmpty);
    }

    private Set<String> alertsAtRest() throws Exception {
        await("a broker serves", this::findServing, Boolean::booleanValue);
        resetHistory();
        Set<String> alerts = AlertRules.firing(baseline, baseline, "", directory);
        if (alerts.contains("EponaQueueWithoutConsumer") && !alerts.contains("EponaQuarantine")) {
            // The messages that earlier cases left behind raise this alert once they are five minutes old.
            for (String queue : baseline.nonEmptyQueues()) {
                System.out.println("purged leftover messages: " + tryRun("messages purge " + queue));
            }
        }
        if (alerts.equals(Set.of("EponaBackupTooOld"))) {
            // A restart or failover resets the time of the last backup.
            tryRun("backup " + Files.createTempDirectory(directory, "backup"));
        }
        return alerts;
    }

    /** Waits until two scrapes in a row raise these alerts, since one may catch a state that does not last. */
    void awaitAlerts(List<String> wanted, String trend) throws Exception {
        Callable<Set<String>> firing = () -> AlertRules.firing(baseline, Scrape.of(targets), trend, directory);
        Set<String> alerts = await(
                wanted.toString(),
                () -> {
                    Set<String> first = firing.call();
                    return first.containsAll(wanted) ? firing.call() : first;
                },
                names -> names.containsAll(wanted));
        System.out.println("alert fires: wanted=" + wanted + " all=" + alerts);
    }

    static <T> T await(String what, Callable<T> source, Predicate<T> condition) throws Exception {
        long startNs = System.nanoTime();
        T value = source.call();
        while (!condition.test(value)) {
            assertTrue(System.nanoTime() - startNs < TIMEOUT_NS, "timed out: wanted=" + what + " last=" + value);
            LockSupport.parkNanos(POLL_NS);
            value = source.call();
        }
        return value;
    }

    static void awaitAbove(ScrapedBroker broker, String metric, double bound) throws Exception {
        await(metric + ">" + bound, () -> broker.metric(metric), value -> value > bound);
    }
}
