package io.epona.server.monitor;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Member;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalInt;

/** A view of a cluster as the JSON of {@code /api/cluster} and {@code epona cluster status --url}. Field names are stable. */
public final class ClusterStatusJsonFields {
    private static final long NO_LEADER = -1;

    private ClusterStatusJsonFields() {}

    /** The whole view, with its members and findings. */
    public static Map<String, Object> of(ClusterView view) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", (long) view.node());
        fields.put("role", view.self().role().label());
        fields.put("leader", view.leader().map(leader -> (long) leader.node()).orElse(NO_LEADER));
        fields.put("majority", view.hasQuorum());
        fields.put("quorum", (long) view.quorum());
        fields.put("healthy", (long) view.healthyCount());
        // Text, because JavaScript would round a number of 64 bits.
        fields.put("clusterId", view.clusterId() == 0 ? "" : HexFormat.of().toHexDigits(view.clusterId()));
        fields.put(
                "alarm",
                view.members().stream().anyMatch(member -> !member.alarm().isEmpty()));
        activeEffectsVersion(view).ifPresent(version -> fields.put("effectsVersion", (long) version));
        ClusterView.Counters counters = view.counters();
        fields.put("elections", counters.elections());
        fields.put("resyncs", counters.resyncs());
        fields.put("resyncCopiedBytes", counters.resyncCopiedBytes());
        fields.put("resyncTotalBytes", counters.resyncTotalBytes());
        fields.put("droppedDatagrams", counters.droppedDatagrams());
        fields.put(
                "members",
                view.members().stream().map(member -> of(view, member)).toList());
        fields.put(
                "findings",
                ClusterHealthFindings.in(view).stream()
                        .map(HealthFinding::fields)
                        .toList());
        return fields;
    }

    static Map<String, Object> of(ClusterView view, Member member) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", (long) member.node());
        fields.put("address", member.address());
        fields.put("role", member.role().label());
        if (member.supportedEffectsVersion() != 0) {
            fields.put("supportedEffectsVersion", (long) member.supportedEffectsVersion());
        }
        fields.put("term", member.term());
        fields.put("logPosition", member.logPosition());
        fields.put("behind", view.lag(member));
        fields.put("lagMs", member.lagMs());
        fields.put("silentMs", member.silentMs());
        fields.put("clockOffsetMs", view.clockOffsetMs(member));
        fields.put("healthy", member.role().isHealthy());
        fields.put("canStop", view.canRestart(member.node()));
        fields.put("encrypted", member.isEncrypted());
        fields.put("alarm", member.alarm());
        fields.put("reloadError", member.reloadError());
        return fields;
    }

    /** The highest that any member reports, since a follower may not have the activation yet; empty if none reports one. */
    public static OptionalInt activeEffectsVersion(ClusterView view) {
        return view.members().stream()
                .mapToInt(Member::activeEffectsVersion)
                .filter(version -> version != 0)
                .max();
    }
}
