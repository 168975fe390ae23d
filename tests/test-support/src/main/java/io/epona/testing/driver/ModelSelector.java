package io.epona.testing.driver;

import java.util.Set;
import java.util.function.Predicate;

/** The message selectors in use, each with what it selects. */
public enum ModelSelector {
    ALL("", message -> true),
    RED("color = 'red'", byColor("red"::equals)),
    NOT_RED("color <> 'red'", byColor(color -> !color.isEmpty() && !"red".equals(color))),
    REPLY_OR_BLUE(
            "JMSCorrelationID = 'green' OR color IN ('tan', 'blue')",
            byColor(Set.of("tan", "blue")::contains).or(message -> "green".equals(message.correlationId()))),
    UNCOLORED("color IS NULL", byColor(String::isEmpty));

    private final String text;
    private final Predicate<ModelMessage> condition;

    ModelSelector(String text, Predicate<ModelMessage> condition) {
        this.text = text;
        this.condition = condition;
    }

    private static Predicate<ModelMessage> byColor(Predicate<String> colors) {
        return message -> colors.test(message.properties().color());
    }

    public String text() {
        return text;
    }

    public boolean selects(ModelMessage message) {
        return condition.test(message);
    }
}
