package io.epona.jms.check;

import io.epona.protocol.Inquiry;
import io.epona.protocol.Protocol;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * How transactions are sent and checked.
 *
 * @param uri of the broker, as for connection factories
 * @param userName null for none
 * @param password null for none
 * @param group any process with the same group can be asked about its transactions; at most 64 bytes long
 * @param askAfterSeconds how long after its messages were sent the broker asks about a transaction that is not decided
 * @param maxChecks after how many answers that say nothing a transaction is given up; 0 for never
 * @param isDeadLettered whether the messages of one that is given up go to the dead-letter queue of their destination; else they
 *     are dropped
 */
public record CheckSettings(
        String uri,
        String userName,
        String password,
        String group,
        int askAfterSeconds,
        int maxChecks,
        boolean isDeadLettered) {
    /** The longest that a group and the id of a transaction can be, in bytes of UTF-8. */
    static final int MAX_LENGTH = 64;

    private static final int DEFAULT_SECONDS = 10;
    private static final int DEFAULT_CHECKS = 20;

    /** @throws IllegalArgumentException if a value is out of its range */
    public CheckSettings {
        Objects.requireNonNull(uri, "uri");
        requireShort("group", group);
        if (askAfterSeconds < 0 || askAfterSeconds > Inquiry.MAX_SECONDS) {
            throw new IllegalArgumentException("setting out of range: key=askAfterSeconds value=" + askAfterSeconds
                    + " allowed=0.." + Inquiry.MAX_SECONDS);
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

    /** Asks after ten seconds, and dead-letters after twenty answers that say nothing, which takes about ten hours. */
    public static CheckSettings of(String uri, String group) {
        return new CheckSettings(uri, null, null, group, DEFAULT_SECONDS, DEFAULT_CHECKS, true);
    }

    /** The same as a user. */
    public CheckSettings as(String newUserName, String newPassword) {
        return new CheckSettings(uri, newUserName, newPassword, group, askAfterSeconds, maxChecks, isDeadLettered);
    }

    /** The same, but the broker asks after another time. */
    public CheckSettings askingAfter(int seconds) {
        return new CheckSettings(uri, userName, password, group, seconds, maxChecks, isDeadLettered);
    }

    /** The same, but transactions are given up otherwise. */
    public CheckSettings givingUpAfter(int checks, boolean isToBeDeadLettered) {
        return new CheckSettings(uri, userName, password, group, askAfterSeconds, checks, isToBeDeadLettered);
    }
}
