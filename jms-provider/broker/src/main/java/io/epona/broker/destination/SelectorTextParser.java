package io.epona.broker.destination;

import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.message.selector.SelectorSyntaxException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import java.nio.charset.StandardCharsets;

/** Parses the selector text received from clients or read from the journal. */
public final class SelectorTextParser {
    private SelectorTextParser() {}

    /** @return null for an empty text, which selects all messages */
    public static MessageSelector parse(String text) throws RequestRejectedException {
        if (text.isEmpty()) {
            return null;
        }
        // Malformed UTF-8 in the frame has grown during decoding.
        int length = text.getBytes(StandardCharsets.UTF_8).length;
        if (length > Protocol.MAX_SELECTOR_LENGTH) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_SELECTOR,
                    "selector too long: length=" + length + " limit=" + Protocol.MAX_SELECTOR_LENGTH);
        }
        try {
            return MessageSelector.parse(text);
        } catch (SelectorSyntaxException e) {
            throw new RequestRejectedException(ErrorCode.INVALID_SELECTOR, e.getMessage());
        }
    }

    /** Like {@link #parse}, for a selector that must pass {@link #checkNew}. */
    public static MessageSelector parseNew(String text) throws RequestRejectedException {
        MessageSelector selector = parse(text);
        checkNew(selector);
        return selector;
    }

    /**
     * Rejects a selector that cannot match as its author expects. One that is stored or in use stays valid.
     *
     * @param selector may be null
     */
    public static void checkNew(MessageSelector selector) throws RequestRejectedException {
        if (selector != null && selector.usesDeliveryCount()) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_SELECTOR,
                    "a selector cannot use a property that is set on delivery: property=JMSXDeliveryCount remedy=\"read"
                            + " it from the received message, or set maxDeliveries and consume the dead-letter queue\"");
        }
    }

    /**
     * Parses the selector of a recovered subscription.
     *
     * @throws IllegalStateException if this version does not accept it
     */
    public static MessageSelector restore(String text) {
        try {
            return parse(text);
        } catch (RequestRejectedException e) {
            throw new IllegalStateException("journal was written by a newer version: selector=" + text, e);
        }
    }

    /** The text of a selector, empty for null. */
    public static String text(MessageSelector selector) {
        return selector == null ? "" : selector.text();
    }
}
