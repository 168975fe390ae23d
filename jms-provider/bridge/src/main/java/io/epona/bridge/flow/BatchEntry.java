package io.epona.bridge.flow;

import jakarta.jms.Message;

/** A received message, and what is to become of it. */
final class BatchEntry {
    private static final int MAX_REASON_LENGTH = 500;

    private final Message original;
    private final PortableMessage portable;
    private String parkReason;
    private boolean isSent;

    /** @param portable null if the message cannot be read */
    BatchEntry(Message original, PortableMessage portable) {
        this.original = original;
        this.portable = portable;
    }

    Message original() {
        return original;
    }

    PortableMessage portable() {
        return portable;
    }

    /** The memory that it takes, roughly. */
    long size() {
        return portable == null ? 0 : portable.body().size();
    }

    /** The target's current transaction has the whole message. */
    void markSent() {
        isSent = true;
    }

    boolean isSent() {
        return isSent;
    }

    void park(Exception cause) {
        isSent = false;
        String reason = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        parkReason = reason.substring(0, Math.min(MAX_REASON_LENGTH, reason.length()));
    }

    boolean isParked() {
        return parkReason != null;
    }

    /** Null unless it is to be parked. */
    String parkReason() {
        return parkReason;
    }
}
