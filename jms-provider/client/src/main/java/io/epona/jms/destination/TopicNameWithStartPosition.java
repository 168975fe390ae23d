package io.epona.jms.destination;

import io.epona.protocol.SpellingSuggestion;
import io.epona.protocol.text.StartPosition;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The text form of a topic: its name and, after a question mark, an optional start position.
 *
 * @param from null for the current end
 */
record TopicNameWithStartPosition(String name, String from) {
    private static final String FROM = "from";
    private static final Pattern WITH_OPTION = Pattern.compile("([^?]+)\\?(\\w+)=(.*)", Pattern.DOTALL);

    /** @throws IllegalArgumentException if the option is unknown or its value is invalid */
    static TopicNameWithStartPosition of(String text) {
        Matcher matcher = text == null ? null : WITH_OPTION.matcher(text);
        if (matcher == null || !matcher.matches()) {
            return new TopicNameWithStartPosition(text, null);
        } else if (!matcher.group(2).equals(FROM)) {
            throw new IllegalArgumentException("unknown topic option: option=" + matcher.group(2) + " nearest="
                    + SpellingSuggestion.closest(matcher.group(2), Stream.of(FROM)) + " topic=" + text);
        }
        StartPosition.parse(matcher.group(3));
        return new TopicNameWithStartPosition(matcher.group(1), matcher.group(3));
    }

    @Override
    public String toString() {
        return from == null ? name : name + "?" + FROM + "=" + from;
    }
}
