package io.epona.system.recipe;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The code blocks of the manual's pages with the recipes for autoscaling and spooling. */
final class RecipePage {
    private static final Path AUTOSCALING = Path.of("../../docs/operations/kubernetes.md");
    private static final Path SPOOLING = Path.of("../../docs/operations/quotas.md");
    private static final Pattern BLOCK = Pattern.compile("(?s)```\\w+\n(.*?)```");

    private RecipePage() {}

    /** @param replacements pairs of a text that the block must have, and what the test needs in its place */
    static String blockWith(String text, String... replacements) throws IOException {
        String block = BLOCK.matcher(Files.readString(AUTOSCALING) + Files.readString(SPOOLING))
                .results()
                .map(match -> match.group(1))
                .filter(code -> code.contains(text))
                .findFirst()
                .orElseThrow();
        for (int i = 0; i < replacements.length; i += 2) {
            assertTrue(block.contains(replacements[i]), replacements[i]);
            block = block.replace(replacements[i], replacements[i + 1]);
        }
        return block;
    }
}
