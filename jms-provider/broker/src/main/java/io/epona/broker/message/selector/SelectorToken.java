package io.epona.broker.message.selector;

/**
 * A token of a selector.
 *
 * @param text keywords are in upper case, and strings without their quotes
 * @param position of its first character in the selector, counted from 1
 */
record SelectorToken(SelectorTokenKind kind, String text, int position) {
    enum SelectorTokenKind {
        IDENTIFIER,
        KEYWORD,
        TEXT,
        NUMBER,
        SYMBOL,
        END
    }

    boolean isKeyword(String word) {
        return kind == SelectorTokenKind.KEYWORD && text.equals(word);
    }

    boolean isSymbol(String symbol) {
        return kind == SelectorTokenKind.SYMBOL && text.equals(symbol);
    }

    /** For errors. */
    String description() {
        return switch (kind) {
            case END -> "the end";
            case TEXT -> "a text";
            default -> text;
        };
    }
}
