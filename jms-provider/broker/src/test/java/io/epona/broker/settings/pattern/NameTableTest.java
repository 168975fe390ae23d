package io.epona.broker.settings.pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.NamePattern;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

class NameTableTest {
    @TestFactory
    Stream<DynamicTest> shouldFindWhatPlainMatchingDoesInTheOrderOfTheNames() {
        return SeedTests.of(Seeds.series(3, 3), seed -> {
            Random random = new Random(seed);
            RandomNames draw = new RandomNames(random);
            NameTable<String> table = new NameTable<>();
            NavigableSet<String> names = new TreeSet<>();
            for (int step = 0; step < 2_000; step++) {
                String name = draw.name();
                if (names.remove(name)) {
                    assertTrue(table.remove(name, name));
                } else if (!name.isEmpty()) {
                    names.add(name);
                    table.put(name, name);
                }
                String pattern = draw.pattern();
                String after = random.nextBoolean() ? "" : draw.name();

                assertEquals(
                        names.tailSet(after, false).stream()
                                .filter(NamePattern.of(pattern)::matches)
                                .toList(),
                        table.matching(pattern, after).toList(),
                        "pattern=" + pattern + " after=" + after);
            }
        });
    }
}
