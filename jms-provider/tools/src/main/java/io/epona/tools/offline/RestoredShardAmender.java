package io.epona.tools.offline;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.effects.FormatActivatedDecoder;
import io.epona.broker.effects.HandoverReceivedDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.ShardMapSetDecoder;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.XaBranchRecordEncoder;
import io.epona.broker.storage.handover.IncomingHandover.SparedMove;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Durability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Appends to the journal of a restored shard, before a broker can use it. Methods block until the change is durable.
 */
public final class RestoredShardAmender {
    private RestoredShardAmender() {}

    /**
     * Gives a shard that is restored with all others a new deployment id.
     *
     * @param directory the directory of the segments
     * @param rollbacks prepared XA branches to roll back
     */
    public static void run(Path directory, long id, Collection<BranchXid> rollbacks, long timeMs) throws IOException {
        ShardMembership shards = new ShardMembership();
        JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC);
        try (BlockingJournalWriter writer = BlockingJournalWriter.open(
                JournalConfig.builder(directory).build(), view -> read(view, shards, effects))) {
            if (shards.map() == null) {
                throw new IOException("journal has no shard map: directory=" + directory);
            }
            effects.open(writer.journal());
            rollbacks.forEach(
                    xid -> new XaBranchRecordEncoder(effects).completed(xid, BranchOutcome.ROLLED_BACK, timeMs, 0));
            countMovesFromNow(shards, effects);
            shards.setRestoredFrom(0);
            shards.set(shards.shard(), shards.map().withId(id), effects);
            writer.sync();
        } catch (JournalOpenException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /**
     * Flags a shard that is restored alone, so that it serves no client until it has been reconciled with the others.
     *
     * @param timeMs the time of the backup
     * @return false if the journal has no shard map
     */
    public static boolean markRestored(Path directory, long timeMs) throws IOException {
        ShardMembership shards = new ShardMembership();
        JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC);
        try (BlockingJournalWriter writer = BlockingJournalWriter.open(
                JournalConfig.builder(directory).build(), view -> read(view, shards, effects))) {
            if (shards.map() == null) {
                return false;
            }
            effects.open(writer.journal());
            countMovesFromNow(shards, effects);
            shards.setRestoredFrom(timeMs);
            shards.set(shards.shard(), shards.map(), effects);
            writer.sync();
            return true;
        } catch (JournalOpenException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The age of the backup would otherwise count as the delay of a move, and extend each time to live. */
    private static void countMovesFromNow(ShardMembership shards, JournalEffectWriter effects) {
        long nowMs = SystemEpochClock.INSTANCE.time();
        List<SparedMove> moves = shards.incoming().sparedMoves().stream()
                .map(move -> new SparedMove(nowMs, move.destinations()))
                .toList();
        shards.incoming().setSparedMoves(moves, effects);
    }

    private static void read(JournalRecordView view, ShardMembership shards, JournalEffectWriter effects) {
        if (view.type() == EffectType.FORMAT_ACTIVATED.id()) {
            FormatActivatedDecoder effect = new FormatActivatedDecoder();
            effect.wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder());
            effects.versions().restore(effect, view.position());
        } else if (view.type() == EffectType.HANDOVER_RECEIVED.id()) {
            HandoverReceivedDecoder effect = new HandoverReceivedDecoder();
            effect.wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder());
            shards.incoming().restore(effect, view.position());
        } else if (view.type() == EffectType.SHARD_MAP_SET.id()) {
            ShardMapSetDecoder effect = new ShardMapSetDecoder();
            effect.wrapAndApplyHeader(view.buffer(), view.offset(), new MessageHeaderDecoder());
            shards.restore(effect, view.position());
        }
    }
}
