package io.epona.server.monitor;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.ShardStatus;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The state of a deployment's shards, for the command line and the console.
 *
 * @param problems what needs attention, one line each
 */
public record ShardOverview(ShardStatus status, List<String> problems) {
    /** Reads it from the reachable shards. Blocks. */
    public static ShardOverview of(EponaAdmin admin) throws JMSException {
        ShardStatus status = admin.shards().status();
        long newest = status.shards().stream()
                .mapToLong(ShardStatus.Shard::version)
                .max()
                .orElse(0);
        List<String> problems = new ArrayList<>();
        for (ShardStatus.Shard shard : status.shards()) {
            if (!shard.isReachable()) {
                problems.add("shard is unreachable: shard=" + shard.number() + " address=" + shard.address());
            } else if (shard.version() < newest) {
                problems.add("shard has an old shard map, run epona shards resume: shard=" + shard.number()
                        + " version=" + shard.version() + " newest=" + newest);
            }
        }
        return new ShardOverview(status, problems);
    }

    /** The fields of its JSON form. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("version", status.version());
        fields.put("shards", status.shards().stream().map(ShardOverview::fields).toList());
        fields.put("rules", status.rules().stream().map(ShardOverview::fields).toList());
        fields.put("blockers", status.blockers());
        fields.put("problems", problems);
        return fields;
    }

    private static Map<String, Object> fields(ShardStatus.Shard shard) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("shard", shard.number());
        fields.put("address", shard.address());
        fields.put("reachable", shard.isReachable());
        fields.put("version", shard.version());
        fields.put("messages", shard.messages());
        fields.put("inDoubt", shard.inDoubt());
        return fields;
    }

    private static Map<String, Object> fields(ShardStatus.Rule rule) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("destinations", rule.destinations());
        fields.put("shards", rule.shards());
        fields.put("unordered", rule.isUnordered());
        fields.put("move", rule.move());
        return fields;
    }
}
