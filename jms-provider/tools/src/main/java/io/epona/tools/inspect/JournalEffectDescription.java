package io.epona.tools.inspect;

import io.epona.broker.storage.effect.EffectType;
import java.util.List;

/**
 * A decoded effect.
 *
 * @param effectType null for an effect of a newer version
 */
public record JournalEffectDescription(EffectType effectType, EffectRow row) {
    /** Describes a damaged record whose fields cannot be decoded. */
    public static JournalEffectDescription undecodable(EffectType type) {
        return new JournalEffectDescription(type, new EffectRows.Undecodable());
    }

    /** The effect's name in the schema, or {@code Unknown}. */
    public String type() {
        return nameOf(effectType);
    }

    static String nameOf(EffectType type) {
        return type == null ? "Unknown" : type.schemaName();
    }

    /** Whether the effect contains a queued message, new or relocated. */
    public boolean holdsMessage() {
        return row instanceof EffectRows.QueuedMessage;
    }

    /** The id of that message; null if there is none, or the message cannot be decoded. */
    public String messageId() {
        return row instanceof EffectRows.QueuedMessage queued && queued.message() instanceof StoredMessageRow message
                ? message.messageId()
                : null;
    }

    /** See {@link EffectRow#messageNumbers}. */
    public List<Long> messageNumbers() {
        return row.messageNumbers();
    }

    /** See {@link EffectRow#queueNumbers}. */
    public List<Long> queueNumbers() {
        return row.queueNumbers();
    }
}
