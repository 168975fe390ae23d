package io.epona.broker;

/** Thrown when a broker cannot start. The message states the problem and the values involved. */
public final class BrokerStartException extends Exception {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    /** The category of the failure. */
    public enum Reason {
        /** Another process, or another broker in this JVM, has locked the data directory. */
        DIRECTORY_IN_USE,
        /** The data directory cannot be created, read or written. */
        DIRECTORY_NOT_USABLE,
        /** The broker cannot listen on the address. */
        ADDRESS_NOT_AVAILABLE,
        /** The journal is damaged before its tail, or contains records that this version cannot interpret. */
        JOURNAL_DAMAGED,
        /** A setting has an invalid value. */
        INVALID_SETTING
    }

    BrokerStartException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    BrokerStartException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    /** Returns the category of the failure. */
    public Reason reason() {
        return reason;
    }

    static BrokerStartException invalidSetting(String message) {
        return new BrokerStartException(Reason.INVALID_SETTING, message);
    }

    static BrokerStartException invalidSetting(Exception cause) {
        return new BrokerStartException(Reason.INVALID_SETTING, cause.getMessage(), cause);
    }
}
