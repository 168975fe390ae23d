package io.epona.broker.settings.pattern;

import io.epona.protocol.Wildcards;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Values by their name patterns, in a tree with one level for each word. Finding the patterns that match a name visits
 * only those whose beginnings match it. Threads may share a tree that no longer changes.
 *
 * @param <T> the type of the values; a pattern may have several
 */
public final class PatternTree<T> {
    private final Node<T> root = new Node<>(null, "");
    private long addedCount;

    private record Value<T>(long order, T value) {}

    private static final class Node<T> {
        private final Node<T> parent;
        private final String word;

        /** By the next word, which may be a wildcard. */
        private final Map<String, Node<T>> children = new HashMap<>(2);

        private final List<Value<T>> values = new ArrayList<>(0);

        Node(Node<T> parent, String word) {
            this.parent = parent;
            this.word = word;
        }
    }

    public boolean isEmpty() {
        return root.children.isEmpty();
    }

    /** @param pattern may be a plain name, which matches only itself */
    public void add(String pattern, T value) {
        Node<T> node = root;
        for (String word : Wildcards.words(pattern)) {
            Node<T> parent = node;
            node = parent.children.computeIfAbsent(word, key -> new Node<>(parent, key));
        }
        node.values.add(new Value<>(addedCount++, value));
    }

    /** Removes all equal values of a pattern. */
    public void remove(String pattern, T value) {
        Node<T> node = root;
        for (String word : Wildcards.words(pattern)) {
            node = node.children.get(word);
            if (node == null) {
                return;
            }
        }
        node.values.removeIf(each -> each.value().equals(value));
        for (; node != root && node.values.isEmpty() && node.children.isEmpty(); node = node.parent) {
            node.parent.children.remove(node.word);
        }
    }

    /** The values of the patterns that match a name, in the order in which they were added. */
    public List<T> matching(String name) {
        if (isEmpty()) {
            return List.of();
        }
        Search<T> search = new Search<>();
        search.enter(root);
        for (String word : Wildcards.words(name)) {
            search.advance(word, false);
        }
        return search.values();
    }

    /**
     * The values of at least those patterns that have a matching name in common with this one, in the order in which
     * they were added. Only the words before its first {@code #} narrow the search.
     */
    public List<T> mayOverlap(String pattern) {
        Search<T> search = new Search<>();
        search.enter(root);
        for (String word : Wildcards.words(pattern)) {
            if (word.equals(Wildcards.ANY_WORDS)) {
                search.enterAllBelow();
                break;
            }
            search.advance(word, word.equals(Wildcards.ONE_WORD));
        }
        return search.values();
    }

    /** The nodes whose patterns match the words so far. Each is listed once, so no pattern causes backtracking. */
    private static final class Search<T> {
        /** The nodes that end with {@code #}, and so match all further words too. */
        private final Set<Node<T>> openEnded = new HashSet<>();

        private List<Node<T>> nodes = new ArrayList<>();

        /** @param isAny whether the word stands for every word */
        void advance(String word, boolean isAny) {
            List<Node<T>> parents = nodes;
            nodes = new ArrayList<>(openEnded);
            // A queue's name may have a wildcard as a plain word, which only a wildcard of a pattern matches.
            boolean isPlain = !word.equals(Wildcards.ONE_WORD) && !word.equals(Wildcards.ANY_WORDS);
            for (Node<T> parent : parents) {
                if (isAny) {
                    parent.children.forEach((next, child) -> enter(next.equals(Wildcards.ANY_WORDS) ? null : child));
                } else {
                    enter(parent.children.get(Wildcards.ONE_WORD));
                    enter(isPlain ? parent.children.get(word) : null);
                }
            }
        }

        void enterAllBelow() {
            Set<Node<T>> listed = new HashSet<>(nodes);
            for (int i = 0; i < nodes.size(); i++) {
                nodes.get(i).children.values().stream().filter(listed::add).forEach(nodes::add);
            }
        }

        /** Adds a node, unless it is null, and the {@code #} below it, which may match no word at all. */
        void enter(Node<T> node) {
            Node<T> next = node;
            while (next != null) {
                nodes.add(next);
                Node<T> below = next.children.get(Wildcards.ANY_WORDS);
                next = below != null && openEnded.add(below) ? below : null;
            }
        }

        List<T> values() {
            List<Value<T>> found = new ArrayList<>();
            nodes.forEach(node -> found.addAll(node.values));
            found.sort(Comparator.comparingLong(Value::order));
            List<T> values = new ArrayList<>(found.size());
            found.forEach(each -> values.add(each.value()));
            return values;
        }
    }
}
