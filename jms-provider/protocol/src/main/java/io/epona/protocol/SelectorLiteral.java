package io.epona.protocol;

/** Writes values for message selectors. */
public final class SelectorLiteral {
    private SelectorLiteral() {}

    /** Quotes text as a string literal. */
    public static String of(String text) {
        return "'" + text.replace("'", "''") + "'";
    }
}
