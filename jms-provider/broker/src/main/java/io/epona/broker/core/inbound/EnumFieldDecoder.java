package io.epona.broker.core.inbound;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.protocol.ErrorCode;
import java.util.function.Supplier;

/** Decodes enum fields of frames, in which a newer client may send values unknown to this broker. */
final class EnumFieldDecoder {
    private EnumFieldDecoder() {}

    /**
     * Returns the value of an enum field.
     *
     * @param field decodes the field
     * @param nullValue the constant that stands for a missing value
     * @throws ProtocolViolationException if the value is missing or unknown
     */
    static <T> T of(Supplier<T> field, T nullValue) {
        T value;
        try {
            value = field.get();
        } catch (IllegalArgumentException e) {
            throw (ProtocolViolationException)
                    new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, "unknown enum value").initCause(e);
        }
        if (value == nullValue) {
            throw new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, "missing enum value");
        }
        return value;
    }
}
