package io.epona.server.config;

import io.epona.broker.settings.NamePattern;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides which keys a destination pattern inherits: those that it does not set, each from the narrowest pattern that
 * sets it and matches all of the same names. Among patterns that only overlap, the earlier one counts as narrower.
 *
 * @param <V> the type of a key's value
 */
final class RuleInheritance<V> {
    private final Map<String, Map<DestinationConfigKey, V>> rules;

    /** Each precedes those that cover it. */
    private final List<NamePattern> wildcards = new ArrayList<>();

    /** @param rules the keys that each pattern sets, in the order of the file */
    RuleInheritance(Map<String, Map<DestinationConfigKey, V>> rules) {
        this.rules = rules;
        for (String pattern : rules.keySet()) {
            if (NamePattern.isPattern(pattern)) {
                long index = wildcards.stream()
                        .takeWhile(other -> !other.covers(pattern))
                        .count();
                wildcards.add((int) index, NamePattern.of(pattern));
            }
        }
    }

    /** The values of the wildcards that cover a pattern. */
    private Map<DestinationConfigKey, V> inheritedBy(String pattern) {
        Map<DestinationConfigKey, V> inherited = new TreeMap<>();
        for (NamePattern wildcard : wildcards) {
            if (wildcard.covers(pattern)) {
                rules.get(wildcard.text()).forEach(inherited::putIfAbsent);
            }
        }
        return inherited;
    }

    /** All rules with their inherited values, in an order in which the first match is the narrowest. */
    Map<String, Map<DestinationConfigKey, V>> completedRules() {
        List<String> patterns = new ArrayList<>(rules.keySet());
        patterns.removeIf(NamePattern::isPattern);
        wildcards.forEach(wildcard -> patterns.add(wildcard.text()));
        Map<String, Map<DestinationConfigKey, V>> completed = new LinkedHashMap<>();
        for (String pattern : patterns) {
            Map<DestinationConfigKey, V> rule = inheritedBy(pattern);
            rule.putAll(rules.get(pattern));
            completed.put(pattern, rule);
        }
        return completed;
    }
}
