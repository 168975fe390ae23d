package io.epona.cluster;

import io.epona.broker.store.EffectsFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the highest effects version that all members support. Only the responses of one round count: a member that is down may
 * come back with an older release than it advertised before. For one thread.
 */
final class FormatPoll {
    private static final Logger LOGGER = LoggerFactory.getLogger(FormatPoll.class);

    private final ClusterSettings settings;
    private final Notice waiting = new Notice();

    FormatPoll(ClusterSettings settings) {
        this.settings = settings;
    }

    /** Asks the other members, and blocks for up to 1.5 s for each that does not respond. */
    int commonVersion() {
        int common = EffectsFormat.SUPPORTED;
        List<String> older = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (ClusterMember member : settings.members()) {
            if (member == settings.own()) {
                continue;
            }
            Optional<NodeFormat> format = NodeCall.format(member);
            int supported = format.map(NodeFormat::supported).orElse(EffectsFormat.BASELINE);
            if (supported < EffectsFormat.SUPPORTED) {
                (format.isPresent() ? older : missing).add(member.text());
            }
            common = Math.min(common, supported);
        }
        if (common == EffectsFormat.SUPPORTED) {
            waiting.end();
            LOGGER.info("all nodes support the effects version, activating it: version={}", common);
        } else if (waiting.isDue(older + " " + missing)) {
            LOGGER.info(
                    "effects version is not activated until all nodes support it: version={} older={} missing={}",
                    EffectsFormat.SUPPORTED,
                    String.join(",", older),
                    String.join(",", missing));
        }
        return common;
    }
}
