package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.tools.inspect.IntactJournalGroupReader;
import io.epona.tools.inspect.JournalContentSummary;
import io.epona.tools.inspect.JournalEffectDescriber;
import io.epona.tools.inspect.QueueContentSummary;
import io.epona.tools.offline.DamageTolerantJournal;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A leader and a follower in one process, which stand in for the broker of a test on another subject. At the end both
 * must have the same state on disk and, after a failover, in memory.
 */
public final class LeaderFollowerPair {
    /** Whether tests run with a twin. */
    public static final boolean IS_ON = Boolean.getBoolean("epona.twin");

    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(30);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The committed log outlives the nodes. */
    private final InMemoryConsensus cluster = new InMemoryConsensus(new Random(1));

    private BrokerNode leader;
    private BrokerNode follower;
    private Path leaderData;
    private Path followerData;

    /**
     * Starts or restarts both nodes.
     *
     * @param builder for the leader
     * @param same applies the same settings to the follower, which has its own directory
     */
    public EponaBroker start(BrokerBuilder builder, Path data, BrokerBuilder same, Path sameData) {
        leaderData = data;
        followerData = sameData;
        leader = BrokerNode.start(builder.dataDirectory(data), cluster.node(0), _ -> {});
        follower = BrokerNode.start(same.dataDirectory(sameData), cluster.node(1), _ -> {});
        cluster.elect(0);
        await(() -> leader.serving().isPresent() || leader.failure().isPresent(), () -> "node serves");
        return leader.serving().orElseThrow();
    }

    /** Stops both nodes, and fails if their contents differ. */
    public void stop() throws Exception {
        leader.close();
        await(
                () -> follower.batchId().equals(leader.batchId())
                        || follower.failure().isPresent(),
                () -> "twin has heard all: leader=" + leader.batchId() + " twin=" + follower.batchId());
        assertEquals(List.of(), follower.failure().stream().toList());
        awaitSame(() -> String.join("\n", content(leaderData)), () -> String.join("\n", content(followerData)));
        cluster.elect(1);
        await(() -> follower.serving().isPresent() || follower.failure().isPresent(), () -> "twin serves");
        EponaBroker broker = follower.serving().orElseThrow();
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            awaitSame(this::onDisk, () -> inMemory(admin));
        } catch (JMSSecurityException _) {
            // Only an authenticated user could query the broker.
            assertEquals(List.of(), broker.failure().stream().toList());
        } finally {
            follower.close();
        }
    }

    /** Files are written, and messages requeued or expired, shortly after the commit. */
    private static <T> void awaitSame(Callable<T> expected, Callable<T> actual) throws Exception {
        long startNs = System.nanoTime();
        while (!expected.call().equals(actual.call()) && System.nanoTime() - startNs < LIMIT_NS) {
            LockSupport.parkNanos(PAUSE_NS);
        }
        assertEquals(expected.call(), actual.call());
    }

    private static void await(BooleanSupplier condition, Supplier<String> what) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNs > LIMIT_NS) {
                throw new AssertionError("not in time: " + what.get());
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    private static Map<String, Long> inMemory(EponaAdmin admin) throws JMSException {
        Map<String, Long> counts = new TreeMap<>();
        for (DestinationInfo info : admin.destinations("#")) {
            if (info.isQueue() && info.messages() > 0) {
                counts.put(info.name(), info.messages());
            }
        }
        return counts;
    }

    private Map<String, Long> onDisk() throws Exception {
        Map<String, Long> counts = new TreeMap<>();
        for (QueueContentSummary queue : tally(followerData).queues()) {
            if (!queue.isSubscription() && queue.liveCount() > 0) {
                counts.put(queue.name(), queue.liveCount());
            }
        }
        return counts;
    }

    /** A line for each message of each queue and subscription. */
    static List<String> content(Path data) throws Exception {
        JournalContentSummary tally = tally(data);
        List<String> lines = new ArrayList<>();
        for (QueueContentSummary queue : tally.queues()) {
            String name = (queue.isSubscription() ? tally.topicOf(queue) + " " + queue.clientId() + " " : "")
                    + queue.name() + " " + queue.queue();
            lines.add(name);
            for (long number : queue.liveNumbers()) {
                lines.add(name + " " + number + " delivered=" + queue.deliveryCount(number));
            }
        }
        lines.sort(null);
        lines.add("inDoubt=" + tally.inDoubtCount() + " producers=" + tally.producerCount());
        return lines;
    }

    private static JournalContentSummary tally(Path data) throws Exception {
        try (DamageTolerantJournal journal = DamageTolerantJournal.open(data.resolve("journal"), null)) {
            return new IntactJournalGroupReader(journal.inspection()).read(Content::new).tally;
        }
    }

    private static final class Content implements JournalVisitor {
        private final JournalEffectDescriber describer = new JournalEffectDescriber(false);
        private final JournalContentSummary tally = new JournalContentSummary();

        @Override
        public void onRecord(JournalRecordView view) {
            tally.addAll(describer.describe(view), view);
        }

        @Override
        public void onBatch(JournalRecordView view, long syncedPosition) {
            // Irrelevant to messages.
        }

        @Override
        public void onDamage(JournalDamagedRange damage) {
            throw new AssertionError(damage.toString());
        }

        @Override
        public void onLost(JournalRecordView view, boolean isIntact) {
            // Damage was reported before.
        }
    }
}
