package io.epona.cluster.membership;

import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.files.RecordedMembers;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MemberListReport.RaftState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Seven nodes that follow the {@link MemberListRule}, with their files and the network in memory. */
final class ModelledNodes {
    static final int COUNT = 7;

    private final List<Node> nodes =
            IntStream.range(0, COUNT).mapToObj(Node::new).toList();

    static final class Node {
        final int number;

        /** Null while it is stopped. */
        MemberList configured;

        RecordedMembers recorded;
        RaftState state = RaftState.EMPTY;
        RaftLogExtent log;
        long vote = -1;
        String reason = "";

        Node(int number) {
            this.number = number;
        }

        boolean isParticipating() {
            return configured != null && recorded != null && recorded.admits(configured);
        }

        MemberListReport report() {
            return new MemberListReport(number, 1, configured, isParticipating(), recorded, state, log, vote);
        }
    }

    /** A stopped cluster of this size, whose logs are equal. */
    ModelledNodes(int size) {
        for (Node node : nodes.subList(0, size)) {
            node.recorded = RecordedMembers.first(list(size));
            node.state = RaftState.INTACT;
            node.log = log(0, 100);
            node.vote = 0;
        }
    }

    static MemberList list(int size) {
        return new MemberList(
                IntStream.range(0, size).mapToObj(ModelledNodes::address).toList());
    }

    private static MemberEndpoints address(int node) {
        return new MemberEndpoints("node" + node, 7670);
    }

    static RaftLogExtent log(long term, long end) {
        return new RaftLogExtent(term, 0, end);
    }

    Node node(int number) {
        return nodes.get(number);
    }

    List<Node> all() {
        return nodes;
    }

    void start(int size, int... numbers) {
        IntStream.of(numbers).forEach(number -> node(number).configured = list(size));
    }

    void stop(int... numbers) {
        IntStream.of(numbers).forEach(number -> node(number).configured = null);
    }

    /** The responses that a node gets now. */
    Map<MemberEndpoints, MemberListReport> poll(IntPredicate isReachable) {
        Map<MemberEndpoints, MemberListReport> reports = new HashMap<>();
        nodes.stream()
                .filter(other -> other.configured != null && isReachable.test(other.number))
                .forEach(other -> reports.put(address(other.number), other.report()));
        return reports;
    }

    /** Lets a node take one step; returns whether it has written its record. */
    boolean step(int number, Map<MemberEndpoints, MemberListReport> reports) {
        Node node = node(number);
        if (node.configured == null || node.recorded == null || node.isParticipating()) {
            return false;
        }
        MemberListRule.Step step = new MemberListRule(node.report(), reports).next();
        node.reason = step instanceof MemberListRule.Wait wait ? wait.reason() : "";
        if (step instanceof MemberListRule.Write write) {
            node.recorded = write.next();
            node.vote =
                    node.isParticipating() ? Math.max(node.vote, write.next().term()) : node.vote;
        }
        return step instanceof MemberListRule.Write;
    }

    boolean step(int number) {
        return step(number, poll(_ -> true));
    }

    /** Steps all nodes until none writes any more; returns those that participate. */
    List<Integer> settle() {
        boolean hasWritten = true;
        while (hasWritten) {
            hasWritten = false;
            for (int number = 0; number < COUNT; number++) {
                hasWritten |= step(number);
            }
        }
        return nodes.stream()
                .filter(Node::isParticipating)
                .map(node -> node.number)
                .toList();
    }
}
