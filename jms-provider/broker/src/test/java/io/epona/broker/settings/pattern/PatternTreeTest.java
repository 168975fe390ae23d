package io.epona.broker.settings.pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.NamePattern;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

class PatternTreeTest {
    private final PatternTree<Entry> tree = new PatternTree<>();

    private record Entry(String pattern, int step) {}

    @TestFactory
    Stream<DynamicTest> shouldFindWhatPlainMatchingDoesInTheOrderOfAddition() {
        return SeedTests.of(Seeds.series(3, 3), seed -> {
            Random random = new Random(seed);
            RandomNames draw = new RandomNames(random);
            List<Entry> entries = new ArrayList<>();
            for (int step = 0; step < 3_000; step++) {
                if (random.nextInt(1 + step % 500) < entries.size()) {
                    Entry removed = entries.remove(random.nextInt(entries.size()));
                    tree.remove(removed.pattern(), removed);
                } else {
                    Entry added = new Entry(draw.pattern(), step);
                    entries.add(added);
                    tree.add(added.pattern(), added);
                }
                String name = draw.name();

                assertEquals(
                        entries.stream()
                                .filter(each -> NamePattern.of(each.pattern()).matches(name))
                                .toList(),
                        tree.matching(name),
                        "name=" + name);
            }
            entries.forEach(each -> tree.remove(each.pattern(), each));
            assertTrue(tree.isEmpty());
        });
    }

    @TestFactory
    Stream<DynamicTest> shouldFindEachOverlappingPatternOnceInTheOrderOfAddition() {
        return SeedTests.of(Seeds.series(3, 3), seed -> {
            RandomNames draw = new RandomNames(new Random(seed));
            PatternTree<Entry> patterns = new PatternTree<>();
            List<Entry> entries = new ArrayList<>();
            for (int step = 0; step < 200; step++) {
                entries.add(new Entry(draw.pattern(), step));
                patterns.add(entries.getLast().pattern(), entries.getLast());
                NamePattern wanted = NamePattern.of(draw.pattern());
                Predicate<Entry> overlaps = each -> wanted.overlaps(each.pattern());

                assertEquals(
                        entries.stream().filter(overlaps).toList(),
                        patterns.mayOverlap(wanted.text()).stream()
                                .filter(overlaps)
                                .toList(),
                        "pattern=" + wanted);
            }
        });
    }

    @Test
    void shouldLeaveOutThePatternsOfOtherTenants() {
        for (int tenant = 0; tenant < 100; tenant++) {
            tree.add("eu.t" + tenant + ".#", new Entry("", tenant));
        }

        assertEquals(List.of(new Entry("", 7)), tree.mayOverlap("*.t7.audit.#"));
    }

    /** A search that backtracks would not end. */
    @Test
    void shouldMatchManyWildcardsWithALongName() {
        Entry entry = new Entry("#.a.".repeat(100) + "b", 0);
        tree.add(entry.pattern(), entry);

        assertEquals(List.of(), tree.matching("a.".repeat(500) + "a"));
        assertEquals(List.of(entry), tree.matching("a.".repeat(500) + "b"));
    }
}
