package io.epona.jms.check;

import io.epona.protocol.Protocol;
import io.epona.protocol.TransactionStatusCheckProtocol;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * The settings of checked transactions.
 *
 * @param uri the broker's URI, as for connection factories
 * @param userName null for none
 * @param password null for none
 * @param group the producer group, any process of which may be asked to check its transactions; at most 64 bytes
 * @param askAfterSeconds how long after the prepare the broker requests a check of an undecided transaction
 * @param maxChecks after how many inconclusive checks a transaction is abandoned; 0 for never
 * @param isDeadLettered whether the messages of an abandoned transaction go to their destination's dead-letter queue;
 *     otherwise they are dropped
 */
public record CheckSettings(
        String uri,
        String userName,
        String password,
        String group,
        int askAfterSeconds,
        int maxChecks,
        boolean isDeadLettered) {
    /** The maximum size of a group or a transaction id, in bytes of UTF-8. */
    static final int MAX_LENGTH = 64;

    private static final int DEFAULT_SECONDS = 10;
    private static final int DEFAULT_CHECKS = 20;

    /** @throws IllegalArgumentException if a value is out of its range */
    public CheckSettings {
        Objects.requireNonNull(uri, "uri");
        requireShort("group", group);
        if (askAfterSeconds < 0 || askAfterSeconds > TransactionStatusCheckProtocol.MAX_SECONDS) {
            throw new IllegalArgumentException("setting out of range: key=askAfterSeconds value=" + askAfterSeconds
                    + " allowed=0.." + TransactionStatusCheckProtocol.MAX_SECONDS);
        } else if (maxChecks < 0 || maxChecks > Protocol.MAX_GROUP_COUNT) {
            throw new IllegalArgumentException("setting out of range: key=maxChecks value=" + maxChecks + " allowed=0.."
                    + Protocol.MAX_GROUP_COUNT);
        }
    }

    static String requireShort(String what, String text) {
        int length = text == null ? 0 : text.getBytes(StandardCharsets.UTF_8).length;
        if (length == 0 || length > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    what + " must have 1 to " + MAX_LENGTH + " bytes: value=" + text + " length=" + length);
        }
        return text;
    }

    /**
     * The defaults: first check after ten seconds, and dead-letter after twenty inconclusive checks, which take about
     * ten hours.
     */
    public static CheckSettings of(String uri, String group) {
        return new CheckSettings(uri, null, null, group, DEFAULT_SECONDS, DEFAULT_CHECKS, true);
    }

    /** Returns a copy with these credentials. */
    public CheckSettings as(String newUserName, String newPassword) {
        return new CheckSettings(uri, newUserName, newPassword, group, askAfterSeconds, maxChecks, isDeadLettered);
    }

    /** Returns a copy with this delay before the first check. */
    public CheckSettings askingAfter(int seconds) {
        return new CheckSettings(uri, userName, password, group, seconds, maxChecks, isDeadLettered);
    }

    /** Returns a copy with this limit on checks, and this handling of abandoned transactions. */
    public CheckSettings givingUpAfter(int checks, boolean isToBeDeadLettered) {
        return new CheckSettings(uri, userName, password, group, askAfterSeconds, checks, isToBeDeadLettered);
    }
}
