package io.epona.cluster.health;

import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.peer.NodeStatusReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the highest effects version that all members support. Only the responses of one round count: a member that is
 * down may have been downgraded, so it counts as supporting only the floor. For one thread.
 */
final class FormatVersionNegotiator {
    private static final Logger LOGGER = LoggerFactory.getLogger(FormatVersionNegotiator.class);

    private final NodeSettings settings;
    private final ChangedConditionLogger waiting = new ChangedConditionLogger();

    FormatVersionNegotiator(NodeSettings settings) {
        this.settings = settings;
    }

    /** @param reports of the other members that have just responded */
    int commonVersion(List<NodeStatusReport> reports) {
        int common = EffectsSchemaVersions.SUPPORTED;
        List<String> older = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        Map<Integer, Integer> versions = new HashMap<>();
        reports.forEach(report -> versions.put(report.node(), report.format().supported()));
        versions.put(settings.node(), EffectsSchemaVersions.SUPPORTED);
        for (int node = 0; node < settings.members().size(); node++) {
            int supported = versions.getOrDefault(node, EffectsSchemaVersions.FLOOR);
            if (supported < EffectsSchemaVersions.SUPPORTED) {
                (versions.containsKey(node) ? older : missing)
                        .add(settings.members().get(node).text());
            }
            common = Math.min(common, supported);
        }
        if (common == EffectsSchemaVersions.SUPPORTED) {
            waiting.end();
            LOGGER.info("all nodes support the effects version, activating it: version={}", common);
        } else if (waiting.isDue(older + " " + missing)) {
            LOGGER.info(
                    "effects version is not activated until all nodes support it: version={} older={} missing={}",
                    EffectsSchemaVersions.SUPPORTED,
                    String.join(",", older),
                    String.join(",", missing));
        }
        return common;
    }
}
