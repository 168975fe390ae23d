package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.journal.segment.JournalRecordFormat;
import java.util.function.IntSupplier;
import org.agrona.MutableDirectBuffer;

/**
 * Marks each effect with the {@linkplain EffectsSchemaVersions active version}, and rejects effect types of a later
 * one. Asserts that messages have been {@linkplain DiskReserve#admit admitted}.
 */
final class VersionCheckingEffectSink {
    private final IntSupplier activeVersion;
    private final DiskReserve reserve;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private EffectSink sink;
    private long claimedLength;
    private MutableDirectBuffer claimed;

    VersionCheckingEffectSink(IntSupplier activeVersion, DiskReserve reserve) {
        this.reserve = reserve;
        this.activeVersion = activeVersion;
    }

    /** Sets the destination of effects. Must precede the first claim. */
    void open(EffectSink destination) {
        sink = destination;
    }

    /**
     * @throws IllegalStateException if the active version is below the floor, or lacks the type: a node that has not
     *     been upgraded would stop on reading it
     */
    MutableDirectBuffer claim(EffectType type, int length) {
        assert !type.hasMessages() || reserve.areMessagesAdmitted()
                : "writer has not called DiskReserve.admit: effect=" + type;
        int active = activeVersion.getAsInt();
        claimedLength += JournalRecordFormat.recordLength(length);
        if (active < EffectsSchemaVersions.FLOOR) {
            throw new IllegalStateException("effect precedes the activation of the floor: recordType=" + type.id()
                    + " activeVersion=" + active);
        } else if (type.sinceVersion() > active) {
            throw new IllegalStateException("effect is newer than the active format: recordType=" + type.id()
                    + " sinceVersion=" + type.sinceVersion() + " activeVersion=" + active);
        }
        claimed = sink.claim(type.id(), active, length);
        return claimed;
    }

    int claimOffset() {
        return sink.claimOffset();
    }

    long append() {
        int active = activeVersion.getAsInt();
        if (active != EffectsSchemaVersions.SUPPORTED) {
            // The generated encoders always write the version of the schema.
            header.wrap(claimed, sink.claimOffset()).version(active);
        }
        return sink.append();
    }

    void endGroup() {
        sink.endGroup();
    }

    long claimedLength() {
        return claimedLength;
    }
}
