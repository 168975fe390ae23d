package io.epona.broker.destination.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DestinationPolicyResolverTest {
    private final DestinationPolicyResolver policies = new DestinationPolicyResolver(DestinationSettings.DEFAULT);

    private void index(String queue, String names) {
        policies.set(queue, false, DestinationProperties.NONE.with(Map.of("indexedProperties", names)));
    }

    @Test
    void shouldIndexAPropertyAsLongAsAnyDestinationDeclaresIt() {
        index("a", "region, customer, region");
        index("b", "customer");
        assertEquals(List.of("customer", "region"), policies.indexedProperties());

        index("a", "zone");
        assertEquals(List.of("customer", "zone"), policies.indexedProperties());

        policies.set("b", false, DestinationProperties.NONE);
        assertEquals(List.of("zone"), policies.indexedProperties());
    }

    @Test
    void shouldKeepTheListWhileTheNamesStayTheSame() {
        index("a", "customer, region");
        List<String> before = policies.indexedProperties();

        index("a", "region, customer");
        index("b", "customer");

        assertSame(before, policies.indexedProperties());
    }
}
