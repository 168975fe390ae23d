package io.epona.server.cluster;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.ReplicationBatchAssembler;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.buffer.NioBuffer;
import io.epona.journal.timing.DurationHistogram;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;

/**
 * An in-memory consensus that commits the leader's proposals at once. Proposals arrive in fragments, and some are
 * repeated, also after a leader change. Occasionally a node resumes from a snapshot, even between two fragments.
 */
public final class InMemoryConsensus {
    /** Argument for {@link #cutOff} that reconnects all nodes. */
    static final int NOBODY = -1;

    private static final long CLUSTER_ID = 0xC1A5_7E20_0000_0001L;
    private static final long SILENCE_MS = 12_000;
    private static final int MAX_PART_LENGTH = 2_000;
    private static final int LEAST_PARTS = 8;
    private static final int SNAPSHOT_SPACING = 16;

    private final List<Entry> log = new ArrayList<>();
    private final Random random;
    private final Map<Integer, Node> nodes = new HashMap<>();
    private final Map<Integer, EpochClock> clocks = new ConcurrentHashMap<>();
    private final Map<Integer, Long> clockOffsetsMs = new ConcurrentHashMap<>();
    private final Map<Integer, Supplier<String>> reloadErrors = new ConcurrentHashMap<>();
    private final Map<Integer, String> alarms = new HashMap<>();
    private final Map<Integer, ClusterView.Fitness> fitness = new HashMap<>();
    private final Map<Integer, ClusterView.Disk> disks = new HashMap<>();
    private final Map<Integer, String> sendErrors = new HashMap<>();
    private final Map<Integer, Long> lagsMs = new HashMap<>();
    private final Map<Integer, Map<Integer, Long>> echoAgesMs = new HashMap<>();
    private volatile int commonEffectsVersion = EffectsSchemaVersions.SUPPORTED;
    private long term;
    private int leader = NOBODY;
    private volatile int resigned = NOBODY;
    private int deaf = NOBODY;
    private int late = NOBODY;
    private long length;
    /** Entries not yet replicated to a quorum; null if every proposal is committed. */
    private List<Entry> doubted;

    /** The start of a term, or a part of a batch. */
    private record Entry(long term, int leader, BatchId batchId, int part, boolean isLast, byte[] bytes) {}

    public InMemoryConsensus(Random random) {
        this.random = random;
    }

    public synchronized Agreement node(int number) {
        Node node = new Node(number);
        nodes.put(number, node);
        return node;
    }

    void reportClockOffset(int node, long offsetMs) {
        clockOffsetsMs.put(node, offsetMs);
    }

    /** Sets a node's wall clock. */
    void setClock(int node, EpochClock clock) {
        clocks.put(node, clock);
    }

    /** The highest effects version that all nodes advertise from now on. */
    void advertise(int version) {
        List<Node> all;
        synchronized (this) {
            commonEffectsVersion = version;
            all = List.copyOf(nodes.values());
        }
        all.stream().filter(node -> node.member != null).forEach(node -> node.member.onCommonEffectsVersion(version));
    }

    /** The effects version of a node's journal, 0 before the node has joined. */
    synchronized int activeEffectsVersion(int node) {
        Agreement.Member member = nodes.get(node).member;
        return member == null ? 0 : member.activeEffectsVersion();
    }

    /** Number of committed bytes. */
    synchronized long length() {
        return length;
    }

    /** From now on proposals reach only a minority. */
    synchronized void doubt() {
        doubted = new ArrayList<>();
    }

    /** Number of bytes proposed since {@link #doubt}. */
    synchronized long doubtedLength() {
        return doubted.stream().mapToLong(entry -> entry.bytes().length).sum();
    }

    /** Lets the minority's entries survive the next election. Without this call they are discarded. */
    synchronized void settle() {
        doubted.forEach(this::add);
        doubted = null;
    }

    /** Lets a node's consensus module know that it has stepped down, before that tells its broker. */
    void resign(int node) {
        resigned = node;
    }

    /** Notifies a node only that it is no longer the leader. */
    void depose(int node) {
        Node former;
        synchronized (this) {
            former = nodes.get(node);
        }
        former.member.onDeposed();
    }

    synchronized void elect(int node) {
        term++;
        leader = node;
        doubted = null;
        add(new Entry(term, node, null, 0, false, null));
    }

    /** Isolates one node from now on. With {@link #NOBODY}, all nodes catch up. */
    synchronized void cutOff(int node) {
        deaf = node;
        notifyAll();
    }

    /** Keeps the next term from a node until this is called with {@link #NOBODY}. Its view already shows that term. */
    synchronized void delayNextTerm(int node) {
        late = node;
        notifyAll();
    }

    /** A node has diverged, and keeps its former data in this directory. */
    synchronized void alarm(int node, String directory) {
        alarms.put(node, directory);
    }

    /** The views show this lag for a node from now on. */
    synchronized void reportLag(int node, long lagMs) {
        lagsMs.put(node, lagMs);
    }

    /** The views show from now on that a node's datagrams get no response from another. */
    synchronized void reportBlocked(int node, int peer) {
        echoAgesMs.put(node, Map.of(peer, SILENCE_MS));
    }

    synchronized void reportFitness(int node, ClusterView.Fitness reported) {
        fitness.put(node, reported);
    }

    synchronized void reportFailingJobs(int node, String failingJobs) {
        disks.put(node, new ClusterView.Disk(1L << 40, 0, failingJobs));
    }

    synchronized void reportSendErrors(int node, String errors) {
        sendErrors.put(node, errors);
    }

    private synchronized ClusterView view(int viewer) {
        List<ClusterView.Member> members = new ArrayList<>();
        for (int node = 0; node < InMemoryNodes.COUNT; node++) {
            Role role = role(viewer, node);
            boolean isHeard = role != Role.UNREACHABLE;
            members.add(new ClusterView.Member(
                    node,
                    "10.0.0." + (node + 1) + ":7670",
                    role,
                    isHeard ? term : -1,
                    isHeard ? length : 0,
                    isHeard ? 0 : SILENCE_MS,
                    isHeard ? EffectsSchemaVersions.SUPPORTED : 0,
                    isHeard ? commonEffectsVersion : 0,
                    false,
                    alarms.getOrDefault(node, ""),
                    lagsMs.getOrDefault(node, 0L),
                    echoAgesMs.getOrDefault(node, Map.of()),
                    isHeard ? reloadErrors.getOrDefault(node, () -> "").get() : ""));
        }
        ClusterView.Counters counters = new ClusterView.Counters(term, 0, 0, 0, 0);
        return new ClusterView(
                viewer,
                CLUSTER_ID,
                members,
                counters,
                Map.copyOf(clockOffsetsMs),
                Map.copyOf(fitness),
                Map.copyOf(disks),
                Map.copyOf(sendErrors));
    }

    private Role role(int viewer, int node) {
        if (node != viewer && (!isConnected(viewer) || !isConnected(node))) {
            return Role.UNREACHABLE;
        } else if (node == deaf || leader == NOBODY) {
            return Role.ELECTING;
        }
        boolean isLagging = lagsMs.getOrDefault(node, 0L) > ClusterView.MAX_LAG_MS;
        return node == leader ? Role.LEADER : isLagging ? Role.LAGGING : Role.FOLLOWER;
    }

    private boolean isConnected(int node) {
        return node != deaf && nodes.containsKey(node) && !nodes.get(node).isClosed;
    }

    private synchronized void stepDown(int node) {
        if (node == leader) {
            int next = (node + 1) % InMemoryNodes.COUNT;
            elect(isConnected(next) ? next : (next + 1) % InMemoryNodes.COUNT);
        }
    }

    private synchronized void add(Entry entry) {
        log.add(entry);
        length += entry.bytes() == null ? 0 : entry.bytes().length;
        notifyAll();
    }

    private synchronized void propose(BatchId batchId, byte[] batch) {
        List<Entry> parts = new ArrayList<>();
        int start = 0;
        int longest = Math.max(MAX_PART_LENGTH, batch.length / LEAST_PARTS);
        do {
            int end = Math.min(batch.length, start + 1 + random.nextInt(longest));
            byte[] bytes = Arrays.copyOfRange(batch, start, end);
            parts.add(new Entry(0, 0, batchId, parts.size(), end == batch.length, bytes));
            start = end;
        } while (start < batch.length);
        // A former leader's proposals may enter the log as if they were the next leader's.
        Consumer<Entry> taker = doubted == null ? this::add : doubted::add;
        if (random.nextInt(4) == 0) {
            parts.subList(0, random.nextInt(parts.size() + 1)).forEach(taker);
        }
        parts.forEach(taker);
        if (random.nextInt(4) == 0) {
            parts.forEach(taker);
        }
    }

    private synchronized Entry take(int index, Node node) throws InterruptedException {
        while ((index == log.size()
                        || node.number == deaf
                        || node.number == late && log.get(index).batchId() == null)
                && !node.isClosed) {
            wait();
        }
        return node.isClosed ? null : log.get(index);
    }

    private final class Node implements Agreement {
        private final int number;
        private volatile Member member;
        private volatile boolean isClosed;

        Node(int number) {
            this.number = number;
        }

        /** The fake has no disk, so it reports one fsync. */
        @Override
        public DurationHistogram syncTimes() {
            DurationHistogram times = new DurationHistogram();
            times.add(1);
            return times;
        }

        @Override
        public EpochClock clock() {
            return () -> clocks.getOrDefault(number, SystemEpochClock.INSTANCE).time();
        }

        @Override
        public void join(Member newMember, long logPosition) {
            member = newMember;
            new Thread(this::follow, "agreement-" + number).start();
        }

        private void follow() {
            Random snapshots = new Random(number);
            ReplicationBatchAssembler assembler = new ReplicationBatchAssembler();
            NioBuffer buffer = new NioBuffer();
            try {
                Entry entry = take(0, this);
                for (int next = 1; entry != null; next++) {
                    if (entry.batchId() == null) {
                        assembler.onTerm(entry.term());
                        member.onTerm(entry.term(), entry.leader() == number && isCurrent(entry.term()));
                        member.onCommonEffectsVersion(commonEffectsVersion);
                    } else {
                        buffer.wrap(entry.bytes());
                        if (assembler.accept(
                                entry.batchId(), entry.part(), entry.isLast(), buffer, 0, entry.bytes().length)) {
                            DirectBuffer batch = assembler.take().join();
                            member.onBatch(entry.batchId(), batch, 0, batch.capacity(), next);
                        }
                    }
                    if (snapshots.nextInt(SNAPSHOT_SPACING) == 0) {
                        byte[] snapshot = assembler.save();
                        assembler = new ReplicationBatchAssembler();
                        assembler.restore(snapshot);
                    }
                    entry = take(next, this);
                }
            } catch (InterruptedException | RuntimeException e) {
                member.onFailed(e);
            }
        }

        private boolean isCurrent(long entryTerm) {
            synchronized (InMemoryConsensus.this) {
                return entryTerm == term;
            }
        }

        @Override
        public void propose(BatchId batchId, byte[] batch) {
            // A stopping leader leaves the cluster first, and its last duty cycles may still propose.
            if (!isClosed) {
                InMemoryConsensus.this.propose(batchId, batch);
            }
        }

        @Override
        public Optional<ClusterView> view() {
            return Optional.of(InMemoryConsensus.this.view(number));
        }

        @Override
        public void reportReloadErrors(Supplier<String> check) {
            reloadErrors.put(number, check);
        }

        @Override
        public boolean leads(long ledTerm) {
            return resigned != number;
        }

        @Override
        public void stepDown() {
            InMemoryConsensus.this.stepDown(number);
        }

        @Override
        public void close() {
            synchronized (InMemoryConsensus.this) {
                isClosed = true;
                InMemoryConsensus.this.notifyAll();
            }
        }
    }
}
