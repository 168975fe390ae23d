package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;
import jakarta.jms.JMSException;

/** Checks the encoding and size of a message selector; the broker checks its syntax. */
final class SelectorValidator {
    private SelectorValidator() {}

    /**
     * Returns the selector's wire form, in which null becomes the empty string.
     *
     * @throws jakarta.jms.InvalidSelectorException if it does not fit its field
     */
    static String require(String selector) throws JMSException {
        if (selector == null) {
            return "";
        }
        if (!Utf8.isWellFormed(selector)) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_SELECTOR, "selector has an unpaired surrogate: selector=" + selector);
        }
        int length = Utf8.encode(selector).length;
        if (length > Protocol.MAX_SELECTOR_LENGTH) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_SELECTOR,
                    "selector too long: length=" + length + " limit=" + Protocol.MAX_SELECTOR_LENGTH);
        }
        return selector;
    }

    /** The selector as the application sees it: null for none. */
    static String nullIfEmpty(String selector) {
        return selector.isEmpty() ? null : selector;
    }
}
