package io.epona.system.fault;

import static io.epona.jms.admin.NumberedBacklog.RULE;
import static io.epona.jms.admin.NumberedBacklog.counts;
import static io.epona.jms.admin.NumberedBacklog.range;
import static io.epona.jms.admin.NumberedBacklog.receive;
import static io.epona.jms.admin.NumberedBacklog.send;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.epona.broker.EponaBroker;
import io.epona.demo.ConditionPoller;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.EponaUri;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.wire.TransferOutcome;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.EponaCli;
import io.epona.system.release.ReleasedBuild;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.production.SmallDisk;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.ResourceAllocationRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Hands a backlog between an embedded shard 0 and a shard 1 of real processes, which is full, fails over, or has an
 * older build.
 */
@Extended
class HandoverFaultSystemTest {
    private static final MoveOptions PATIENT = new MoveOptions(Duration.ofSeconds(90), false, _ -> {});
    private static final MoveOptions IMPATIENT = new MoveOptions(Duration.ofMillis(200), false, _ -> {});

    /** A transfer then has 64 messages, and three fragments. */
    private static final int LENGTH = 8 * 1024;

    private static final int COUNT = 300;

    @TempDir
    private Path directory;

    private EponaBroker first;
    private EponaAdmin admin;

    @BeforeEach
    void startShard0() throws Exception {
        first = EponaBroker.builder()
                .dataDirectory(directory.resolve("shard0"))
                .journal(journal -> journal.segmentLength(1 << 20))
                .port(0)
                .start();
        admin = EponaAdmin.connect(first.uri());
    }

    @AfterEach
    void stopShard0() {
        admin.close();
        first.close();
    }

    private String[] runArguments(int port) {
        return new String[] {
            "run",
            "--data",
            directory.resolve("shard1").toString(),
            "--port",
            Integer.toString(port),
            "--http-port",
            "-1",
            "--segment-length",
            "4194304"
        };
    }

    private static void awaitBlocked(String reason, Executable change) throws InterruptedException {
        ConditionPoller.expect(
                "change waits for: " + reason,
                () -> assertThrows(JMSException.class, change).getMessage().contains(reason),
                PATIENT.timeout().toMillis());
    }

    private void fill(String queue) {
        try (JMSContext context = new EponaConnectionFactory(first.uri()).createContext()) {
            assertThrows(ResourceAllocationRuntimeException.class, () -> {
                for (int i = 0; i < 2_000; i++) {
                    context.createProducer().send(context.createQueue(queue), new byte[64 * 1024]);
                }
            });
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Full
    void shouldWaitForRoomOnTheTarget(boolean isMidTransfer) throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("shard1"), 48 << 20);
                CliProcess second = CliProcess.startOn(disk, runArguments(0))) {
            assumeFalse(disk.commandPrefix().isEmpty(), "a small disk can be made by root only");
            admin.shards().add(second.awaitReady(), PATIENT);
            admin.shards().move("queue://filler", List.of(1), false, PATIENT);
            admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item"));
            send(first.uri(), 0, COUNT, LENGTH);
            // The supervisor of shard 1 leaves the move to shard 0, which has none.
            if (isMidTransfer) {
                HandoverSteps.assign(admin, RULE, 1);
                BacklogReceipt stored = HandoverSteps.carry(admin, 0, 1, BacklogReceipt.NONE);
                HandoverSteps.put(admin, 1, HandoverSteps.takeMoving(admin, 0, stored));
            }
            fill("filler");

            awaitBlocked("disk is full", () -> admin.shards().move(RULE, List.of(1), false, IMPATIENT));
            assertEquals(List.of(isMidTransfer ? "assigned" : "closed"), phases());
            assertEquals(COUNT, admin.queue("orders").messages());
            admin.purge("filler", "", EponaAdmin.NO_LIMIT, _ -> {});
            admin.shards().resume(PATIENT);
            send(first.uri(), COUNT - 1, COUNT + 1, LENGTH);

            assertEquals(List.of(0L, COUNT + 1L), counts(admin));
            assertEquals(range(0, COUNT + 1), receive(first.uri(), COUNT + 1));
        }
    }

    /** The held messages may be what fills the target, so the end of the move must not need room there. */
    @Test
    @Full
    void shouldEndAMoveToAFullTargetOnceTheBacklogIsConsumed() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory.resolve("shard1"), 48 << 20);
                CliProcess second = CliProcess.startOn(disk, runArguments(0))) {
            assumeFalse(disk.commandPrefix().isEmpty(), "a small disk can be made by root only");
            admin.shards().add(second.awaitReady(), PATIENT);
            admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item"));
            send(first.uri(), 0, COUNT, 1);
            HandoverSteps.assign(admin, RULE, 1);
            fill("orders");

            assertEquals(range(0, COUNT), receive(first.uri(), COUNT));
            admin.shards().resume(PATIENT);

            assertEquals(List.of(), phases());
        }
    }

    private List<String> phases() throws JMSException {
        return admin.shards().status().rules().stream()
                .map(ShardStatus.Rule::move)
                .filter(phase -> !phase.isEmpty())
                .toList();
    }

    @Test
    @Full
    void shouldHandEachMessageOverOnceIfARaftShardFailsOverWithinATransfer() throws Exception {
        try (ProcessCluster cluster = new ProcessCluster(Files.createDirectory(directory.resolve("shard1")), false)) {
            cluster.start(FaultSettings.ofSystem().heartbeatTimeoutMs(), false);
            cluster.awaitRejoin();
            admin.shards().add(EponaUri.parse(cluster.uri()).address(), PATIENT);
            send(first.uri(), 0, COUNT, LENGTH);

            for (int target : List.of(1, 0)) {
                moveThroughFailovers(cluster, 1 - target, target);
                assertEquals(0, counts(admin).get(1 - target));
                assertEquals(COUNT, counts(admin).get(target));
            }

            assertEquals(range(0, COUNT), receive(first.uri(), COUNT));
            cluster.checkLogs();
        }
    }

    /**
     * The leader dies between two fragments of a transfer, and again when only the target knows that it has stored
     * that.
     */
    private void moveThroughFailovers(ProcessCluster cluster, int source, int target) throws Exception {
        HandoverSteps.assign(admin, RULE, target);
        BacklogReceipt partial =
                HandoverSteps.put(admin, target, HandoverSteps.takeMoving(admin, source, BacklogReceipt.NONE));
        assertEquals(TransferOutcome.PENDING, partial.outcome());
        failOver(cluster);

        BacklogReceipt stored = HandoverSteps.carry(admin, source, target, partial);
        assertEquals(new BacklogReceipt(partial.transfer(), TransferOutcome.STORED, 0, ""), stored);
        failOver(cluster);

        admin.shards().resume(PATIENT);
    }

    private void failOver(ProcessCluster cluster) throws Exception {
        ClusterNodeProcess leader = cluster.leader();
        leader.kill();
        leader.start();
        cluster.awaitRejoin();
        cluster.await("shard 1 is reachable", () -> admin.shards().isReachable(1));
    }

    private CliProcess start(ReleasedBuild release, int port) throws IOException {
        List<String> options = new ArrayList<>(release.jvmOptions());
        options.add("-Xmx256m");
        return CliProcess.startJvm(options, EponaCli.class.getName(), runArguments(port));
    }

    @Test
    void shouldMoveToAndFromAShardOfTheEarlierRelease() throws Exception {
        ReleasedBuild release = ReleasedBuild.assumeGiven();
        try (CliProcess old = start(release, 0)) {
            admin.shards().add(old.awaitReady(), PATIENT);
            admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item"));
            int sent = 0;
            for (int target : List.of(1, 0)) {
                send(first.uri(), sent, sent + COUNT, 1);
                moveWithHandover(target, sent);
                sent += 2 * COUNT;
            }
            admin.shards().drain(1, PATIENT);
            assertEquals(List.of(0L), counts(admin));
        }
    }

    private void moveWithHandover(int target, int from) throws Exception {
        admin.shards().move(RULE, List.of(target), false, PATIENT);
        // The first of these is a duplicate, which the target knows only from the handover.
        send(first.uri(), from + COUNT - 1, from + 2 * COUNT, 1);

        assertEquals(0, counts(admin).get(1 - target));
        assertEquals(2 * COUNT, counts(admin).get(target));
        assertEquals(range(from, from + 2 * COUNT), receive(first.uri(), 2 * COUNT));
    }

    @Test
    void shouldHandOverTheBacklogOfAShardThatWasUpgradedFromTheEarlierRelease() throws Exception {
        int port = Ports.next();
        try (CliProcess old = start(ReleasedBuild.assumeGiven(), port)) {
            admin.shards().add(old.awaitReady(), PATIENT);
            admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item"));
            admin.shards().move(RULE, List.of(1), false, PATIENT);
            send(first.uri(), 0, COUNT, 1);
            old.terminate();
        }
        try (CliProcess upgraded = CliProcess.start(runArguments(port))) {
            upgraded.awaitReady();
            ConditionPoller.expect(
                    "shard 1 is reachable",
                    () -> admin.shards().isReachable(1),
                    PATIENT.timeout().toMillis());

            assertEquals(List.of(0L, (long) COUNT), counts(admin));
            moveWithHandover(0, 0);
        }
    }

    @Test
    void shouldCancelAndDrainIfShard0HasTheEarlierRelease() throws Exception {
        ReleasedBuild release = ReleasedBuild.assumeGiven();
        try (CliProcess old = start(release, 0);
                EponaAdmin viaOld = EponaAdmin.connect(old.awaitReady())) {
            viaOld.shards().add(first.uri(), PATIENT);
            HandoverSteps.assign(viaOld, RULE, 1);

            assertEquals(List.of(0), viaOld.shards().cancel(PATIENT).shards());
            viaOld.shards().move(RULE, List.of(1), false, PATIENT);
            viaOld.shards().drain(1, PATIENT);

            assertEquals(List.of(0L), counts(viaOld));
        }
    }
}
