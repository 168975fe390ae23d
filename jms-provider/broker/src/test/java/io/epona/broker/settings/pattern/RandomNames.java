package io.epona.broker.settings.pattern;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;

/** Draws names and patterns from so few words that many match. */
final class RandomNames {
    /** Some sort around the dot, or only look like wildcards. A queue's name may have real ones, too. */
    private static final List<String> WORDS = List.of("a", "a", "b", "ab", "a-", "a*", "", "*", "#");

    private final Random random;

    RandomNames(Random random) {
        this.random = random;
    }

    String name() {
        return draw(random.nextInt(8) == 0 ? WORDS.size() : WORDS.size() - 2);
    }

    String pattern() {
        return random.nextBoolean() ? draw(WORDS.size()) : draw(WORDS.size()).replace("b", "#");
    }

    private String draw(int wordCount) {
        return random.ints(1 + random.nextInt(4), 0, wordCount)
                .mapToObj(WORDS::get)
                .collect(Collectors.joining("."));
    }
}
