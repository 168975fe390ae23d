package io.epona.broker.settings.pattern;

import io.epona.protocol.Wildcards;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Values by their names, which are also kept in order. A pattern is compared only with the names that begin with its
 * words before the first wildcard. Not thread-safe.
 *
 * @param <T> the type of the values
 */
public final class NameTable<T> {
    private final Map<String, T> byName = new HashMap<>();
    private final NavigableSet<String> names = new TreeSet<>();

    /** Null if there is none. */
    public T get(String name) {
        return byName.get(name);
    }

    public void put(String name, T value) {
        byName.put(name, value);
        names.add(name);
    }

    /** Removes a name if it has this value, and returns whether it had. */
    public boolean remove(String name, T value) {
        return byName.remove(name, value) && names.remove(name);
    }

    /** A live view, in no particular order. */
    public Collection<T> values() {
        return byName.values();
    }

    /** Like {@link #matching(String, String)}, from the first name on. */
    public Stream<T> matching(String pattern) {
        return matching(pattern, "");
    }

    /**
     * The values whose names match a pattern and follow a name, in the order of their names. The stream is lazy, and
     * the table must not change until it has been read.
     */
    public Stream<T> matching(String pattern, String after) {
        if (!Wildcards.isPattern(pattern)) {
            return Stream.ofNullable(pattern.compareTo(after) > 0 ? get(pattern) : null);
        }
        String[] words = Wildcards.words(pattern);
        String prefix = Arrays.stream(words)
                .takeWhile(word -> !Wildcards.isPattern(word))
                .collect(Collectors.joining("."));
        // The prefix itself is the only match that does not continue with a dot, and it sorts first.
        String start = Wildcards.isPattern(words[0]) ? "" : prefix + ".";
        Stream<String> whole = Stream.of(prefix).filter(name -> byName.containsKey(name) && !start.isEmpty());
        Stream<String> below = Stream.iterate(
                names.ceiling(start.compareTo(after) > 0 ? start : after),
                name -> name != null && name.startsWith(start),
                names::higher);
        return Stream.concat(whole, below)
                .filter(name -> name.compareTo(after) > 0 && Wildcards.matches(words, Wildcards.words(name)))
                .map(byName::get);
    }
}
