package io.epona.system.fault;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * Drops packets between nodes with nftables, in the test's own network namespace. Each node runs with a group id of its
 * own, by which its packets are marked as they leave. They are dropped as they arrive, so that the sender gets no
 * error.
 */
final class Firewall {
    private static final int FIRST_GROUP = 61_000;
    private static final int PATH_MTU = 1_300;

    private final List<ClusterNodeProcess> nodes;

    /** One direction between two nodes. */
    record Link(ClusterNodeProcess from, ClusterNodeProcess to) {
        /** Both directions between a node and each of these. */
        static List<Link> around(ClusterNodeProcess node, List<ClusterNodeProcess> others) {
            return others.stream()
                    .flatMap(other -> Stream.of(new Link(node, other), new Link(other, node)))
                    .toList();
        }

        @Override
        public String toString() {
            return from.number + ">" + to.number;
        }
    }

    Firewall(List<ClusterNodeProcess> nodes) throws IOException, InterruptedException {
        this.nodes = nodes;
        StringBuilder marks = new StringBuilder();
        nodes.forEach(node -> marks.append("meta skgid " + group(node) + " meta mark set " + mark(node) + "; "));
        SystemCommands.run(
                "nft",
                "add table ip nodes; delete table ip nodes; table ip nodes {"
                        + " chain incoming { type filter hook input priority 0; };"
                        + " chain outgoing { type filter hook output priority 0; " + marks
                        + "ct direction original meta mark != 0 ct mark set meta mark; }; }");
    }

    /** The prefix of a node's command. */
    static List<String> prefix(ClusterNodeProcess node) {
        return List.of("setpriv", "--regid", Integer.toString(group(node)), "--clear-groups");
    }

    private static int group(ClusterNodeProcess node) {
        return FIRST_GROUP + node.number;
    }

    private static int mark(ClusterNodeProcess node) {
        return node.number + 1;
    }

    /** Drops a share of what one node sends to another: to its address, or as replies on its connections. */
    void drop(ClusterNodeProcess from, ClusterNodeProcess to, int percent) throws IOException, InterruptedException {
        String verdict = percent == 100 ? " drop" : " numgen random mod 100 < " + percent + " drop";
        for (String match : matches(new Link(from, to))) {
            add(match + verdict);
        }
        from.note("drop " + percent + " % of packets to " + to);
    }

    private static List<String> matches(Link link) {
        String sender = "meta mark " + mark(link.from);
        return List.of(
                sender + " ct direction original ip daddr " + link.to.member.host(),
                sender + " ct direction reply ct mark " + mark(link.to));
    }

    /** Replaces all rules atomically, so that no packet passes a link that stays cut. */
    void cutOnly(List<Link> links) throws IOException, InterruptedException {
        StringBuilder script = new StringBuilder("flush chain ip nodes incoming");
        links.stream()
                .flatMap(link -> matches(link).stream())
                .forEach(match -> script.append("; add rule ip nodes incoming " + match + " drop"));
        SystemCommands.run("nft", script.toString());
        FaultLogClock.print("  links cut: " + links);
    }

    /** Cuts a node off from the others, in both directions. */
    void partition(ClusterNodeProcess node) throws IOException, InterruptedException {
        for (ClusterNodeProcess other : nodes) {
            if (other != node) {
                drop(node, other, 100);
                drop(other, node, 100);
            }
        }
    }

    /** As on an overlay network with too small an MTU. */
    void dropLargeDatagrams(ClusterNodeProcess to) throws IOException, InterruptedException {
        add("ip daddr " + to.member.host() + " udp length > " + PATH_MTU + " drop");
        to.note("drop large datagrams");
    }

    /** Drops what one node sends to another's port for elections, heartbeats and acknowledgements. */
    void dropConsensus(ClusterNodeProcess from, ClusterNodeProcess to) throws IOException, InterruptedException {
        add("meta mark " + mark(from) + " udp dport " + (to.member.port() + 1) + " drop");
        from.note("drop consensus datagrams to " + to);
    }

    void cutClients(ClusterNodeProcess node) throws IOException, InterruptedException {
        add("tcp dport " + node.clientPort + " drop");
        add("tcp sport " + node.clientPort + " drop");
        node.note("drop packets of clients");
    }

    private static void add(String rule) throws IOException, InterruptedException {
        SystemCommands.run("nft", "add rule ip nodes incoming " + rule);
    }

    void heal() throws IOException, InterruptedException {
        SystemCommands.run("nft", "flush chain ip nodes incoming");
        for (ClusterNodeProcess node : nodes) {
            node.note("network healed");
        }
    }
}
