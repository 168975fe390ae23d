package io.epona.demo;

import io.epona.cluster.AeronAgreement;
import io.epona.cluster.AeronSharedMemoryDirectory;
import io.epona.cluster.ClusterMember;
import io.epona.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A three-node cluster of broker processes. Its leader is killed, and restarts as a follower. */
final class BrokerCluster implements KillableBroker {
    static final int NODES = 3;

    private static final long START_LIMIT_MS = 60_000;

    private final List<DemoBrokerProcess.Launch> launches = new ArrayList<>();
    private final List<DemoBrokerProcess> nodes = new ArrayList<>();
    private final List<ClusterMember> members = new ArrayList<>();
    private final String uri;
    private boolean isClosed;
    private int killed;
    private long killedAtNs;

    /**
     * Three nodes on this machine.
     *
     * @param options further options of all nodes
     * @param flags further options of their JVMs
     */
    BrokerCluster(String mainClass, Path directory, List<String> options, List<String> flags) throws IOException {
        int port = Ports.nextRange(NODES * ClusterMember.PORTS);
        for (int node = 0; node < NODES; node++) {
            members.add(new ClusterMember("localhost", port + node * ClusterMember.PORTS));
        }
        String list = members.stream()
                .map(member -> member.host() + ":" + member.port())
                .collect(Collectors.joining(","));
        for (int node = 0; node < NODES; node++) {
            List<String> all = new ArrayList<>(options);
            all.addAll(List.of("--cluster-node", Integer.toString(node), "--cluster-members", list));
            launches.add(new DemoBrokerProcess.Launch(
                    mainClass,
                    directory.resolve("node" + node),
                    Ports.next(),
                    all,
                    Stream.concat(AeronAgreement.JVM_FLAGS.stream(), flags.stream())
                            .toList()));
        }
        uri = IntStream.range(0, NODES)
                .mapToObj(node -> "localhost:" + launches.get(node).port())
                .collect(Collectors.joining(",", "epona://", ""));
    }

    @Override
    public void start() throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        for (int node = 0; node < NODES; node++) {
            start(node);
        }
        awaitServing(startNs);
    }

    /** Starts a node for the first time, or again after it was killed. */
    synchronized void start(int node) throws IOException {
        if (isClosed) {
            throw new IOException("demo was interrupted");
        }
        DemoBrokerProcess started = DemoBrokerProcess.start(launches.get(node));
        if (node < nodes.size()) {
            nodes.set(node, started);
        } else {
            nodes.add(started);
        }
    }

    DemoBrokerProcess node(int node) {
        return nodes.get(node);
    }

    ClusterMember member(int node) {
        return members.get(node);
    }

    /** Where a node keeps its data. */
    Path directory(int node) {
        return launches.get(node).directory();
    }

    /**
     * Waits until a node becomes the leader after a time of {@link System#nanoTime()}.
     *
     * @return its number
     */
    int awaitServing(long sinceNs) throws IOException, InterruptedException {
        ConditionPoller.await(
                () -> serving(sinceNs) >= 0 || nodes.stream().noneMatch(DemoBrokerProcess::isAlive), START_LIMIT_MS);
        int node = serving(sinceNs);
        if (node < 0) {
            throw new IOException("no node became the leader: output="
                    + nodes.stream()
                            .map(each -> String.join(" | ", each.output()))
                            .toList());
        }
        return node;
    }

    private int serving(long sinceNs) {
        for (int node = 0; node < nodes.size(); node++) {
            if (nodes.get(node).isAlive() && nodes.get(node).isReadySince(sinceNs)) {
                return node;
            }
        }
        return -1;
    }

    /** The live node that became the leader last. */
    int leader() {
        int leader = -1;
        for (int node = 0; node < nodes.size(); node++) {
            if (nodes.get(node).isAlive() && (leader < 0 || nodes.get(node).isReadyAfter(nodes.get(leader)))) {
                leader = node;
            }
        }
        return leader;
    }

    @Override
    public String uri() {
        return uri;
    }

    @Override
    public List<String> describe() {
        List<String> lines = new ArrayList<>();
        int leader = leader();
        for (int node = 0; node < NODES; node++) {
            lines.add("node " + node + ": pid=" + nodes.get(node).pid() + (node == leader ? ", leader" : ", follower"));
        }
        lines.add("clients connect to " + uri);
        return lines;
    }

    @Override
    public int killCount() {
        return 2;
    }

    @Override
    public String kill() {
        killed = leader();
        killedAtNs = System.nanoTime();
        nodes.get(killed).kill();
        return "node " + killed + ", the leader, killed with SIGKILL: pid="
                + nodes.get(killed).pid();
    }

    @Override
    public String restart() throws IOException, InterruptedException {
        int next = awaitServing(killedAtNs);
        long tookMs = (System.nanoTime() - killedAtNs) / 1_000_000;
        start(killed);
        return "node " + next + " is the leader " + tookMs + " ms after the kill; node " + killed + " started again";
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        nodes.forEach(DemoBrokerProcess::close);
        try {
            for (ClusterMember member : members) {
                AeronSharedMemoryDirectory.free(member);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("shared memory of the nodes cannot be freed", e);
        }
    }
}
