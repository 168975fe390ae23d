package io.epona.tools.inspect;

import io.epona.broker.storage.effect.EffectReader;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.journal.JournalRecordView;
import java.util.Arrays;
import java.util.List;

/** Decodes effect records into descriptions. Not thread-safe. */
public final class JournalEffectDescriber {
    private final MessageRecordDescriber messageRecords;
    private final EffectReader reader;
    /** The result of the last read. */
    private EffectRow row;

    /** @param withBodies whether descriptions of messages contain their bodies */
    public JournalEffectDescriber(boolean withBodies) {
        StoredMessageDescriber messages = new StoredMessageDescriber(withBodies);
        messageRecords = new MessageRecordDescriber(messages);
        reader = new EffectReader(new EffectFieldDescriber(decoded -> row = decoded, messages, messageRecords));
    }

    /** The names of all effects that a log may contain, in the order of their numbers. */
    public List<String> typeNames() {
        return Arrays.stream(EffectType.values())
                .filter(EffectType::isInLog)
                .map(EffectType::schemaName)
                .toList();
    }

    /** The effect in a record; null if a newer version wrote it. */
    public EffectType typeOf(JournalRecordView view) {
        return view.version() > EffectsSchemaVersions.SUPPORTED ? null : typeInLog(view.type());
    }

    /** The name of the effect in a record; {@code Unknown} if a newer version wrote it. */
    public String typeName(JournalRecordView view) {
        return JournalEffectDescription.nameOf(typeOf(view));
    }

    private static EffectType typeInLog(int id) {
        EffectType type = EffectType.of(id);
        return type != null && type.isInLog() ? type : null;
    }

    /**
     * Describes the effects of a record: one or, for a batch, the {@code MessageAdded} or {@code MessageRelocated} of
     * each message.
     *
     * @throws IndexOutOfBoundsException if the record does not match its type; a damaged record may also yield wrong
     *     values
     */
    public List<JournalEffectDescription> describe(JournalRecordView view) {
        EffectType type = typeOf(view);
        if (type == EffectType.MESSAGE_BATCH) {
            return messageRecords.describeBatch(view);
        }
        // A newer version only appends fields, so the known ones are shown, except for a batch.
        EffectType layout = typeInLog(view.type());
        if (layout == null || layout == EffectType.MESSAGE_BATCH) {
            row = new EffectRows.Unknown(view.type(), view.length());
        } else {
            reader.read(layout, view.buffer(), view.offset(), view.position());
        }
        return List.of(new JournalEffectDescription(type, row));
    }
}
