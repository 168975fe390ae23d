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
 * The active version of the effects schema: the highest one that may be written. A single broker activates {@link
 * #SUPPORTED} before it accepts clients, a cluster once every node supports it. The active version is stored in the
 * journal and never decreases.
 *
 * <p>Code that writes a new effect or field checks {@link #allows} first. Every record carries the active version, so a
 * field of a later version reads as absent on all nodes, and an effect of a later version is rejected before it reaches
 * the journal.
 *
 * <p>Event loop only.
 */
public final class EffectsSchemaVersions implements JournaledState {
    /** The version assumed for a journal that records none, and for a node that advertises none. */
    public static final int BASELINE = 6;

    /** The highest version that this build reads and writes. */
    public static final int SUPPORTED = MessageHeaderEncoder.SCHEMA_VERSION;

    /** The first version whose messages may be compressed. An older broker would deliver them as they are stored. */
    public static final int COMPRESSION = 9;

    /** The first version with external bodies, which messages above 16 MiB need. */
    public static final int EXTERNAL_BODIES = EffectType.BODY_CHUNK_ADDED.sinceVersion();

    /** The first version whose batch records may have different queues for each message. */
    public static final int SELECTIVE_BATCHES = 16;

    /** The first version with fine message numbers, which an older broker would take for times far in the future. */
    public static final int FINE_NUMBERS = 16;

    /** The first version in which one record rejects consecutive sequences. */
    public static final int REJECTED_RANGES = 17;

    /** The first version whose relocated messages may leave out delivery counts and due times. */
    public static final int SHORT_RELOCATIONS = 17;

    /** The first version with the origin of a destination, and the properties for addressing and auto-deletion. */
    public static final int AUTO_DELETION = 18;

    /** The first version with the properties for the delivery rate and the acknowledgement timeout. */
    public static final int CONSUMER_LIMITS = 20;

    /** The first version in which a shard records that it was backed up. */
    public static final int BACKUP_GENERATIONS = 20;

    /** The first version with the creator of a destination or durable subscription. */
    public static final int CREATORS = 20;

    /** The first version with the property for sticky message groups. */
    public static final int STICKY_GROUPS = 22;

    /** The first version in which a handover's batch may be for another queue. */
    public static final int CROSS_SHARD_MOVES = 22;

    /** The first version with the seal of a shard's shutdown, and the limit of what a primary has shipped. */
    public static final int SITE_LOG_ENDS = 22;

    /** The first version whose nodes recycle the files of their Raft log. An older one would take that for damage. */
    public static final int RECYCLED_RAFT_LOG = 24;

    /** The first version whose consensus messages name their cluster. An older node would drop those. */
    public static final int STAMPED_CONSENSUS = 24;

    /** These two are journaled as activations, which every release ignores below its active version. */
    private static final int RESTORED = 0;

    private static final int SERVED_SINCE_RESTORE = 1;

    private int active = BASELINE;
    private long recordedAt;
    private boolean isNewlyRestored;

    /** Whether effects and fields with this {@code sinceVersion} may be written now. Once true, it stays true. */
    public boolean allows(int version) {
        return version <= active;
    }

    /** Whether effects of this type may be written now. Once true, it stays true. */
    public boolean allows(EffectType type) {
        return allows(type.sinceVersion());
    }

    /** The version that records are written in. */
    public int active() {
        return active;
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

    /**
     * Flags a journal that no broker has open as {@linkplain #isNewlyRestored restored}. The build that made its backup
     * can still read it.
     */
    public static void flagAsRestored(Journal journal) {
        EffectsSchemaVersions versions = new EffectsSchemaVersions();
        versions.active = EffectType.FORMAT_ACTIVATED.sinceVersion();
        JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC, versions);
        effects.open(journal);
        write(RESTORED, effects);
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
        MutableDirectBuffer buffer = effects.claim(
                EffectType.FORMAT_ACTIVATED, MessageHeaderEncoder.ENCODED_LENGTH + FormatActivatedEncoder.BLOCK_LENGTH);
        new FormatActivatedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .effectsVersion(version);
        effects.commit();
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
        return active == BASELINE ? List.of() : List.of(this::write);
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        if (active > BASELINE && recordedAt < position && budget.admits(this::write)) {
            write(effects);
            recordedAt = effects.lastPosition();
        }
    }
}
