package io.epona.cluster;

import io.epona.broker.store.EffectsFormat;
import io.epona.cluster.NodeState.Phase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after what the nodes cannot agree on: whether enough of them are there and have room on their disks, whether all have the
 * same settings, and which effects version all support. A node without room stands aside while a majority has some; if none has, the leader takes no more
 * messages, so that those which consume them can go on. On a thread of its own, since it waits for nodes that do not answer.
 */
final class Watch {
    private static final Logger LOGGER = LoggerFactory.getLogger(Watch.class);
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(10);

    private final ClusterSettings settings;
    private final Node node;
    private final NodeSpace space;
    private final Supplier<Map<String, Integer>> terms;
    private final Thread thread = new Thread(this::run, "epona-cluster-watch");
    private final FormatPoll formats;
    private long differingNs;
    private final Notice trouble = new Notice();
    private final Notice loneliness = new Notice();
    private boolean isAside;
    private String differing = "";
    private boolean isDifferenceTold;
    private volatile NodeHealth own = NodeHealth.UNKNOWN;
    private volatile String shortage = "";
    private volatile List<NodeState> others = List.of();
    private volatile boolean isClosed;

    /** The node that is looked after. Any thread. */
    interface Node {
        boolean isLeading();

        /** Since when it has heard nothing of the others. */
        long silentNs();

        /** Leaves the cluster until there is room. */
        void standAside();

        /** The effects version of its journal. */
        int activeEffectsVersion();

        /** Every member has just advertised this effects version or a higher one. */
        void onCommonEffectsVersion(int version);
    }

    /** @param terms what the node says of its settings */
    Watch(ClusterSettings settings, Node node, NodeSpace space, Supplier<Map<String, Integer>> terms) {
        this.settings = settings;
        this.node = node;
        this.space = space;
        this.terms = terms;
        formats = new FormatPoll(settings);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    void close() {
        isClosed = true;
        wake();
    }

    /** Starts the next round at once. */
    void wake() {
        LockSupport.unpark(thread);
    }

    /** What others are told. */
    NodeHealth own() {
        return own;
    }

    /** Why the cluster takes no more messages; empty if it does. */
    String shortage() {
        return shortage;
    }

    /** The other nodes as they answered last, if this one hears nothing of them otherwise. */
    List<NodeState> others() {
        return others;
    }

    private void run() {
        while (!isClosed) {
            try {
                own = new NodeHealth(space.isFull(), space.usable(), terms.get());
                look();
                trouble.end();
            } catch (IOException | RuntimeException e) {
                if (trouble.isDue(e.toString())) {
                    LOGGER.warn("state of this node is not known: cause={}", e.toString());
                }
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    private void look() {
        boolean isLeading = node.isLeading();
        if (isAside && !own.isFull()) {
            isAside = false;
            LOGGER.warn("disk has room again, node comes back: usable={} {}", own.usableSpace(), space);
        }
        if (isLeading && node.activeEffectsVersion() < EffectsFormat.SUPPORTED) {
            node.onCommonEffectsVersion(formats.commonVersion());
        }
        if (isLeading || own.isFull()) {
            List<NodeHealth> healths = settings.members().stream()
                    .map(member -> member == settings.own() ? own : NodeCall.health(member))
                    .toList();
            watchRoom(healths, isLeading);
            if (isLeading) {
                compare(healths);
            }
        } else {
            shortage = "";
        }
        if (isLeading || node.silentNs() < SILENCE_NS) {
            others = List.of();
            loneliness.end();
        } else {
            watchMajority();
        }
    }

    /** @param healths by number; null for a node that does not answer */
    private void watchRoom(List<NodeHealth> healths, boolean isLeading) {
        long roomy = healths.stream()
                .filter(health -> health != null && !health.isFull())
                .count();
        boolean isEnough = roomy > healths.size() / 2;
        if (isEnough && own.isFull()) {
            if (!isAside) {
                isAside = true;
                LOGGER.warn(
                        "disk is full, node stands aside until there is room: usable={} {}", own.usableSpace(), space);
            }
            // Again each time: it may have come back just before there was no room any more.
            node.standAside();
        }
        String full = IntStream.range(0, healths.size())
                .filter(i -> healths.get(i) != null && healths.get(i).isFull())
                .mapToObj(i -> settings.members().get(i).host() + " usableSpace="
                        + healths.get(i).usableSpace())
                .collect(Collectors.joining(", "));
        // Nodes that are missing are no reason as long as those that are there have room.
        String found = !isLeading || isEnough || full.isEmpty() ? "" : "too few nodes have room: full=" + full;
        if (shortage.isEmpty() && !found.isEmpty()) {
            LOGGER.warn("cluster takes no more messages: {}", found);
        } else if (!shortage.isEmpty() && found.isEmpty()) {
            LOGGER.warn("cluster takes messages again");
        }
        shortage = found;
    }

    private void compare(List<NodeHealth> healths) {
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < healths.size(); i++) {
            NodeHealth health = healths.get(i);
            if (health != null && !health.settings().isEmpty()) {
                TreeSet<String> keys = new TreeSet<>(own.settings().keySet());
                keys.addAll(health.settings().keySet());
                keys.removeIf(key -> own.settings()
                        .getOrDefault(key, 0)
                        .equals(health.settings().getOrDefault(key, 0)));
                if (!keys.isEmpty()) {
                    differences.add("cluster.node=" + i + " settings=" + String.join(",", keys));
                }
            }
        }
        String found = String.join(" ", differences);
        if (!found.equals(differing)) {
            // Whoever changes them on one node after the other needs a moment.
            differing = found;
            isDifferenceTold = false;
            differingNs = System.nanoTime();
        } else if (!found.isEmpty() && !isDifferenceTold && System.nanoTime() - differingNs > REPORT_NS) {
            isDifferenceTold = true;
            LOGGER.error("nodes have other settings than the one that leads, and would behave differently: {}", found);
        }
    }

    private void watchMajority() {
        List<NodeState> answers = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (ClusterMember member : settings.members()) {
            if (member != settings.own()) {
                NodeCall.state(member).ifPresentOrElse(answers::add, () -> missing.add(member.text()));
            }
        }
        others = answers;
        boolean isServed = answers.stream().anyMatch(other -> other.phase() == Phase.LEADS);
        int there = answers.size() + 1;
        int all = settings.members().size();
        if (isServed || there > all / 2) {
            loneliness.end();
        } else if (loneliness.isDue(missing.toString())) {
            LOGGER.warn("waiting for a majority: {} of {} nodes, missing={}", there, all, String.join(",", missing));
        }
    }
}
