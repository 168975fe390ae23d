package io.epona.broker.destination.policy;

import io.epona.broker.effects.ShardMapSetDecoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.effect.ShardMapRecordEncoder;
import io.epona.broker.storage.handover.IncomingHandover;
import io.epona.broker.storage.handover.OutgoingHandover;
import io.epona.broker.storage.handover.PendingShardTask;
import io.epona.protocol.Durability;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.shard.SupervisedShard;
import java.util.List;
import java.util.function.Consumer;

/** Which shard of which deployment this broker is, if any, and the journal record of that. Event loop only. */
public final class ShardMembership implements JournaledState {
    /** The reason for rejecting a request while {@link #isRestored}. */
    public static final String RESTORED = "shard was restored alone, and lacks the changes of the others until it is"
            + " reconciled; if that does not happen by itself, run epona shards resume";

    /** Covers the expiry of the last response on a target, that target's next check, and its recall. */
    private static final int CONCESSION_GRACE_MS = 3_000;

    private final SupervisedShard supervised = new SupervisedShard();
    private final DefinitionChangeLog changes = new DefinitionChangeLog();
    private final PendingShardTask task = new PendingShardTask();
    private final OutgoingHandover outgoing = new OutgoingHandover();
    private final IncomingHandover incoming = new IncomingHandover();

    private ShardMap map;
    private ShardMap durableMap;
    private int shard;
    private long recordedAt;
    private long restoredFromMs;
    private long backupGeneration = 1;
    private boolean isRequired;
    private boolean isClaimed;
    private boolean mayHaveConceded;
    private int expectedShard = -1;

    /** Sets whether the broker is configured to serve only as a shard. */
    public void setRequired(boolean isShardRequired) {
        isRequired = isShardRequired;
    }

    public boolean isRequired() {
        return isRequired;
    }

    /** Whether the broker must be a shard, and has not joined yet or has lost its data. */
    public boolean isMissing() {
        return (isRequired || isClaimed) && map == null;
    }

    /** The reason for rejecting a request while {@link #isMissing}. */
    public String missingReason() {
        return "broker has lost its data or has not joined yet, run epona shards replace or add: "
                + (isRequired ? "setting=shardRequired" : "expectedShard=" + expectedShard);
    }

    /**
     * Notes that another shard's supervisor, logged in as an administrator, has a shard at this broker's address. A
     * broker that has lost its data has no other way to know. It is {@linkplain #isMissing missing} until it has a map.
     */
    public void onClaimed() {
        isClaimed = true;
    }

    /**
     * Notes that a client's map has a shard at this broker's address. Any client can claim that, so it only serves as
     * advice.
     */
    public void onExpectedAs(int number) {
        expectedShard = number;
    }

    /** Describes the evidence that this broker should be a shard although it has no map; empty if there is none. */
    public String whyMissing() {
        if (map == null && expectedShard >= 0) {
            return "clients expect shard " + expectedShard + " at its address";
        }
        return isMissing() ? "shardRequired is set" : "";
    }

    /** Whether this shard was restored without the others, and has yet to take over their map and definitions. */
    public boolean isRestored() {
        return restoredFromMs != 0;
    }

    /** The time of the backup while {@link #isRestored}; otherwise 0. */
    public long restoredFromMs() {
        return restoredFromMs;
    }

    /** Sets {@link #restoredFromMs}. {@link #set} must follow, which journals it. */
    public void setRestoredFrom(long timeMs) {
        restoredFromMs = timeMs;
        supervised.setRestored(isRestored());
    }

    /** The backup generation, which starts at 1 and rises with the first backup in each incarnation of the broker. */
    public long backupGeneration() {
        return backupGeneration;
    }

    /** Changes the backup generation and journals it. The broker must be a shard. */
    public void setBackupGeneration(long generation, JournalEffectWriter effects) {
        backupGeneration = generation;
        set(shard, map, effects);
    }

    public DefinitionChangeLog changes() {
        return changes;
    }

    /** The map that the broker enforces; null if it is not a shard. */
    public ShardMap map() {
        return map;
    }

    /** The last map that a crash cannot undo; null if there is none. Clients must not learn a later one. */
    public ShardMap durableMap() {
        return durableMap;
    }

    /** This broker's number; 0 if it is not a shard. */
    public int shard() {
        return shard;
    }

    /** Changes the map and journals it. {@link #onDurable} must follow. */
    public void set(int newShard, ShardMap newMap, JournalEffectWriter effects) {
        if (!newMap.equals(map)) {
            changes.onMapChanged();
        }
        adopt(newShard, newMap);
        effects.require(Durability.FSYNC).run(() -> write(effects));
        recordedAt = effects.lastPosition();
    }

    private void adopt(int newShard, ShardMap newMap) {
        shard = newShard;
        map = newMap;
        mayHaveConceded &= isAssignedSource();
    }

    private boolean isAssignedSource() {
        ShardRule rule = map.moving();
        return rule != null && rule.phase() == MovePhase.ASSIGNED && ShardSets.contains(rule.sources(), shard);
    }

    /** Notes that a consumer may continue a key on a move's target, ahead of its unacknowledged messages here. */
    public void onConceded() {
        mayHaveConceded = true;
    }

    /**
     * The grace period for a client that is lost now. After a concession, the target must have recalled the client's
     * later messages before another consumer gets the earlier ones.
     */
    public int resumeGraceMs(int configuredMs) {
        return mayHaveConceded ? Math.max(configuredMs, CONCESSION_GRACE_MS) : configuredMs;
    }

    public void onDurable(ShardMap recorded) {
        durableMap = recorded;
        supervised.setMap(shard, recorded);
    }

    /** The state that the broker shares with its supervisor. Any thread. */
    public SupervisedShard supervised() {
        return supervised;
    }

    public PendingShardTask task() {
        return task;
    }

    public OutgoingHandover outgoing() {
        return outgoing;
    }

    public IncomingHandover incoming() {
        return incoming;
    }

    /** The rule that is moving, if this shard gains slots in that move and holds their messages; otherwise null. */
    public ShardRule arriving() {
        ShardRule moving = map == null ? null : map.moving();
        return moving != null && moving.holdsDeliveryOn(shard) ? moving : null;
    }

    private void write(JournalEffectWriter effects) {
        ShardMapRecordEncoder.write(effects, shard, map, restoredFromMs, backupGeneration);
    }

    /** Sets the map during recovery. */
    public void restore(ShardMapSetDecoder effect, long position) {
        // These fields are negative in an older record.
        backupGeneration = Math.max(1, effect.backupEpoch());
        setRestoredFrom(Math.max(0, effect.restoredFromMs()));
        adopt(effect.shard(), ShardMap.parse(effect.text()));
        mayHaveConceded = isAssignedSource();
        onDurable(map);
        recordedAt = position;
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        return map == null ? List.of() : List.of(this::write);
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        if (map != null && recordedAt < position && budget.admits(this::write)) {
            write(effects);
            recordedAt = effects.lastPosition();
        }
    }
}
