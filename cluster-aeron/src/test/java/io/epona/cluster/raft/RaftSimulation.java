package io.epona.cluster.raft;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.cluster.LoopbackMembers;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.simulation.SimulatedNetwork.Offload;
import io.epona.consensus.Correction;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.agrona.BitUtil;
import org.agrona.UnsafeApi;

/**
 * One seeded trial of a {@link SimulatedCluster}. A trial that fails writes its trace to {@code target}, and names its
 * seed.
 */
final class RaftSimulation {
    private static final int FAULT_COUNT = 24;
    private static final int RESTART_COUNT = 8;
    private static final int RECYCLING_FAULT_COUNT = 3;
    private static final int ADDRESS_CHANGE_COUNT = 4;

    /** No socket is real, but the ports name the nodes' shared memory, so they must differ between JVMs. */
    private static final List<MemberEndpoints> MEMBERS = LoopbackMembers.create(SimulatedMembers.MACHINES).stream()
            .map(member -> new MemberEndpoints(member.host(), member.port()))
            .toList();

    private final long seed;
    private final Set<Correction> corrections;
    private final Random random;
    private final Set<String> coverage = new TreeSet<>();

    /** @param recoveryMs from the end of the faults until a new batch was confirmed */
    record Result(
            long recoveryMs, int electionTimeoutMs, int terms, int batches, Set<String> coverage, List<String> trace) {
        double recoveryTimeouts() {
            return (double) recoveryMs / electionTimeoutMs;
        }
    }

    /** Drives a cluster whose nodes are down, and returns its {@link Result#recoveryMs}. */
    @FunctionalInterface
    interface Scenario {
        long run(SimulatedCluster cluster) throws Exception;
    }

    RaftSimulation(long seed, Set<Correction> corrections) {
        this.seed = seed;
        this.corrections = corrections;
        random = new Random(new SplittableRandom(seed).nextLong());
    }

    /** Overlapping faults, after which the cluster must recover by itself. */
    Result runFaults() throws Exception {
        return runRandom(cluster -> {
            cluster.preferLeaders(seed % 4 == 3 ? Set.of(1) : Set.of());
            // None, one, two or three of the nodes have small socket buffers.
            IntStream.range(0, Math.floorMod(seed, 5) - 1).forEach(cluster.network()::limitBuffers);
            cluster.network().setOffload(0, Offload.values()[Math.floorMod(seed, Offload.values().length)]);
            RaftFaults faults = new RaftFaults(cluster, random, coverage);
            cluster.startAll();
            if (random.nextInt(4) > 0) {
                cluster.awaitRecovery(cluster::startAll);
            }
            for (int count = 0; count < FAULT_COUNT; count++) {
                faults.next();
            }
            faults.end();
            if (random.nextInt(3) == 0 && faults.leaveMinorityCutOff()) {
                cluster.awaitService(faults::restartNodes);
                faults.end();
            }
            return cluster.awaitRecovery(faults::restartNodes);
        });
    }

    /**
     * An operator changes the members during overlapping faults. Then one machine may fail for good, and no change may
     * be stuck.
     */
    Result runMemberChanges() throws Exception {
        return run(SimulatedMembers.MACHINES, random.nextBoolean() ? 500 : 1_000, cluster -> {
            SimulatedMembers members = new SimulatedMembers(cluster, random, coverage);
            RaftFaults faults = new RaftFaults(cluster, random, coverage);
            faults.superviseBy(members);
            cluster.awaitService(faults::restartNodes);
            for (int count = 0; count < FAULT_COUNT; count++) {
                if (random.nextInt(3) == 0) {
                    faults.end();
                    if (members.runUntilProposal()) {
                        faults.injectSoon();
                    }
                }
                faults.next();
            }
            faults.end();
            members.settle();
            return cluster.awaitService(faults::restartNodes);
        });
    }

    /** The nodes form a cluster with their monitors, and resync for one reason after another, during other faults. */
    Result runResyncs() throws Exception {
        return runRandom(cluster -> {
            RaftFaults faults = new RaftFaults(cluster, random, coverage);
            LifecycleFaults resyncs = new LifecycleFaults(cluster, faults, random);
            resyncs.bootstrap(seed % 2 == 1);
            List<NodeResyncReason> reasons = new ArrayList<>(List.of(NodeResyncReason.values()));
            reasons.add(null);
            Collections.shuffle(reasons, random);
            for (NodeResyncReason reason : reasons) {
                resyncs.resync(reason);
            }
            return cluster.awaitService(faults::restartNodes);
        });
    }

    /** The log grows into its third file, which is its first one recycled, and power losses tear the writes there. */
    Result runRecycling() throws Exception {
        return run(3, 1_000, cluster -> {
            RaftFaults faults = new RaftFaults(cluster, random, coverage);
            cluster.monitor((_, _) -> {});
            cluster.awaitRecovery(cluster::startAll);
            long end = 2L * NodeSettings.LOG_FILE_LENGTH - (2 << 20) + random.nextInt(5 << 20);
            cluster.loadUpTo(end);
            cluster.await(() -> {}, "log does not grow", () -> cluster.leader().commitPosition() >= end);
            cluster.loadUpTo(end + random.nextInt(4 << 20));
            for (int count = 0; count < RECYCLING_FAULT_COUNT; count++) {
                faults.losePowerSoon();
                faults.next();
                faults.end();
                cluster.awaitRecovery(faults::restartNodes);
            }
            return cluster.awaitService(faults::restartNodes);
        });
    }

    /**
     * Members with host names move to other addresses while name servers are late, and are cloned, during other
     * faults.
     */
    Result runAddressChanges() throws Exception {
        List<MemberEndpoints> named = MEMBERS.subList(0, random.nextInt(3) == 0 ? 5 : 3).stream()
                .map(member -> new MemberEndpoints("mq" + MEMBERS.indexOf(member) + ".test", member.port()))
                .toList();
        return run(named, 1_000, cluster -> {
            RaftFaults faults = new RaftFaults(cluster, random, coverage);
            cluster.monitor((_, _) -> {});
            cluster.awaitRecovery(cluster::startAll);
            for (int count = 0; count < ADDRESS_CHANGE_COUNT; count++) {
                faults.cloneNode();
                faults.next();
                faults.moveNode();
                faults.next();
                faults.end();
                cluster.awaitRecovery(faults::restartNodes);
            }
            return cluster.awaitService(faults::restartNodes);
        });
    }

    /** Restarts one node at a time, with or without the corrections, as a rolling upgrade and its rollback do. */
    Result runUpgrade() throws Exception {
        return runRandom(cluster -> {
            cluster.nodes().forEach(node -> node.install(Set.of()));
            long longestMs = cluster.awaitRecovery(cluster::startAll);
            for (int count = 0; count < RESTART_COUNT; count++) {
                SimulatedNode node =
                        cluster.nodes().get(random.nextInt(cluster.nodes().size()));
                node.install(random.nextInt(4) > 0 ? corrections : Set.of());
                node.shutDown();
                cluster.run(random.nextLong(2 * cluster.electionTimeoutNs()), () -> false);
                longestMs = Math.max(longestMs, cluster.awaitRecovery(cluster::startAll));
            }
            return longestMs;
        });
    }

    /** A partition can outlast the short timeout without ending the streams, which take a second to be set up again. */
    private Result runRandom(Scenario scenario) throws Exception {
        return run(random.nextInt(3) == 0 ? 5 : 3, random.nextBoolean() ? 500 : 1_000, scenario);
    }

    Result run(int nodeCount, int electionTimeoutMs, Scenario scenario) throws Exception {
        return run(MEMBERS.subList(0, nodeCount), electionTimeoutMs, scenario);
    }

    private Result run(List<MemberEndpoints> members, int electionTimeoutMs, Scenario scenario) throws Exception {
        // In memory if possible, since a trial syncs thousands of times.
        Path memory = Path.of("/dev/shm");
        Path directory = Files.isWritable(memory)
                ? Files.createTempDirectory(memory, "epona-raft-")
                : Files.createTempDirectory("epona-raft-");
        seedAeron();
        SimulatedCluster cluster = new SimulatedCluster(members, electionTimeoutMs, directory, random, corrections);
        try {
            // Where a link drops datagrams, the sends of every other node fail with an error.
            IntStream.range(0, members.size())
                    .filter(node -> (seed + node) % 2 == 0)
                    .forEach(cluster.network()::reportDrops);
            long recoveryMs = scenario.run(cluster);
            coverage.addAll(cluster.coverage());
            RaftInvariants invariants = cluster.invariants();
            return new Result(
                    recoveryMs,
                    electionTimeoutMs,
                    invariants.termCount(),
                    invariants.confirmedCount(),
                    coverage,
                    List.copyOf(cluster.trace()));
        } catch (Exception | AssertionError e) {
            Files.write(traceFile(), cluster.trace());
            throw new AssertionError(e.getMessage() + " seed=" + seed + " trace=" + traceFile(), e);
        } finally {
            cluster.close();
            NodeDataDirectories.delete(directory);
        }
    }

    /**
     * Aeron draws its session and term ids from the thread's generator, whose seed no API sets. With about one set of
     * ids in 50, a blocking call takes another number of duty cycles, and the trial takes another course.
     */
    private void seedAeron() {
        // A thread's first draw would replace the seed.
        BitUtil.generateRandomisedId();
        long offset = UnsafeApi.objectFieldOffset(Thread.class, "threadLocalRandomSeed");
        UnsafeApi.putLong(Thread.currentThread(), offset, seed);
    }

    Path traceFile() {
        return Path.of("target", "raft-simulation-" + seed + ".txt");
    }
}
