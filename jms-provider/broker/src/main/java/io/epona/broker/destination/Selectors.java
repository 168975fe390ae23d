package io.epona.broker.destination;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.selector.Selector;
import io.epona.broker.selector.SelectorSyntaxException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.nio.charset.StandardCharsets;

/** Parses the selector text received from clients or read from the journal. */
public final class Selectors {
    private Selectors() {}

    /** @return null for an empty text, which selects all messages */
    public static Selector parse(String text) throws RefusedException {
        if (text.isEmpty()) {
            return null;
        }
        // Malformed UTF-8 in the frame has grown during decoding.
        int length = text.getBytes(StandardCharsets.UTF_8).length;
        if (length > Protocol.MAX_SELECTOR_LENGTH) {
            throw new RefusedException(
                    ErrorCode.INVALID_SELECTOR,
                    "selector too long: length=" + length + " limit=" + Protocol.MAX_SELECTOR_LENGTH);
        }
        try {
            return Selector.parse(text);
        } catch (SelectorSyntaxException e) {
            throw new RefusedException(ErrorCode.INVALID_SELECTOR, e.getMessage());
        }
    }

    /**
     * Parses the selector of a recovered subscription.
     *
     * @throws IllegalStateException if this version does not accept it
     */
    public static Selector restore(String text) {
        try {
            return parse(text);
        } catch (RefusedException e) {
            throw new IllegalStateException("journal was written by a newer version: selector=" + text, e);
        }
    }

    /** The text of a selector, empty for null. */
    public static String text(Selector selector) {
        return selector == null ? "" : selector.text();
    }
}
