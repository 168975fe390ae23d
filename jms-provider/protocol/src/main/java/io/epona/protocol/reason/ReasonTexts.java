package io.epona.protocol.reason;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.MoveBlocker.Kind;
import io.epona.protocol.report.ShardBacklogRow;
import io.epona.protocol.shard.BacklogOffer;
import io.epona.protocol.shard.BacklogReceipt;
import io.epona.protocol.shard.DefinitionKey;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The texts by which brokers tell reasons apart that have no field in a frame, and their only decoder. Peers of
 * other builds depend on these texts, so they are part of the wire protocol and never change.
 *
 * <p>A text also contains names, which may be any text. The decoder therefore matches only at the start or the end.
 */
public final class ReasonTexts {
    /**
     * Begins a rejection that has a code of backpressure, although the request alone exceeds a limit and would fail at
     * an idle broker too.
     */
    public static final String PERMANENT = "retrying cannot help: ";

    /** Begins the {@link ErrorCode#WRONG_SHARD} for a send that a move has overtaken. */
    public static final String KEY_MOVED = "key has moved to another shard";

    /** Begins the {@link ErrorCode#WRONG_SHARD} for a request that names another version of the map. */
    public static final String MAP_CHANGED = "map was changed meanwhile";

    /** The reason for refusing the backlog or the duplicate ids of a queue that the target lacks. */
    public static final String NO_SUCH_QUEUE = "target has no such queue";

    /** The reason for refusing the duplicate ids of a topic that the target lacks. */
    public static final String NO_SUCH_TOPIC = "target has no such topic";

    /** The reason for refusing the backlog of a durable subscription that the target lacks. */
    public static final String NO_SUCH_SUBSCRIPTION = "target has no such subscription";

    /** The reason why a target with a full disk is not ready for transfers. */
    public static final String DISK_FULL = "disk is full";

    /** Begins the reason for refusing messages that would make a limit of their target evict others. */
    public static final String WOULD_EVICT = "target would evict messages at its limit";

    /** Ends the subject of a backlog to which a catch-up or a seek is still adding history. */
    public static final String CATCHING_UP = " catchingUp=true";

    /** Begins the subject of a handover's first row, and is followed by a number of messages. */
    public static final String ESTIMATED_LEFT = "estimatedLeft=";

    /** A blocker of a queue's backlog, or of a queue's or topic's duplicate ids. */
    private static final Pattern MISSING_DESTINATION = Pattern.compile(
            "(?:backlog|duplicate ids) destination=(queue|topic)://(.*)"
                    + " (?:messages=\\d+ delayed=\\d+ consumers=\\d+|shard=\\d+)"
                    + " reason=\"(?:" + NO_SUCH_QUEUE + "|" + NO_SUCH_TOPIC + ")\"",
            Pattern.DOTALL);

    private static final Pattern ROOM = Pattern.compile(WOULD_EVICT + ": room=(\\d{1,9})");

    private ReasonTexts() {}

    /** Encodes the refusal of a transfer of which only so many messages, at least one, would fit. */
    public static String withRoomFor(int count) {
        return WOULD_EVICT + ": room=" + count;
    }

    /** The count of {@link #withRoomFor}; 0 for any other refusal. */
    public static int roomOf(String refusal) {
        Matcher room = ROOM.matcher(refusal);
        return room.matches() ? Integer.parseInt(room.group(1)) : 0;
    }

    /** Whether the message of an exception says that a move or replay has reached an evicting limit of its target. */
    public static boolean isWouldEvict(String message) {
        ErrorCode code = codeOf(message);
        return code == ErrorCode.RESOURCES_EXHAUSTED
                && message.substring(code.label().length()).stripLeading().startsWith(WOULD_EVICT);
    }

    /** Encodes a blocker. */
    public static String withReason(String subject, String reason) {
        return subject + " reason=\"" + reason + '"';
    }

    /** @param text as the broker has sent it, without the code's label */
    public static RejectionKind rejectionOf(ErrorCode code, String text) {
        if (code == ErrorCode.WRONG_SHARD && text.startsWith(MAP_CHANGED)) {
            return RejectionKind.MAP_CHANGED;
        }
        boolean isBackpressure = switch (code) {
            case WRONG_SHARD -> text.startsWith(KEY_MOVED);
            case SEND_TIMED_OUT, RESOURCES_EXHAUSTED, QUOTA_EXCEEDED -> !text.startsWith(PERMANENT);
            default -> false;
        };
        return isBackpressure ? RejectionKind.BACKPRESSURE : RejectionKind.OTHER;
    }

    /** @param message that of an exception or an XA response, which may begin with a code's label; may be null */
    public static RejectionKind rejectionOf(String message) {
        ErrorCode code = codeOf(message);
        return code == null
                ? RejectionKind.OTHER
                : rejectionOf(code, message.substring(code.label().length()).stripLeading());
    }

    /** The code with whose label a message begins; null if there is none, or if the message is null. */
    public static ErrorCode codeOf(String message) {
        for (ErrorCode code : ErrorCode.values()) {
            if (message != null && message.startsWith(code.label())) {
                return code;
            }
        }
        return null;
    }

    /** The blocker of a source or, if it is complete, its omission; null for nothing. */
    public static MoveBlocker blockerOf(BacklogOffer offer) {
        String text = offer.blocker();
        Matcher missing = MISSING_DESTINATION.matcher(text);
        if (missing.matches()) {
            boolean isQueue = missing.group(1).equals("queue");
            return new MoveBlocker(
                    Kind.MISSING_DESTINATION, text, DefinitionKey.ofDestination(missing.group(2), isQueue));
        } else if (text.endsWith(withReason("", NO_SUCH_SUBSCRIPTION))) {
            return new MoveBlocker(Kind.MISSING_SUBSCRIPTION, text);
        }
        return text.isEmpty() ? null : new MoveBlocker(Kind.OTHER, text);
    }

    /**
     * Why a target is not ready for transfers; null if it is.
     *
     * @param receipt the target's response to a fragment without a transfer
     */
    public static MoveBlocker blockerOf(int shard, BacklogReceipt receipt) {
        String reason = receipt.reason();
        Kind kind = reason.equals(DISK_FULL) ? Kind.DISK_FULL : Kind.OTHER;
        return reason.isEmpty() ? null : new MoveBlocker(kind, withReason("shard=" + shard, reason));
    }

    /** Decodes a row of a shard's backlog report. */
    public static MoveBlocker blockerOf(ShardBacklogRow row) {
        Kind kind = switch (row.kind()) {
            case ShardBacklogRow.TRANSACTION -> Kind.OPEN_TRANSACTION;
            case ShardBacklogRow.TEMPORARY -> Kind.TEMPORARY_DESTINATION;
            case ShardBacklogRow.BACKLOG -> row.subject().endsWith(CATCHING_UP) ? Kind.CATCHING_UP : Kind.OTHER;
            case ShardBacklogRow.HANDOVER ->
                row.subject().equals(ESTIMATED_LEFT + 0) ? Kind.FINISHING : Kind.IN_PROGRESS;
            default -> Kind.OTHER;
        };
        return new MoveBlocker(kind, row.kind() + " " + row.subject());
    }
}
