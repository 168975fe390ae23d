package io.epona.system.fault;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.server.console.JsonSchemaCheck;
import java.util.List;
import java.util.Map;

/**
 * What a node says at {@code /api/cluster}.
 *
 * @param roles of all members, as this node sees them
 * @param alarm its own divergence alarm; empty if it has none
 */
record NodeStatus(String role, long term, long logPosition, List<String> roles, String alarm, boolean isEncrypted) {
    private static final List<String> HEALTHY = List.of(Role.LEADER.label(), Role.FOLLOWER.label());

    static NodeStatus of(ClusterNodeProcess node) {
        return node.get("/api/cluster")
                .map(json -> parse(json, node.number))
                .orElseGet(() -> new NodeStatus(Role.UNREACHABLE.label(), -1, 0, List.of(), "", false));
    }

    private static NodeStatus parse(String json, int number) {
        List<?> members = (List<?>) ((Map<?, ?>) JsonSchemaCheck.parse(json)).get("members");
        Map<?, ?> self = (Map<?, ?>) members.get(number);
        return new NodeStatus(
                (String) self.get("role"),
                ((Number) self.get("term")).longValue(),
                ((Number) self.get("logPosition")).longValue(),
                members.stream()
                        .map(member -> (String) ((Map<?, ?>) member).get("role"))
                        .toList(),
                (String) self.get("alarm"),
                (Boolean) self.get("encrypted"));
    }

    boolean isLeader() {
        return role.equals(Role.LEADER.label());
    }

    /** Whether it takes part in this leader's term, and the leader sees all members do so. */
    boolean isInClusterOf(NodeStatus leader) {
        return HEALTHY.contains(role) && term == leader.term && HEALTHY.containsAll(leader.roles);
    }
}
