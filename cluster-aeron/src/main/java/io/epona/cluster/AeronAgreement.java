package io.epona.cluster;

import io.aeron.AeronCounters;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusterCounters;
import io.aeron.exceptions.AeronException;
import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.HeldFile;
import io.epona.broker.replica.LeftBehindException;
import io.epona.broker.replica.Place;
import io.epona.broker.store.EffectsFormat;
import io.epona.cluster.NodeState.Phase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.CountersReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Agreement by Aeron Cluster. One thread hears what is agreed and proposes what this node has to say while it leads. If Aeron
 * ends by itself, as it does when the process was stopped for ten seconds, it is started again.
 */
public final class AeronAgreement implements Agreement {
    /** What the JVM of a node has to be started with. */
    public static final List<String> JVM_FLAGS = List.of(
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", "--add-opens=java.base/java.util.zip=ALL-UNNAMED");

    private static final Logger LOGGER = LoggerFactory.getLogger(AeronAgreement.class);

    /** Type of the counter that says which role this node has. */
    private static final int ROLE_COUNTER = AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID;

    private static final long RETRY_PAUSE_NS = 50_000;
    private static final long IDLE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long RESTART_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long NOT_LEADING = -1;

    /** A node that follows and hears nothing for so long asks whether it can go on at all. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private final ClusterSettings settings;
    private final Supplier<Map<String, Integer>> terms;
    private final Errands errands = new Errands(this::wake);
    private final Thread thread = new Thread(this::run, "epona-agreement");
    private final Proposals proposals = new Proposals();
    private Member member;
    private AeronNode node;
    private Events events;
    private LogUpkeep upkeep;
    private UnsafeBuffer received = new UnsafeBuffer(0, 0);
    private volatile long leadingTerm = NOT_LEADING;
    private int roleCounter = CountersReader.NULL_COUNTER_ID;
    private long logPosition;
    private volatile long heardNs;
    /** How many copy this node's files at this moment. */
    private int copyCount;

    private NodeDrafts files;
    private volatile Watch watch;
    private volatile Admission admission;
    private volatile NodePort port;
    private volatile boolean isJoined;
    private volatile boolean hasEnded;
    private volatile boolean isClosing;
    private volatile boolean isParked;
    private volatile Throwable fault;

    /** @throws IllegalStateException if this JVM lacks the flags that Aeron needs */
    public AeronAgreement(ClusterSettings settings) {
        this(settings, Map::of);
    }

    /**
     * As the other one, for a node that compares its settings with those of the others.
     *
     * @param terms for each key that must have the same value on all nodes, a hash of it; asked again and again
     */
    public AeronAgreement(ClusterSettings settings, Supplier<Map<String, Integer>> terms) {
        Module base = Object.class.getModule();
        Module aeron = Cluster.class.getModule();
        if (!base.isExported("jdk.internal.misc", aeron) || !base.isOpen("java.util.zip", aeron)) {
            throw new IllegalStateException(
                    "a node of a cluster needs flags of the JVM, which the command epona gives: "
                            + String.join(" ", JVM_FLAGS));
        }
        this.settings = settings;
        this.terms = terms;
    }

    @Override
    public void admit(Path journal) throws IOException {
        files = new NodeDrafts(settings.directory(), journal);
        NodeSpace space = new NodeSpace(List.of(settings.directory(), journal), AeronNode.reserve(settings));
        watch = new Watch(settings, new Watched(), space, terms);
        admission = new Admission(settings, files);
        if (port == null) {
            port = NodePort.open(settings.own(), new Answers(journal));
        }
        if (isClosing) {
            port.close();
            admission.close();
        }
        admission.run();
    }

    @Override
    public void join(Member newMember, long newLogPosition) throws IOException {
        member = newMember;
        logPosition = newLogPosition;
        heardNs = System.nanoTime();
        try {
            checkNotLeftBehind(admission.others());
            startNode();
        } catch (LeftBehindException e) {
            files.leaveBehind();
            throw e;
        }
        thread.start();
        watch.start();
        isJoined = true;
    }

    private void checkNotLeftBehind(List<NodeState> others) throws IOException {
        for (NodeState other : others) {
            if (other.phase() == Phase.LEADS && other.logStart() > logPosition) {
                throw new LeftBehindException("node was away for longer than the others keep their log: logPosition="
                        + logPosition + " leader=" + other.node() + " logStart=" + other.logStart());
            }
        }
    }

    /** Aeron is ended, and started when there is room. */
    private final class Watched implements Watch.Node {
        @Override
        public boolean isLeading() {
            return leadingTerm != NOT_LEADING;
        }

        @Override
        public long silentNs() {
            return System.nanoTime() - heardNs;
        }

        @Override
        public void standAside() {
            onEnded();
        }

        @Override
        public int activeEffectsVersion() {
            return member.activeEffectsVersion();
        }

        @Override
        public void onCommonEffectsVersion(int version) {
            member.onCommonEffectsVersion(version);
        }
    }

    @Override
    public String shortage() {
        return watch.shortage();
    }

    /** What this node tells others. */
    private final class Answers implements NodePort.Node {
        private final Path journal;

        Answers(Path journal) {
            this.journal = journal;
        }

        @Override
        public NodeState state() throws IOException {
            return isJoined ? errands.run(AeronAgreement.this::state) : admission.state();
        }

        @Override
        public NodeHealth health() {
            return watch.own();
        }

        @Override
        public NodeFormat format() {
            return new NodeFormat(
                    EffectsFormat.SUPPORTED, isJoined ? member.activeEffectsVersion() : NodeFormat.NOT_OPEN);
        }

        @Override
        public NodePort.Held hold() throws IOException {
            return isJoined
                    ? errands.run(AeronAgreement.this::hold)
                    : new NodePort.Held(named(HeldFile.ofJournal(journal, Long.MAX_VALUE)), 0);
        }

        @Override
        public boolean release() throws IOException {
            return !isJoined || errands.run(AeronAgreement.this::release);
        }
    }

    private static List<NodeFile> named(List<HeldFile> held) {
        return held.stream()
                .map(file -> NodeFile.of("journal", file.path(), file.length()))
                .toList();
    }

    private NodeState state() {
        boolean isLeading = leadingTerm != NOT_LEADING;
        Phase phase = isLeading ? Phase.LEADS : logPosition == 0 ? Phase.READY : Phase.FOLLOWS;
        return new NodeState(
                settings.node(),
                settings.describe(),
                phase,
                HeldFile.NO_JOURNAL,
                leadingTerm,
                isLeading ? node.agreedPosition() : logPosition,
                isLeading ? node.logStart() : 0);
    }

    private NodePort.Held hold() throws IOException {
        List<HeldFile> journal = hasEnded ? List.of() : member.holdFiles();
        if (journal.isEmpty()) {
            throw new IOException("node does not follow");
        }
        copyCount++;
        NodePort.Held held = node.files();
        List<NodeFile> all = new ArrayList<>(held.files());
        all.addAll(named(journal));
        return new NodePort.Held(all, held.logEnd());
    }

    private boolean release() {
        copyCount = Math.max(0, copyCount - 1);
        return member.releaseFiles();
    }

    private void startNode() throws IOException {
        hasEnded = false;
        events = new Events(this::wake);
        upkeep = new LogUpkeep(settings.logLength(), logPosition);
        node = AeronNode.start(settings, new AgreedLog(events, this::onFault), logPosition, this::onEnded);
    }

    private void onFault(Throwable cause) {
        fault = cause;
        wake();
    }

    private void onEnded() {
        hasEnded = true;
        wake();
    }

    private void wake() {
        if (isParked) {
            LockSupport.unpark(thread);
        }
    }

    @Override
    public void propose(Place place, byte[] batch) {
        proposals.add(place, batch);
        wake();
    }

    private void run() {
        try {
            while (!isClosing && fault == null) {
                if (hasEnded) {
                    restart();
                }
                try {
                    step();
                } catch (AeronException e) {
                    if (!node.aeron().isClosed()) {
                        throw e;
                    }
                    // It has ended by itself, and says so in a moment.
                    hasEnded = true;
                }
                watchSilence();
            }
            if (fault != null) {
                member.onFailed(fault);
            }
        } catch (Throwable e) {
            member.onFailed(e);
        } finally {
            proposals.drop();
            node.close();
        }
    }

    private void step() {
        errands.runWaiting();
        boolean isBusy = hear();
        boolean isRetried = false;
        if (leadingTerm != NOT_LEADING) {
            watchRole();
        }
        if (leadingTerm != NOT_LEADING) {
            isRetried = proposals.offer(node.aeron());
        }
        if (isBusy) {
            return;
        }
        // Whoever adds something looks at this flag afterwards, so one of both sees the other.
        isParked = true;
        if (events.isEmpty() && errands.isEmpty() && !proposals.hasNew() && !hasEnded && !isClosing && fault == null) {
            LockSupport.parkNanos(isRetried ? RETRY_PAUSE_NS : IDLE_PAUSE_NS);
        }
        isParked = false;
    }

    /** Aeron tries for ever to get what the others have dropped. */
    private void watchSilence() throws IOException {
        long nowNs = System.nanoTime();
        if (leadingTerm == NOT_LEADING && nowNs - heardNs > SILENCE_NS) {
            heardNs = nowNs - SILENCE_NS / 2;
            try {
                checkNotLeftBehind(watch.others());
            } catch (LeftBehindException e) {
                files.leaveBehind();
                throw e;
            }
        }
    }

    private boolean hear() {
        Events.Event event = events.poll();
        if (event != null) {
            heardNs = System.nanoTime();
        }
        if (event instanceof Events.Term term) {
            proposals.drop();
            leadingTerm = term.isLeader() ? term.number() : NOT_LEADING;
            member.onTerm(term.number(), term.isLeader());
            if (term.isLeader()) {
                // A new cluster should activate its effects version before clients arrive.
                watch.wake();
            }
        } else if (event instanceof Events.Batch batch) {
            received.wrap(batch.bytes());
            member.onBatch(batch.place(), received, 0, batch.bytes().length, batch.logPosition());
            logPosition = batch.logPosition();
            proposals.onAgreed(batch.place());
            if (leadingTerm != NOT_LEADING && upkeep.takeDue(logPosition)) {
                node.takeSnapshot();
            }
        } else if (event instanceof Events.Snapshot snapshot) {
            // First, since the next sync, which is asked for then, takes a while.
            long synced = member.syncedLogPosition();
            member.onSnapshot(snapshot.logPosition());
            upkeep.onSnapshot(snapshot.logPosition());
            long unneeded = upkeep.takeUnneeded(snapshot.logPosition(), synced);
            if (unneeded >= 0 && copyCount == 0) {
                node.dropLogBefore(unneeded);
            }
        }
        return event != null;
    }

    /** A leader that is cut off learns it from this counter long before anything comes through the log. */
    private void watchRole() {
        CountersReader counters = node.aeron().countersReader();
        if (roleCounter == CountersReader.NULL_COUNTER_ID) {
            roleCounter = ClusterCounters.find(counters, ROLE_COUNTER, AeronNode.CLUSTER_ID);
        } else if (counters.getCounterValue(roleCounter) != Cluster.Role.LEADER.code()) {
            stopLeading();
        }
    }

    private void stopLeading() {
        if (leadingTerm != NOT_LEADING) {
            LOGGER.info("node does not lead any more: term={}", leadingTerm);
            leadingTerm = NOT_LEADING;
            proposals.drop();
            member.onDeposed();
        }
    }

    private void restart() throws IOException {
        stopLeading();
        proposals.drop();
        node.close();
        roleCounter = CountersReader.NULL_COUNTER_ID;
        Notice obstacle = new Notice();
        boolean isTold = false;
        while (!isClosing) {
            errands.runWaiting();
            LockSupport.parkNanos(RESTART_PAUSE_NS);
            if (watch.own().isFull()) {
                continue;
            }
            if (!isTold) {
                isTold = true;
                LOGGER.warn(
                        "agreement has ended, it starts again: node={} directory={}",
                        settings.node(),
                        settings.directory());
            }
            try {
                startNode();
                return;
            } catch (LeftBehindException e) {
                files.leaveBehind();
                throw e;
            } catch (IOException e) {
                if (obstacle.isDue(e.getMessage())) {
                    LOGGER.warn("agreement cannot start, it is tried again: cause={}", e.getMessage());
                }
            }
        }
    }

    /** Blocks until all threads have ended. */
    @Override
    public void close() {
        isClosing = true;
        if (admission != null) {
            admission.close();
        }
        if (port != null) {
            port.close();
        }
        if (watch != null) {
            watch.close();
        }
        LockSupport.unpark(thread);
        boolean wasInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                wasInterrupted = true;
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
