package io.epona.broker.history.search;

import io.epona.broker.destination.delivery.RouteResolver;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessagesRemovedDecoder;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.journal.Journal;
import io.epona.journal.JournalRecordView;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells how each copy of a traced message came about. The properties of a dead letter or a replay stay on all later
 * copies, so their presence alone says nothing: a copy is a dead letter only if its values are new, and a move is
 * recognized by the removal that shares its record group.
 */
final class TracedCopyClassifier {
    /** A dead letter is journaled in the duty cycle of its time property. This allows for a long cycle. */
    private static final long CYCLE_MS = 2_000;

    private final Journal journal;
    private final JournalRecordView next = new JournalRecordView();
    private final MessagePropertyReader cause = new MessagePropertyReader("JMS_Epona_DeadLetterCause");
    private final MessagePropertyReader time = new MessagePropertyReader("JMS_Epona_DeadLetterTime");
    private final MessagePropertyReader origin = new MessagePropertyReader("JMS_Epona_OriginalDestination");
    private final MessagePropertyReader replayed = new MessagePropertyReader("JMS_Epona_Replayed");
    private final MessagePropertyReader routedFrom = new MessagePropertyReader(RouteResolver.ROUTED_FROM);

    /** Together, their values identify one dead-lettering. */
    private final List<MessagePropertyReader> stamp = List.of(
            cause,
            time,
            origin,
            new MessagePropertyReader("JMS_Epona_OriginalClientId"),
            new MessagePropertyReader("JMS_Epona_OriginalSubscription"));

    private final Set<List<String>> seenStamps = new HashSet<>();
    private final Set<Long> seenNumbers = new HashSet<>();
    private boolean isFirst = true;

    TracedCopyClassifier(Journal journal) {
        this.journal = journal;
    }

    /** An event of the trace. */
    record CopyEvent(String name, String detail) {}

    boolean isReplayed(EncodedMessage message) {
        return replayed.valueOf(message) != null;
    }

    /** Notes a copy whose events need no classification: an archived one, or the original of a large transaction. */
    void onUnclassifiedCopy(EncodedMessage message) {
        isFirst = false;
        seenStamps.add(stampOf(message));
    }

    private List<String> stampOf(EncodedMessage message) {
        return stamp.stream().map(reader -> reader.valueOf(message)).toList();
    }

    /** Classifies the first record of a message number, in log order. The record's content is invalid afterwards. */
    CopyEvent classify(JournalRecordView record, long number, boolean isAdded, EncodedMessage message) {
        seenNumbers.add(number);
        String source = routedFrom.valueOf(message);
        boolean wasFirst = isFirst;
        isFirst = false;
        String givenUp = cause.valueOf(message);
        boolean isNewStamp = givenUp != null && seenStamps.add(stampOf(message));
        boolean isReplayed = isReplayed(message);
        if (!isAdded && givenUp != null && !message.isForQueue() && isFollowedByOwnRemoval(record)) {
            // A dead letter has returned to its subscription.
            return new CopyEvent("moved", "");
        } else if (!isAdded) {
            // A catch-up writes its copies as compaction does.
            return isReplayed && !message.isForQueue()
                    ? new CopyEvent("replayed", "")
                    : new CopyEvent("kept", "sent before the start of the retained log");
        } else if (isNewStamp && (!wasFirst || isJustDeadLettered(record, message))) {
            return new CopyEvent("deadLettered", "cause=" + givenUp);
        } else if (wasFirst && (givenUp == null && !isReplayed || isResent(message))) {
            return new CopyEvent("stored", message.isDelayed() ? "due=" + Instant.ofEpochMilli(message.dueMs()) : "");
        } else if (source != null && givenUp == null && !isReplayed && !isFollowedByOwnRemoval(record)) {
            return new CopyEvent("routed", "from=" + source);
        } else if (isFollowedByRemoval(record) || givenUp == null && !isReplayed) {
            return new CopyEvent("moved", "");
        }
        // The dead letters of non-durable subscriptions have no removal, and may have equal values.
        return isReplayed ? new CopyEvent("replayed", "") : new CopyEvent("deadLettered", "cause=" + givenUp);
    }

    /**
     * Whether this record is the dead-lettering itself, judged from its timestamp because the earlier copies are not in
     * the log. The dead letter of an undecided transaction has no time property.
     */
    private boolean isJustDeadLettered(JournalRecordView record, EncodedMessage message) {
        long timeMs = deadLetterMs(message);
        boolean isBack = ("queue://" + message.text(MessagePart.DESTINATION)).equals(origin.valueOf(message));
        return !isBack && !isResent(message) && (timeMs == 0 || Math.abs(record.timestampMs() - timeMs) < CYCLE_MS);
    }

    /** Whether an application has sent a dead letter on, which gives it a new id and timestamp. */
    private boolean isResent(EncodedMessage message) {
        long timeMs = deadLetterMs(message);
        return timeMs != 0 && message.timestampMs() > timeMs;
    }

    private long deadLetterMs(EncodedMessage message) {
        String text = time.valueOf(message);
        return text != null && text.matches("\\d{1,18}") ? Long.parseLong(text) : 0;
    }

    /** The last routed copy in a transaction is followed by the removal of what that has consumed. */
    private boolean isFollowedByOwnRemoval(JournalRecordView record) {
        return isFollowedByRemoval(record)
                && seenNumbers.contains(new MessagesRemovedDecoder()
                        .wrapAndApplyHeader(next.buffer(), next.offset(), new MessageHeaderDecoder())
                        .numbers()
                        .next()
                        .number());
    }

    private boolean isFollowedByRemoval(JournalRecordView record) {
        // A cursor, because the group may continue in the next segment.
        return !record.endsGroup()
                && journal.cursor(record.position() + record.recordLength(), journal.durablePosition())
                        .next(next)
                && next.type() == MessagesRemovedDecoder.TEMPLATE_ID;
    }
}
