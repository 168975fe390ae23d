package io.epona.broker.site;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Hashes of all that must be the same at both sites, and is not replicated. A part that one site does not report is not
 * compared: an embedded broker may report no settings.
 *
 * @param access of the users, permissions and quotas that are in force, by the name of their setting
 */
public record SiteConfiguration(Map<String, Integer> access, Map<String, Integer> settings) {
    public static final SiteConfiguration UNKNOWN = new SiteConfiguration(Map.of(), Map.of());

    /** The names of the settings that differ, in order. */
    List<String> differences(SiteConfiguration other) {
        return Stream.concat(differences(access, other.access), differences(settings, other.settings))
                .distinct()
                .sorted()
                .toList();
    }

    private static Stream<String> differences(Map<String, Integer> own, Map<String, Integer> other) {
        return own.isEmpty() || other.isEmpty()
                ? Stream.empty()
                : Stream.concat(own.keySet().stream(), other.keySet().stream())
                        .filter(key -> !Objects.equals(own.get(key), other.get(key)));
    }
}
