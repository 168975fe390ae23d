package io.epona.server.alert;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.CommandResult;
import io.epona.harness.Jdk;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.certificate.LocalCertificateAuthority;
import io.epona.system.jms.integrity.DiskDamage;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/** Faults of a broker's process, disk and files, and of service discovery. */
final class HostFaults {
    private static final String PENDING_BYTES = "epona_journal_pending_bytes";
    private static final String DURABLE_POSITION = "epona_journal_durable_position_bytes";

    private HostFaults() {}

    static void killOther(MonitoredDeployment deployment) {
        kill(deployment, deployment.other());
    }

    static void kill(MonitoredDeployment deployment, ScrapedBroker broker) {
        broker.kill();
        deployment.onRepair(broker::restart);
    }

    static void restartOther(MonitoredDeployment deployment) throws IOException {
        deployment.other().restart();
    }

    static void dropTargets(MonitoredDeployment deployment) {
        deployment.targets.clear();
        deployment.onRepair(() -> deployment.targets.addAll(deployment.brokers));
    }

    static void neverDiscoverTargets(MonitoredDeployment deployment) {
        dropTargets(deployment);
        deployment.resetHistory();
    }

    static void suspendEventLoop(MonitoredDeployment deployment) throws Exception {
        deployment.onRepair(deployment.serving().suspend("epona-broker[-\\d]*"));
    }

    static void hangDisks(MonitoredDeployment deployment) throws IOException {
        sendWithSyncDelay(deployment, deployment.brokers, Long.MAX_VALUE);
    }

    static void hangOtherDisk(MonitoredDeployment deployment) throws IOException {
        sendWithSyncDelay(deployment, List.of(deployment.other()), Long.MAX_VALUE);
    }

    /** Starts the history during the hang, so that the durable position has a trend only if it still advances. */
    static void stallJournal(MonitoredDeployment deployment) throws Exception {
        hangDisks(deployment);
        MonitoredDeployment.awaitAbove(deployment.serving(), PENDING_BYTES, 0);
        MonitoredDeployment.await(
                "the durable position stands still",
                () -> hasProgress(deployment.serving()),
                hasProgress -> !hasProgress);
        deployment.resetHistory();
    }

    private static boolean hasProgress(ScrapedBroker broker) {
        double position = broker.metric(DURABLE_POSITION);
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        return broker.metric(DURABLE_POSITION) != position;
    }

    /** Also checks that the metrics tell a slow disk from one that hangs. */
    static void slowDownDisk(MonitoredDeployment deployment) throws Exception {
        ScrapedBroker broker = deployment.serving();
        sendWithSyncDelay(deployment, List.of(broker), 600);
        MonitoredDeployment.awaitAbove(broker, PENDING_BYTES, 0);
        MonitoredDeployment.awaitAbove(broker, DURABLE_POSITION, broker.metric(DURABLE_POSITION));
    }

    static void slowDownOtherDisk(MonitoredDeployment deployment) throws IOException {
        sendWithSyncDelay(deployment, List.of(deployment.other()), 2_000);
    }

    /** Keeps sending until the repair, since an idle broker does not sync. */
    private static void sendWithSyncDelay(MonitoredDeployment deployment, List<ScrapedBroker> brokers, long delayMs)
            throws IOException {
        JMSContext context = deployment.onRepair(
                new EponaConnectionFactory(deployment.serving().uri() + "?resumeTimeoutMs=1000").createContext());
        Runnable send = () -> context.createProducer().send(context.createQueue("sink"), "text");
        send.run();
        for (ScrapedBroker broker : brokers) {
            broker.disk.delaySyncs(delayMs);
        }
        // A failover ends the sends with an exception, which the test does not depend on.
        ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();
        sender.scheduleWithFixedDelay(send, 0, 100, TimeUnit.MILLISECONDS);
        deployment.onRepair(() -> {
            sender.shutdown();
            assertTrue(sender.awaitTermination(1, TimeUnit.MINUTES));
        });
    }

    static void hangRecovery(MonitoredDeployment deployment) throws IOException {
        deployment.serving().disk.delaySyncs(Long.MAX_VALUE);
        deployment.serving().restart();
    }

    static void shrinkOtherDisk(MonitoredDeployment deployment) throws IOException {
        deployment.other().disk.setFreeSpace(5L << 30);
    }

    static void fillDisks(MonitoredDeployment deployment) throws IOException {
        for (ScrapedBroker broker : deployment.brokers) {
            // A node has a larger reserve, and leaves its cluster if it has no space at all.
            broker.disk.setFreeSpace(broker.metric("epona_cluster_members") > 0 ? 100 << 20 : 0);
        }
        // A leader that notices its full disk before the others do steps down.
        deployment.tryRun("send queue://sink --count 60 --size 100000 --url " + deployment.failoverUri());
    }

    static void failSegmentRemovals(MonitoredDeployment deployment) throws Exception {
        failSegmentRemovals(deployment, deployment.brokers);
    }

    static void failOtherSegmentRemovals(MonitoredDeployment deployment) throws Exception {
        failSegmentRemovals(deployment, List.of(deployment.other()));
    }

    /** Writes several segments of garbage, at a pace that a standby can follow. */
    private static void failSegmentRemovals(MonitoredDeployment deployment, List<ScrapedBroker> brokers)
            throws Exception {
        for (ScrapedBroker broker : brokers) {
            broker.disk.failSegmentRemovals();
        }
        for (int i = 0; i < 12; i++) {
            deployment.run("send queue://sink --count 10 --size 100000");
            deployment.run("destinations delete queue://sink --force");
            awaitStandby(deployment);
        }
    }

    private static void awaitStandby(MonitoredDeployment deployment) throws Exception {
        MonitoredDeployment.await(
                "no standby lags",
                () -> deployment.serving().metric("epona_site_lag_bytes"),
                lag -> lag.isNaN() || lag == 0);
    }

    /** Only the first segment can be damaged, so this must come before the faults that fill it. */
    static void damageJournal(MonitoredDeployment deployment) throws Exception {
        String queue = ClientFaults.createQueue(deployment);
        String body = "body of " + queue;
        try (JMSContext context = deployment.connect("app", JMSContext.AUTO_ACKNOWLEDGE)) {
            context.createProducer().send(context.createQueue(queue), body);
        }
        // After a restart the broker reads the message from the file, unless it caches that part for its standby.
        deployment.run("send queue://sink --count 15 --size 100000");
        awaitStandby(deployment);
        deployment.restart();
        DiskDamage.BODY.apply(deployment.serving().file("data"), body);
        // The consumer stays open, since a busy broker may take long to read the message.
        JMSContext reader = deployment.connect("app", JMSContext.AUTO_ACKNOWLEDGE);
        reader.createConsumer(reader.createQueue(queue)).setMessageListener(_ -> {});
    }

    static void damageOnlyCopy(MonitoredDeployment deployment) throws Exception {
        damageJournal(deployment);
        deployment.onRepair(() -> {
            deployment.run("destinations delete queue://epona.quarantine --force");
            // A backup makes the broker drop the damaged segment.
            deployment.tryRun("backup " + deployment.directory.resolve("after-damage"));
            Path segment = deployment.serving().file("data/journal/0000000000000000.epj");
            MonitoredDeployment.await(
                    "the damaged segment is dropped", () -> Files.notExists(segment), Boolean::booleanValue);
            deployment.restart();
        });
    }

    static void installCertificate(MonitoredDeployment deployment, int days) throws Exception {
        Path issued = deployment.authority.issueToHost("expiring", LocalCertificateAuthority.LOOPBACK_NAMES, days);
        deployment.overwrite(deployment.other().file("broker.pem"), Files.readString(issued));
    }

    static void breakUsersFile(MonitoredDeployment deployment) throws IOException {
        deployment.overwrite(deployment.serving().file("users"), "invalid");
    }

    static void breakOtherUsersFile(MonitoredDeployment deployment) throws IOException {
        deployment.overwrite(deployment.other().file("users"), "invalid");
    }

    static void lowerFileLimit(MonitoredDeployment deployment) throws Exception {
        ScrapedBroker broker = deployment.other();
        double former = broker.metric("process_max_fds");
        deployment.onRepair(() -> setFileLimit(broker, former));
        setFileLimit(broker, broker.metric("process_open_fds") / 0.93);
    }

    private static void setFileLimit(ScrapedBroker broker, double limit) throws IOException, InterruptedException {
        CommandResult.run("prlimit", "--pid=" + broker.pid(), "--nofile=" + (long) limit + ":")
                .requireSuccess();
    }

    static void collectGarbage(MonitoredDeployment deployment) throws IOException {
        Path commands = Files.writeString(deployment.directory.resolve("commands"), "GC.run\n".repeat(30));
        String pid = Long.toString(deployment.other().pid());
        AtomicBoolean isRepaired = new AtomicBoolean();
        deployment.inBackground(() -> {
            while (!isRepaired.get()) {
                assertDoesNotThrow(() -> CommandResult.run(Jdk.tool("jcmd"), pid, "-f", commands.toString())
                        .requireSuccess());
            }
        });
        deployment.onRepair(() -> isRepaired.set(true));
    }
}
