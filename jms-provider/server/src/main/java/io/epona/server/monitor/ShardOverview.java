package io.epona.server.monitor;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.ShardStatus;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of a deployment's shards, for the command line and the console.
 *
 * @param findings the shards that are unreachable, or disagree with the others
 */
public record ShardOverview(ShardStatus status, List<HealthFinding> findings) {
    /** Reads it from the reachable shards. Blocks. */
    public static ShardOverview of(EponaAdmin admin) throws JMSException {
        ShardStatus status = admin.shards().status();
        long newest = status.shards().stream()
                .mapToLong(ShardStatus.Shard::version)
                .max()
                .orElse(0);
        List<HealthFinding> findings = new ArrayList<>();
        SortedMap<Integer, Object> accessHashes = new TreeMap<>();
        for (ShardStatus.Shard shard : status.shards()) {
            if (!shard.isReachable()) {
                findings.add(finding(
                        shard.number(),
                        "is unreachable",
                        "address=" + shard.address(),
                        "start it, or check the network"));
                continue;
            } else if (shard.version() < newest) {
                findings.add(finding(
                        shard.number(),
                        "has an old shard map",
                        "version=" + shard.version() + " newest=" + newest,
                        "run epona shards resume"));
            }
            admin.shards()
                    .forEachRow(
                            shard.number(),
                            "shard",
                            "",
                            row -> accessHashes.put(shard.number(), row.get("accessHash")));
        }
        accessHashes.forEach((shard, hash) -> {
            if (!hash.equals(accessHashes.get(accessHashes.firstKey()))) {
                findings.add(finding(
                        shard,
                        "has other users, roles or permissions",
                        "comparedWith=" + accessHashes.firstKey(),
                        "give all shards the same files"));
            }
        });
        return new ShardOverview(status, findings);
    }

    private static HealthFinding finding(int shard, String problem, String values, String remedy) {
        return new HealthFinding(
                "shard " + shard,
                problem + ": " + values,
                remedy,
                "Shard " + shard + " " + problem + ". " + FindingPhrases.sentence(remedy));
    }

    /** The fields of its JSON form. */
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("version", status.version());
        fields.put("shards", status.shards().stream().map(ShardOverview::fields).toList());
        fields.put("rules", status.rules().stream().map(ShardOverview::fields).toList());
        fields.put("blockers", status.blockers());
        fields.put("findings", findings.stream().map(HealthFinding::fields).toList());
        return fields;
    }

    static Map<String, Object> fields(ShardStatus.Shard shard) {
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
