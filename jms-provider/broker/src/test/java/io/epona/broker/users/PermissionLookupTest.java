package io.epona.broker.users;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rule that the tree of patterns finds, against trying each rule in turn. */
class PermissionLookupTest {
    private static final List<String> NAMES = List.of("a", "b", "a.b", "b.a", "a.b.a", "a.*", "*.b", "a.#", "#.a", "#");
    private static final List<String> SCHEMES = List.of("queue://", "topic://");

    private final long seed = Seeds.any();
    private final Random random = new Random(seed);

    private String pick(List<String> values) {
        return values.get(random.nextInt(values.size()));
    }

    private String scope() {
        return pick(SCHEMES) + pick(NAMES);
    }

    private String rule() {
        return String.join(
                " ",
                pick(List.of("allow", "deny")),
                pick(List.of("x", "y", "*")),
                "administer",
                scope(),
                random.nextInt(5) == 0 ? "broker" : scope());
    }

    @Test
    void shouldFindTheFirstRuleThatDecides() {
        for (int trial = 0; trial < 100; trial++) {
            List<String> lines = Stream.generate(this::rule).limit(6).toList();
            PermissionRules rules = PermissionRules.parse(lines, "rights");
            for (int i = 0; i < 20; i++) {
                PermissionScope scope = i == 0 ? PermissionScope.BROKER : PermissionScope.parse(scope());
                Set<String> roles = Set.of(pick(List.of("x", "y")));
                int expected = rules.rules().stream()
                        .filter(rule -> rule.appliesTo(roles, Permission.ADMINISTER) && rule.decides(scope))
                        .mapToInt(PermissionRule::line)
                        .findFirst()
                        .orElse(0);

                assertEquals(
                        expected,
                        rules.decide(roles, Permission.ADMINISTER, scope).line(),
                        "seed=" + seed + " scope=" + scope + " rules=" + lines);
            }
        }
    }
}
