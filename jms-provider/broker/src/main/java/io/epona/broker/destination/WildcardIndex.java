package io.epona.broker.destination;

import io.epona.broker.settings.pattern.PatternTree;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The topics whose names are patterns, by those patterns. Event loop only. */
final class WildcardIndex {
    private final PatternTree<Topic> tree = new PatternTree<>();
    private final Set<Topic> all = new LinkedHashSet<>();
    private long version;
    private int durableCount;

    void add(Topic wildcard) {
        tree.add(wildcard.name(), wildcard);
        all.add(wildcard);
    }

    void remove(Topic wildcard) {
        tree.remove(wildcard.name(), wildcard);
        all.remove(wildcard);
        version++;
    }

    Set<Topic> all() {
        return all;
    }

    List<Topic> matching(String name) {
        return tree.matching(name);
    }

    /** Called when the subscriptions of a wildcard have changed, with the difference in the number of durable ones. */
    void onChanged(int durableDifference) {
        version++;
        durableCount += durableDifference;
    }

    /** Changes whenever the subscriptions of a wildcard do. */
    long version() {
        return version;
    }

    /** The number of durable subscriptions of all wildcards. */
    int durableCount() {
        return durableCount;
    }
}
