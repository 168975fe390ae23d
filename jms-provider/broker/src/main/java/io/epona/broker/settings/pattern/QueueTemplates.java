package io.epona.broker.settings.pattern;

import io.epona.protocol.Wildcards;

/** The names of dead-letter and expiry queues in the settings, such as {@code DLQ.*}. */
public final class QueueTemplates {
    /** Stands for the name of the destination that a message comes from. */
    public static final char PLACEHOLDER = '*';

    /** Replaces the names of temporary destinations, which are never reused. */
    public static final String TEMPORARY = "temporary";

    private static final String SCHEME = "queue://";

    private QueueTemplates() {}

    /** Returns a name or template without {@code queue://}. That prefix alone stays, since an empty name discards. */
    public static String withoutScheme(String template) {
        String name = template;
        while (name.startsWith(SCHEME) && name.length() > SCHEME.length()) {
            name = name.substring(SCHEME.length());
        }
        return name;
    }

    /** The destination for which a template names this queue; an empty string for any destination, null for none. */
    public static String sourceOf(String template, String queue) {
        int at = template.indexOf(PLACEHOLDER);
        if (at < 0) {
            return !template.isEmpty() && template.equals(queue) ? "" : null;
        }
        String end = template.substring(at + 1);
        boolean isOne = queue.length() >= template.length() && queue.startsWith(template.substring(0, at));
        return isOne && queue.endsWith(end) ? queue.substring(at, queue.length() - end.length()) : null;
    }

    /**
     * A pattern for the destinations whose queue matches a pattern; null for none.
     *
     * @param template has a {@link #PLACEHOLDER}
     */
    public static String sourcesOfAll(String template, String pattern) {
        int at = template.indexOf(PLACEHOLDER);
        String rest = withoutStart(pattern, template.substring(0, at));
        String reversed = rest == null ? null : withoutStart(reverse(rest), reverse(template.substring(at + 1)));
        return reversed == null || reversed.isEmpty() ? null : reverse(reversed);
    }

    /** A pattern for the rest of the matching names that have this start; null if none has. */
    private static String withoutStart(String pattern, String start) {
        int wordEnd = start.indexOf('.') + 1;
        if (pattern.startsWith(Wildcards.ANY_WORDS) || wordEnd == 0 && pattern.startsWith(Wildcards.ONE_WORD)) {
            return pattern;
        } else if (wordEnd == 0) {
            return pattern.startsWith(start) ? pattern.substring(start.length()) : null;
        }
        return pattern.startsWith(start.substring(0, wordEnd)) || pattern.startsWith(Wildcards.ONE_WORD + ".")
                ? withoutStart(pattern.substring(pattern.indexOf('.') + 1), start.substring(wordEnd))
                : null;
    }

    private static String reverse(String text) {
        return new StringBuilder(text).reverse().toString();
    }
}
