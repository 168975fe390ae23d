package io.epona.broker.storage.effect;

import io.epona.broker.effects.FormatActivatedDecoder;
import io.epona.broker.effects.FormatActivatedEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.journal.Journal;
import io.epona.protocol.Durability;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.MutableDirectBuffer;

/**
 * The active version of the effects schema: the highest one that may be written. It is stored in the journal and never
 * decreases. A {@link JournalEffectWriter} activates {@link #FLOOR} before its first effect. A single broker activates
 * {@link #SUPPORTED} before it accepts clients, a cluster once every node supports it.
 *
 * <p>Code that writes an effect or field of a version above the floor checks {@link #allows} first. Every record
 * carries the active version, so a field of a later version reads as absent on all nodes, and an effect of a later
 * version is rejected before it reaches the journal.
 *
 * <p>Event loop only.
 */
public final class EffectsSchemaVersions implements JournaledState {
    /** The version of a journal that records none, and the oldest that is read. */
    public static final int BASELINE = 6;

    /** The lowest version in which effects are written, and that every other node and site must support. */
    public static final int FLOOR = 24;

    /** The highest version that this build reads and writes. */
    public static final int SUPPORTED = MessageHeaderEncoder.SCHEMA_VERSION;

    /** The first version whose nodes recycle the files of their Raft log.  */
    public static final int RECYCLED_RAFT_LOG = 24;

    /** The first version whose consensus messages name their cluster.  */
    public static final int STAMPED_CONSENSUS = 24;

    /** These two are journaled as activations, which every release ignores below its active version. */
    private static final int RESTORED = 0;

    private static final int SERVED_SINCE_RESTORE = 1;

    private static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + FormatActivatedEncoder.BLOCK_LENGTH;

    private int active = BASELINE;
    private long recordedAt;
    private boolean isNewlyRestored;

    /** Whether effects of this type may be written now. Once true, it stays true. */
    public boolean allows(EffectType type) {
        return type.sinceVersion() <= active;
    }

    /** The version that records are written in. */
    public int active() {
        return active;
    }

    /** The version of the next effect: the active one, or the floor if that is yet to be activated. */
    public int writable() {
        return Math.max(active, FLOOR);
    }

    /**
     * Raises the active version to one that all readers of the journal support, capped at {@link #SUPPORTED}. Does
     * nothing while a group is open.
     */
    public void activate(int version, JournalEffectWriter effects) {
        int next = Math.min(version, SUPPORTED);
        if (next > active && !effects.isGroupOpen()) {
            active = next;
            effects.require(Durability.FSYNC).run(() -> write(effects));
            recordedAt = effects.lastPosition();
        }
    }

    /** Whether the journal was restored from a backup, and no broker has served it since. */
    public boolean isNewlyRestored() {
        return isNewlyRestored;
    }

    /** Flags a journal that no broker has open as {@linkplain #isNewlyRestored restored}. This activates nothing. */
    public static void flagAsRestored(Journal journal) {
        int version = EffectType.FORMAT_ACTIVATED.sinceVersion();
        EffectSink sink = new JournalEffectSink(journal);
        MutableDirectBuffer buffer = sink.claim(EffectType.FORMAT_ACTIVATED.id(), version, LENGTH);
        encode(RESTORED, buffer, sink.claimOffset()).version(version);
        sink.commit();
    }

    /** Called when a broker starts to serve. */
    public void onServing(JournalEffectWriter effects) {
        if (isNewlyRestored) {
            isNewlyRestored = false;
            write(SERVED_SINCE_RESTORE, effects);
        }
    }

    private void write(JournalEffectWriter effects) {
        write(active, effects);
        if (isNewlyRestored) {
            write(RESTORED, effects);
        }
    }

    private static void write(int version, JournalEffectWriter effects) {
        encode(version, effects.claim(EffectType.FORMAT_ACTIVATED, LENGTH), effects.claimOffset());
        effects.commit();
    }

    private static MessageHeaderEncoder encode(int version, MutableDirectBuffer buffer, int offset) {
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        new FormatActivatedEncoder().wrapAndApplyHeader(buffer, offset, header).effectsVersion(version);
        return header;
    }

    /** Applies an activation during recovery. */
    public void restore(FormatActivatedDecoder effect, long position) {
        int version = effect.effectsVersion();
        if (version == RESTORED || version == SERVED_SINCE_RESTORE) {
            isNewlyRestored = version == RESTORED;
            active = Math.max(active, EffectType.FORMAT_ACTIVATED.sinceVersion());
        } else if (version >= active) {
            active = version;
            recordedAt = position;
        }
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        return List.of(this::write);
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        if (recordedAt < position && budget.admits(this::write)) {
            write(effects);
            recordedAt = effects.lastPosition();
        }
    }
}
