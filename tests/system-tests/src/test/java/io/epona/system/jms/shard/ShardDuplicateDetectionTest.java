package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.bridge.provider.DestinationName;
import io.epona.bridge.provider.Provider;
import io.epona.bridge.provider.ProviderSettings;
import io.epona.bridge.provider.Providers;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * The duplicate detection of a target with shards, as the bridge learns it with a user who may only send and receive.
 */
@Extended
class ShardDuplicateDetectionTest extends ShardedJmsTest {
    @Override
    DestinationSettings destinations(int shard) {
        DestinationSettings defaults = DestinationSettings.DEFAULT;
        DestinationSettings.Rule rule =
                defaults.with("configured.*", defaults.policy("any")).rules().getFirst();
        DuplicateDetection detection =
                shard == 1 ? new DuplicateDetection(1_000, "orderId") : DuplicateDetection.DEFAULT;
        return defaults.with(new DestinationSettings.Rule(
                rule.pattern(), rule.policy(), rule.limits(), rule.retention(), rule.tracking(), detection));
    }

    @Test
    void shouldReportAKeyThatOnlyAnotherShardHas() throws Exception {
        place("queue://remote", 1);
        place("queue://configured.missing", 1);
        place("queue://configured.partitioned", 0, 1);
        admin.setQueueProperties("remote", true, Map.of("duplicateIdKey", "orderId"));
        admin.setQueueProperties("configured.partitioned", true, Map.of());
        Provider target =
                Providers.of(new ProviderSettings(uri(0), USER, Login.PASSWORD, List.of(), Map.of(), null, false));

        for (String name : List.of("remote", "configured.missing", "configured.partitioned")) {
            DestinationName queue = DestinationName.queue(name);
            assertEquals(Optional.of("orderId"), target.findApplicationIdKey(queue), name);
            assertEquals(
                    Optional.of("it checks another property: duplicateIdKey=orderId"),
                    target.findDuplicateDetectionProblem(queue, 100),
                    name);
        }
        DestinationName unaffected = DestinationName.queue("plain");
        assertEquals(Optional.empty(), target.findApplicationIdKey(unaffected));
        assertEquals(Optional.empty(), target.findDuplicateDetectionProblem(unaffected, 100));
    }
}
