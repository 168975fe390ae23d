package io.epona.gateway.core;

import io.epona.protocol.ErrorCode;

/** Why a request or a connection has failed. */
public record CoreError(ErrorCode code, String text) {
    /** The text for a client, which begins with the code that the manual explains. */
    public String describe() {
        return code.label() + ": " + text;
    }

    /**
     * Whether the broker or its directory is out of service. A login that ends so gets no response, because clients
     * take every response but success for wrong credentials, and stop reconnecting.
     */
    public boolean isOutage() {
        return code == ErrorCode.BROKER_CLOSING
                || code == ErrorCode.JOURNAL_FAILED
                || code == ErrorCode.DIRECTORY_UNAVAILABLE;
    }

    static CoreError of(int number, String text) {
        return new CoreError(ErrorCode.of(number), text);
    }
}
