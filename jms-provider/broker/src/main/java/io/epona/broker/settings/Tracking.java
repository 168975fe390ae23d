package io.epona.broker.settings;

import io.epona.broker.settings.key.DestinationKey;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * How a destination's messages are indexed and traced.
 *
 * @param indexedProperties the message properties that are indexed for search
 * @param trace whether the broker remembers for a while which consumer received a message
 */
public record Tracking(List<String> indexedProperties, Trace trace) {
    /** Only message ids are indexed, and all deliveries are traced. */
    public static final Tracking DEFAULT = new Tracking(List.of(), Trace.ON);

    /** Which deliveries are traced. */
    public enum Trace {
        /** All. */
        ON,
        /** One message in a hundred. */
        SAMPLED,
        /** None. */
        OFF;

        /** The value in settings. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** All labels. */
        public static List<String> labels() {
            return Arrays.stream(values()).map(Trace::label).toList();
        }
    }

    private static final String SEPARATOR = ",";

    /** @throws IllegalArgumentException if a property name is invalid */
    public Tracking {
        indexedProperties = List.copyOf(indexedProperties);
        for (String name : indexedProperties) {
            if (!isName(name)) {
                throw new IllegalArgumentException("invalid property name: name=" + name);
            }
        }
    }

    /** Whether a string is empty or a comma-separated list of valid property names. */
    public static boolean areNames(String text) {
        return split(text).stream().allMatch(Tracking::isName);
    }

    /**
     * Parses the values of the settings.
     *
     * @param trace one of the labels
     * @throws IllegalArgumentException if the label or a name is invalid
     */
    public static Tracking of(String names, String trace) {
        return new Tracking(split(names), Trace.valueOf(trace.toUpperCase(Locale.ROOT)));
    }

    private static List<String> split(String text) {
        return text.isBlank()
                ? List.of()
                : Arrays.stream(text.split(SEPARATOR, -1)).map(String::strip).toList();
    }

    /** Property names as Jakarta Messaging defines them; header fields are excluded. */
    private static boolean isName(String text) {
        boolean isHeader = text.startsWith("JMS") && !text.startsWith("JMSX") && !text.startsWith("JMS_");
        return !text.isEmpty()
                && !isHeader
                && Character.isJavaIdentifierStart(text.codePointAt(0))
                && text.codePoints().allMatch(Character::isJavaIdentifierPart);
    }

    /** The names, comma-separated. */
    private String names() {
        return String.join(SEPARATOR, indexedProperties);
    }

    Tracking overriddenBy(DestinationProperties properties) {
        return of(
                properties.get(DestinationKey.INDEXED_PROPERTIES, names()),
                properties.get(DestinationKey.TRACE, trace.label()));
    }
}
