package io.epona.broker.message.match;

import io.epona.broker.message.collections.IdentitySearch;
import io.epona.broker.message.selector.IndexedFieldHashes;
import io.epona.broker.message.selector.MessageKeys;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.message.selector.SelectorEqualityCondition;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The subscriptions of a topic, or the consumers of a queue, by the keys that their selectors require.
 *
 * @param <T> the type of these members
 */
public final class SelectorIndex<T> {
    private static final int MAX_FIELDS = 16;
    private static final int MAX_FIELD_NAME_LENGTH = 128;
    private static final int MAX_KEYS_PER_SELECTOR = 256;
    /** An insertion moves half of the table, so a larger one would hold up the event loop. */
    private static final int MAX_KEYS = 128 * 1024;

    /** The key of the members that are candidates for every message. A real key that equals it only adds candidates. */
    private static final int ANY = 0;

    private static final int[] ANY_KEYS = {ANY};

    private static final int FIELD_BYTES = 512;
    private static final int MEMBER_BYTES = 40;

    private final List<T> members = new ArrayList<>();
    private final List<int[]> memberKeys = new ArrayList<>();
    /** The values are indexes of {@link #members}. */
    private final KeyTable table = new KeyTable(4);

    /** The indexes of the candidates while they are searched, as a list and as flags. */
    private final IntArrayList found = new IntArrayList();

    private boolean[] isFound = new boolean[0];

    private final List<T> candidates = new ArrayList<>();
    private List<String> fields = List.of();
    private MessageKeys messageKeys = new MessageKeys(fields);
    /** The most members that have ever shared a key. */
    private int maxSharers;

    /**
     * Returns keys of which each message that matches a selector has one, and adds their fields to
     * {@link #messageKeys}. Among several conditions it prefers one on an id, and then the one that the fewest members
     * share.
     *
     * @param selector may be null
     * @return null if the selector has no such condition within the limits
     */
    public int[] chooseKeys(MessageSelector selector) {
        if (selector == null || table.size() >= MAX_KEYS) {
            return null;
        }
        List<SelectorEqualityCondition> best =
                selector.requiredEqualities(field -> field.length() <= MAX_FIELD_NAME_LENGTH).stream()
                        .filter(this::isIndexable)
                        .min(Comparator.comparingLong(this::costOf))
                        .orElse(null);
        if (best == null) {
            return null;
        }
        List<String> needed = fieldsWith(best);
        if (needed.size() > fields.size()) {
            fields = needed;
            messageKeys = new MessageKeys(fields);
        }
        return keysOf(best).toArray();
    }

    private boolean isIndexable(List<SelectorEqualityCondition> alternatives) {
        return alternatives.size() <= MAX_KEYS_PER_SELECTOR
                && fieldsWith(alternatives).size() <= MAX_FIELDS
                && alternatives.stream().allMatch(each -> IndexedFieldHashes.of(each) != null);
    }

    private List<String> fieldsWith(List<SelectorEqualityCondition> alternatives) {
        Set<String> all = new LinkedHashSet<>(fields);
        alternatives.forEach(each -> all.add(each.field()));
        return List.copyOf(all);
    }

    private long costOf(List<SelectorEqualityCondition> alternatives) {
        return alternatives.stream().allMatch(each -> IndexedFieldHashes.isId(each.field()))
                ? 0
                : keysOf(alternatives).mapToLong(key -> 1L + table.count(key)).sum();
    }

    private static IntStream keysOf(List<SelectorEqualityCondition> alternatives) {
        return alternatives.stream()
                .flatMapToInt(each -> IndexedFieldHashes.of(each).intStream());
    }

    /** @param keys from {@link #chooseKeys}; null makes the member a candidate for every message */
    public void add(T member, int[] keys) {
        for (int key : keys == null ? ANY_KEYS : keys) {
            table.add(key, members.size());
            maxSharers = keys == null ? maxSharers : Math.max(maxSharers, table.count(key));
        }
        members.add(member);
        if (isFound.length < members.size()) {
            isFound = new boolean[2 * members.size()];
        }
        memberKeys.add(keys == null ? ANY_KEYS : keys);
    }

    /** Returns whether it was a member. The last member takes its place, so that no other keys change. */
    public boolean remove(T member) {
        int at = IdentitySearch.indexOf(members, member);
        if (at < 0) {
            return false;
        }
        int last = members.size() - 1;
        for (int key : memberKeys.get(at)) {
            table.remove(key, at);
        }
        for (int i = 0; at < last && i < memberKeys.get(last).length; i++) {
            table.remove(memberKeys.get(last)[i], last);
            table.add(memberKeys.get(last)[i], at);
        }
        members.set(at, members.get(last));
        members.remove(last);
        memberKeys.set(at, memberKeys.get(last));
        memberKeys.remove(last);
        candidates.clear();
        return true;
    }

    public List<T> members() {
        return members;
    }

    /** An upper bound of the number of members that one message matches. It has at most one key for each field. */
    public int maxMatches() {
        return Math.min(members.size(), table.count(ANY) + maxSharers * fields.size());
    }

    /** The number of fields that have keys. It never decreases. */
    public int fieldCount() {
        return fields.size();
    }

    public boolean hasRoomForField() {
        return fields.size() < MAX_FIELDS;
    }

    public MessageKeys messageKeys() {
        return messageKeys;
    }

    /** The members that may match the message that {@link #messageKeys} has read. Valid until the next call. */
    public List<T> candidates() {
        candidates.clear();
        find(ANY);
        for (int i = 0; i < messageKeys.count(); i++) {
            find(messageKeys.get(i));
        }
        for (int i = 0; i < found.size(); i++) {
            isFound[found.getInt(i)] = false;
        }
        found.clear();
        return candidates;
    }

    private void find(int key) {
        for (int at = table.ceiling(key, 0); table.hasKeyAt(at, key); at++) {
            int member = (int) table.valueAt(at);
            if (!isFound[member]) {
                isFound[member] = true;
                found.addInt(member);
                candidates.add(members.get(member));
            }
        }
    }

    public long heapBytes() {
        return table.heapBytes()
                + (long) Integer.BYTES * table.size()
                + FIELD_BYTES * (1L + fields.size())
                + (long) MEMBER_BYTES * members.size();
    }
}
