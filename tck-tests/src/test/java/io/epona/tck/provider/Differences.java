package io.epona.tck.provider;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Reads a provider's {@link Provider#differences} from a file with one test on each line; {@code #} starts a comment
 * line.
 */
public final class Differences {
    private Differences() {}

    /** Returns the tests listed in the resource {@code differences.txt} of the provider's package. */
    public static Set<String> of(Class<? extends Provider> provider) {
        try (BufferedReader reader = new BufferedReader(
                new InputStreamReader(provider.getResourceAsStream("differences.txt"), StandardCharsets.UTF_8))) {
            return reader.lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
