package io.epona.server.journal;

import io.epona.broker.storage.effect.EffectType;
import io.epona.tools.inspect.JournalContentSummary;
import io.epona.tools.inspect.JournalEffectDescription;
import io.epona.tools.inspect.QueueContentSummary;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** A record that is lost to damage. Later records determine the consequences of the loss. */
final class LostJournalRecord {
    private final long position;
    private final boolean isIntact;
    private final JournalEffectDescription effect;
    private final Set<Long> queues;

    /** @param isIntact whether the decoded effect is reliable */
    LostJournalRecord(long position, boolean isIntact, JournalEffectDescription effect) {
        this.position = position;
        this.isIntact = isIntact;
        this.effect = effect;
        queues = new HashSet<>(effect.queueNumbers());
    }

    boolean isIntact() {
        return isIntact;
    }

    /** Returns the number of the message that the record contains, or an empty list. */
    List<Long> containedMessage() {
        return effect.holdsMessage() ? effect.messageNumbers() : List.of();
    }

    /** Notes that a later record removed the message from a queue. */
    void onRemoved(long queue) {
        queues.remove(queue);
    }

    /** Whether the record held the only copy of a live message. */
    boolean losesMessage(JournalContentSummary content) {
        return effect.holdsMessage()
                && !queues.isEmpty()
                && content.positionOf(effect.messageNumbers().getFirst()) == JournalContentSummary.NOWHERE;
    }

    /** Returns the removed messages that reappear because this record is lost. */
    List<Long> reappearingMessages(JournalContentSummary content) {
        if (effect.effectType() != EffectType.MESSAGES_REMOVED
                || effect.queueNumbers().isEmpty()) {
            return List.of();
        }
        QueueContentSummary queue = content.queueByNumber(effect.queueNumbers().getFirst());
        return effect.messageNumbers().stream()
                .filter(number -> queue != null && queue.isLive(number))
                .toList();
    }

    private String consequence(JournalContentSummary content) {
        if (!reappearingMessages(content).isEmpty()) {
            return "messages that were removed come back";
        } else if (effect.effectType() == EffectType.HISTORY_ARCHIVED) {
            return "retained messages can no longer be replayed";
        } else if (!effect.holdsMessage()) {
            return "what it says is lost";
        } else if (losesMessage(content)) {
            return "message is lost";
        }
        return queues.isEmpty() ? "none, the message was removed later" : "none, the message is elsewhere in the log";
    }

    LostRecordRow row(JournalContentSummary content) {
        return new LostRecordRow(
                position,
                isIntact,
                effect.type(),
                effect.messageNumbers(),
                effect.queueNumbers().stream().map(content::nameOf).toList(),
                effect.holdsMessage() ? new LostRecordRow.ContainedMessage(effect.messageId()) : null,
                consequence(content),
                reappearingMessages(content));
    }
}
