package io.epona.broker.storage.index;

import io.epona.broker.message.selector.IndexedFieldHashes;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.message.selector.SelectorEqualityCondition;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * A query on the segment indexes: a matching record has at least one key of every clause. An index evaluates only the
 * most selective clause, since the caller checks each candidate anyway. Immutable.
 */
public final class MessageIndexQuery {
    private final List<Clause> clauses;

    private MessageIndexQuery(List<Clause> clauses) {
        this.clauses = List.copyOf(clauses);
    }

    /** @param properties the properties that an index must cover to evaluate this clause */
    record Clause(IntArrayList keys, Set<String> properties) {}

    /** The query for the message with an id. */
    public static MessageIndexQuery messageId(String id) {
        return new MessageIndexQuery(List.of(clause(List.of(new SelectorEqualityCondition("JMSMessageID", id)))));
    }

    /**
     * The query for the messages that a selector matches.
     *
     * @param selector null for all messages
     * @param properties the indexed properties
     * @return null if an index cannot help
     */
    static MessageIndexQuery of(MessageSelector selector, List<String> properties) {
        List<Clause> clauses = new ArrayList<>();
        if (selector != null) {
            for (List<SelectorEqualityCondition> need : selector.requiredEqualities(
                    field -> IndexedFieldHashes.isId(field) || properties.contains(field))) {
                Clause clause = clause(need);
                if (clause != null) {
                    clauses.add(clause);
                }
            }
        }
        // On a tie, prefer an id, which few messages share.
        clauses.sort(Comparator.comparing(clause -> !clause.properties().isEmpty()));
        return clauses.isEmpty() ? null : new MessageIndexQuery(clauses);
    }

    private static Clause clause(List<SelectorEqualityCondition> values) {
        IntArrayList keys = new IntArrayList();
        Set<String> properties = new TreeSet<>();
        for (SelectorEqualityCondition value : values) {
            IntArrayList fingerprints = IndexedFieldHashes.of(value);
            if (fingerprints == null) {
                return null;
            }
            keys.addAll(fingerprints);
            if (!IndexedFieldHashes.isId(value.field())) {
                properties.add(value.field());
            }
        }
        return new Clause(keys, properties);
    }

    /** Extends a single-clause query to the records that remove or requeue the message with a number. */
    public MessageIndexQuery orNumber(long number) {
        IntArrayList keys = new IntArrayList();
        keys.addAll(clauses.getFirst().keys());
        keys.addInt(JournalRecordIndexKeys.ofNumber(number));
        return new MessageIndexQuery(List.of(new Clause(keys, clauses.getFirst().properties())));
    }

    List<Clause> clauses() {
        return clauses;
    }
}
