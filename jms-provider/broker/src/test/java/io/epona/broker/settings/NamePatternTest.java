package io.epona.broker.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NamePatternTest {
    @ParameterizedTest
    @CsvSource({
        "orders, orders, true",
        "orders, orders.new, false",
        "orders, order, false",
        "*, orders, true",
        "*, orders.new, false",
        "orders.*, orders.new, true",
        "orders.*, orders, false",
        "orders.*, orders.new.big, false",
        "*.new, orders.new, true",
        "orders.#, orders, true",
        "orders.#, orders.new, true",
        "orders.#, orders.new.big, true",
        "orders.#, ordersnew, false",
        "#, anything.at.all, true",
        "#.big, big, true",
        "#.big, orders.big.new.big, true",
        "#.big, orders.big.new, false",
        "a.#.b.*, a.b.c.b.d, true",
        "a.#.b.*, a.b, false",
        "a.#.#.b, a.b, true",
        "a*, a*, true",
        "a*, ab, false",
        "a..b, a..b, true",
        "a.*.b, a..b, true",
    })
    void shouldMatchWordByWord(String pattern, String name, boolean isMatch) {
        assertEquals(isMatch, NamePattern.of(pattern).matches(name));
    }

    @ParameterizedTest
    @CsvSource({
        "orders, orders, true, true",
        "orders.*, orders.#, false, true",
        "orders.#, orders.*, true, true",
        "orders.#, orders, true, true",
        "#, a.*.#, true, true",
        "*, #, false, true",
        "*.b, a.*, false, true",
        "*.b, a.c, false, false",
        "a.#, #.b, false, true",
        "a.#, b.#, false, false",
        "#.a.#, b.*, false, true",
        "a.*.c, a.#.d, false, false",
    })
    void shouldCompareWithAnotherPattern(String pattern, String other, boolean covers, boolean overlaps) {
        assertEquals(covers, NamePattern.of(pattern).covers(other));
        assertEquals(overlaps, NamePattern.of(pattern).overlaps(other));
        assertEquals(overlaps, NamePattern.of(other).overlaps(pattern));
    }

    /** Checks against all names of up to four words, which suffice to distinguish patterns of up to three. */
    @Test
    void shouldCompareConsistentlyWithTheMatchedNames() {
        List<String> names = words(List.of("a", "b", "z"), 4);
        List<String> patterns = words(List.of("a", "b", "*", "#"), 3);
        for (String pattern : patterns) {
            Set<String> own = matched(pattern, names);
            for (String other : patterns) {
                Set<String> others = matched(other, names);
                String message = pattern + " and " + other;
                assertEquals(
                        !Collections.disjoint(own, others),
                        NamePattern.of(pattern).overlaps(other),
                        message);
                assertTrue(own.containsAll(others) || !NamePattern.of(pattern).covers(other), message);
            }
        }
    }

    private static Set<String> matched(String pattern, List<String> names) {
        return names.stream().filter(NamePattern.of(pattern)::matches).collect(Collectors.toSet());
    }

    private static List<String> words(List<String> alphabet, int limit) {
        List<String> all = new ArrayList<>(alphabet);
        List<String> last = alphabet;
        for (int length = 2; length <= limit; length++) {
            last = last.stream()
                    .flatMap(name -> alphabet.stream().map(word -> name + "." + word))
                    .toList();
            all.addAll(last);
        }
        return all;
    }

    @ParameterizedTest
    @CsvSource({"orders, false", "orders.*, true", "#, true", "a*, false", "a.b#.c, false", "'', false"})
    void shouldDistinguishPatternsFromNames(String name, boolean isPattern) {
        assertEquals(isPattern, NamePattern.isPattern(name));
    }
}
