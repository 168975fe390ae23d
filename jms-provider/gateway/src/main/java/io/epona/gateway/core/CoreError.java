package io.epona.gateway.core;

import io.epona.protocol.ErrorCode;

/** Why a request or a connection has failed. */
public record CoreError(ErrorCode code, String text) {
    /** The text for a client, which begins with the code that the manual explains. */
    public String describe() {
        return code.label() + ": " + text;
    }

    static CoreError of(int number, String text) {
        return new CoreError(ErrorCode.of(number), text);
    }
}
