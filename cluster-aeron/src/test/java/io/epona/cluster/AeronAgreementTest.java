package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.epona.broker.replica.BatchId;
import io.epona.cluster.raft.AeronNodeLifecycle;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Raft replication between three in-process Aeron nodes, without brokers. */
@Extended
class AeronAgreementTest {
    private static final int NODES = 3;
    private static final int SMALL = 8;
    private static final int LARGE = 1 << 20;
    /** Session timeout, after which Aeron closes the leader's ingress session. The default is ten seconds. */
    private static final long SESSION_MS = 1_500;

    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(60);

    private final AeronAgreement[] agreements = new AeronAgreement[NODES];
    private final RecordingNode[] witnesses = new RecordingNode[NODES];
    private List<ClusterMember> members;
    private int leader;
    private int proposed;

    @TempDir
    private Path directory;

    @BeforeEach
    void startNodes() throws Exception {
        System.setProperty(ConsensusModule.Configuration.SESSION_TIMEOUT_PROP_NAME, SESSION_MS + "ms");
        members = LoopbackMembers.create(NODES);
        ExecutorService starts = Executors.newFixedThreadPool(NODES);
        List<Future<?>> started = new ArrayList<>();
        for (int node = 0; node < NODES; node++) {
            int each = node;
            started.add(starts.submit(() -> {
                start(each, 0);
                return null;
            }));
        }
        for (Future<?> each : started) {
            each.get(LIMIT_NS, TimeUnit.NANOSECONDS);
        }
        starts.shutdown();
        await(() -> IntStream.range(0, NODES).anyMatch(node -> witnesses[node].ledTerm >= 0), "a node leads");
        leader = IntStream.range(0, NODES)
                .filter(node -> witnesses[node].ledTerm >= 0)
                .findFirst()
                .orElseThrow();
    }

    @AfterEach
    void stopNodes() {
        System.clearProperty(ConsensusModule.Configuration.SESSION_TIMEOUT_PROP_NAME);
        for (AeronAgreement agreement : agreements) {
            agreement.close();
        }
    }

    /** @param logPosition the log position up to which the node's files are complete */
    private void start(int node, long logPosition) throws IOException {
        Path data = directory.resolve("node" + node);
        Path journal = Files.createDirectories(data.resolve("journal"));
        witnesses[node] = new RecordingNode();
        agreements[node] = new AeronAgreement(
                new ClusterSettings(node, members, data.resolve("cluster"), ClusterSettings.MIN_LOG_LENGTH, 1_000));
        agreements[node].admit(journal);
        agreements[node].join(witnesses[node], logPosition);
    }

    private void propose(int count, int length) {
        for (int i = 0; i < count; i++) {
            proposed++;
            byte[] batch = new byte[length];
            ByteBuffer.wrap(batch).order(ByteOrder.nativeOrder()).putInt(0, proposed);
            agreements[leader].propose(new BatchId(witnesses[leader].ledTerm, proposed), batch);
        }
    }

    private static void await(BooleanSupplier condition, String what) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - startNs < LIMIT_NS, what);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void assertAllHeard() {
        List<Integer> expected = IntStream.rangeClosed(1, proposed).boxed().toList();
        for (RecordingNode witness : witnesses) {
            await(() -> witness.heard.size() >= proposed, "all is heard");
            assertEquals(expected, witness.numbers());
            assertEquals(null, witness.failure);
        }
    }

    /** The Raft thread logs each step of an election, and blocks there as it would on a full pipe. */
    @Test
    void shouldReportAStalledRaftThread() {
        propose(1, SMALL);
        assertAllHeard();
        Logger logger = (Logger) LoggerFactory.getLogger(AeronNodeLifecycle.class);
        CompletableFuture<Void> release = new CompletableFuture<>();
        Appender<ILoggingEvent> blocking = new UnsynchronizedAppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                release.join();
            }
        };
        blocking.start();
        logger.addAppender(blocking);
        logger.setLevel(Level.DEBUG);
        AeronAgreement follower = agreements[(leader + 1) % NODES];
        try {
            agreements[leader].close();

            await(() -> follower.isStalled(500), "stall is reported");
        } finally {
            logger.setLevel(null);
            logger.detachAppender(blocking);
            release.complete(null);
        }
        await(() -> !follower.isStalled(500), "stall has ended");
    }

    @Test
    void shouldNotifyTheLeaderOfCommitsWithoutWaitingForThemToBeApplied() {
        CompletableFuture<Void> release = new CompletableFuture<>();
        witnesses[leader].burden = release::join;
        try {
            propose(3, SMALL);

            await(() -> witnesses[leader].committed.sequence() == 3, "commits are reported");
            assertEquals(List.of(), witnesses[leader].numbers());
        } finally {
            release.complete(null);
        }
        assertAllHeard();
    }

    /** Scenario 5: Aeron silently drops messages for a closed session. */
    @Test
    void shouldReproposeUnconfirmedBatchesAfterALeaderPause() {
        propose(10, SMALL);
        long startNs = System.nanoTime();
        witnesses[leader].burden = () -> {
            while (System.nanoTime() - startNs < TimeUnit.MILLISECONDS.toNanos(2 * SESSION_MS)) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
        };
        propose(20, SMALL);
        await(() -> !witnesses[leader].heard.isEmpty(), "leader goes on");
        propose(10, SMALL);

        assertAllHeard();
    }

    /** Scenario 6: after a power loss a node's files may end before the last snapshot. */
    @Test
    void shouldReplayBatchesThatANodeHasLost() throws Exception {
        // A snapshot is due after a quarter of the log's size.
        propose((int) (ClusterSettings.MIN_LOG_LENGTH / LARGE / 2), LARGE);
        assertAllHeard();
        int node = (leader + 1) % NODES;
        await(() -> witnesses[node].snapshot > 0, "snapshot is taken");
        RecordingNode before = witnesses[node];
        agreements[node].close();
        RecordingNode.Heard kept = before.heard.get(2);
        assertTrue(kept.logPosition() < before.snapshot);

        start(node, kept.logPosition());

        List<Integer> lost =
                IntStream.rangeClosed(kept.number() + 1, proposed).boxed().toList();
        RecordingNode after = witnesses[node];
        await(() -> after.numbers().contains(proposed), "all is heard");
        List<Integer> heard = after.numbers();
        assertEquals(lost, heard.subList(heard.size() - lost.size(), heard.size()));
    }
}
