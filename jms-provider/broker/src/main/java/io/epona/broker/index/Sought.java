package io.epona.broker.index;

import io.epona.broker.selector.Equality;
import io.epona.broker.selector.Fingerprints;
import io.epona.broker.selector.Selector;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What the records of a search have in common: of each clause one of its keys. An index looks for the rarest clause alone, since
 * whoever searches looks at what is found. Immutable.
 */
public final class Sought {
    private final List<Clause> clauses;

    private Sought(List<Clause> clauses) {
        this.clauses = List.copyOf(clauses);
    }

    /** @param properties those that an index must have been made for */
    record Clause(IntArrayList keys, Set<String> properties) {}

    /** The message with an id. */
    public static Sought messageId(String id) {
        return new Sought(List.of(clause(List.of(new Equality("JMSMessageID", id)))));
    }

    /**
     * The messages that a selector selects.
     *
     * @param selector null for all
     * @param properties those that indexes are made for
     * @return null if an index does not help
     */
    static Sought of(Selector selector, List<String> properties) {
        List<Clause> clauses = new ArrayList<>();
        if (selector != null) {
            for (List<Equality> need :
                    selector.needs(field -> Fingerprints.isId(field) || properties.contains(field))) {
                Clause clause = clause(need);
                if (clause != null) {
                    clauses.add(clause);
                }
            }
        }
        // Where as much is found for several, an id is the one that few messages have.
        clauses.sort(Comparator.comparing(clause -> !clause.properties().isEmpty()));
        return clauses.isEmpty() ? null : new Sought(clauses);
    }

    private static Clause clause(List<Equality> values) {
        IntArrayList keys = new IntArrayList();
        Set<String> properties = new TreeSet<>();
        for (Equality value : values) {
            IntArrayList fingerprints = Fingerprints.of(value);
            if (fingerprints == null) {
                return null;
            }
            keys.addAll(fingerprints);
            if (!Fingerprints.isId(value.field())) {
                properties.add(value.field());
            }
        }
        return new Clause(keys, properties);
    }

    /** This, or what has become of the message with a number, for something sought that has one clause. */
    public Sought orNumber(long number) {
        IntArrayList keys = new IntArrayList();
        keys.addAll(clauses.get(0).keys());
        keys.addInt(RecordKeys.ofNumber(number));
        return new Sought(List.of(new Clause(keys, clauses.get(0).properties())));
    }

    List<Clause> clauses() {
        return clauses;
    }
}
