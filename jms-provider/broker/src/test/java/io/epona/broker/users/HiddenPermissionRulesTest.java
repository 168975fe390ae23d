package io.epona.broker.users;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.users.HiddenPermissionRules.Hidden;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HiddenPermissionRulesTest {
    private static final int TENANTS = 1_000;

    @Test
    void shouldFindOnlyTheHiddenRulesAmongThoseOfManyTenants() {
        List<String> lines = new ArrayList<>();
        for (int i = 0; i < TENANTS; i++) {
            lines.add("deny t" + i + " all queue://t" + i + ".audit.#");
            lines.add("allow t" + i + " all queue://t" + i + ".#");
            lines.add("deny t" + i + " all queue://#");
        }
        lines.add("deny t1 send queue://t1.secret");
        lines.add("allow t2 send queue://shared");

        PermissionRules rules = PermissionRules.parse(lines, "rights.txt");

        assertEquals(
                List.of(new Hidden(3 * TENANTS + 1, PermissionScope.queue("t1.secret"), 5)),
                HiddenPermissionRules.find(rules, false));
        assertEquals(
                List.of(new Hidden(3 * TENANTS + 2, PermissionScope.queue("shared"), 9)),
                HiddenPermissionRules.find(rules, true));
    }
}
