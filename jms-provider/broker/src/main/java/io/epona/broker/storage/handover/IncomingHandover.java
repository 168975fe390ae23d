package io.epona.broker.storage.handover;

import io.epona.broker.effects.HandoverReceivedDecoder;
import io.epona.broker.effects.HandoverReceivedEncoder;
import io.epona.broker.storage.effect.HandoverRecordEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.protocol.shard.TransferFragment;
import io.epona.protocol.wire.TransferOutcome;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The message numbers that this shard has reserved for the backlog of a move, and the outcome of each source's last
 * transfer. A source has one transfer at a time, so that is enough to recognize every repetition. Event loop only.
 */
public final class IncomingHandover implements JournaledState {
    private static final long UNRECORDED = Long.MAX_VALUE;
    private static final int MAX_SPARED_MOVES = 16;

    private final Map<Integer, LastTransfer> bySource = new TreeMap<>();
    private long expected;
    private long mapVersion;
    /** The reserved range of message numbers is {@code (after, last]}. Its numbers are used from the top down. */
    private long after;

    private long lastFree;
    private long last;
    private List<SparedMove> sparedMoves = List.of();
    private long recordedAt = UNRECORDED;

    private record LastTransfer(long mapVersion, long number, boolean isStored) {}

    /** A move whose delay counts neither for expiry nor for eviction, with the time of its pause. */
    public record SparedMove(long startedMs, String destinations) {}

    /** Oldest first. */
    public List<SparedMove> sparedMoves() {
        return sparedMoves;
    }

    /** Journals the latest of these moves, unless they are unchanged. */
    public void setSparedMoves(List<SparedMove> moves, JournalEffectWriter effects) {
        List<SparedMove> latest = moves.subList(Math.max(0, moves.size() - MAX_SPARED_MOVES), moves.size());
        if (!latest.equals(sparedMoves)) {
            sparedMoves = latest;
            recordedAt = write(effects);
        }
    }

    /** How many messages the next move may bring. */
    public long expected() {
        return expected;
    }

    public void expect(long messageCount, JournalEffectWriter effects) {
        expected = messageCount;
        recordedAt = write(effects);
    }

    /** Reserves a new range of message numbers, for the move that has reached this version of the map. */
    public void reserve(long version, long afterNumber, long lastNumber, JournalEffectWriter effects) {
        expected = 0;
        mapVersion = version;
        after = afterNumber;
        lastFree = lastNumber;
        last = lastNumber;
        recordedAt = write(effects);
    }

    /** The version of the map with which the range of message numbers was reserved; 0 if there has never been one. */
    public long mapVersion() {
        return mapVersion;
    }

    /** The message number just before the reserved range. */
    public long after() {
        return after;
    }

    /** The last message number of the reserved range. */
    public long last() {
        return last;
    }

    /** The highest number of the reserved range that no message has. All lower ones are free too. */
    public long lastFree() {
        return lastFree;
    }

    /**
     * The outcome of a fragment's transfer. One that is older than the source's last has been settled, and counts as
     * refused.
     */
    public TransferOutcome outcomeOf(TransferFragment fragment) {
        LastTransfer known = bySource.get(fragment.source());
        if (known == null
                || known.mapVersion() < fragment.mapVersion()
                || known.mapVersion() == fragment.mapVersion() && known.number() < fragment.transfer()) {
            return TransferOutcome.PENDING;
        }
        return known.number() == fragment.transfer() && known.isStored()
                ? TransferOutcome.STORED
                : TransferOutcome.REFUSED;
    }

    /**
     * Journals the outcome of a transfer, in the record group of its messages.
     *
     * @param usedCount how many numbers of the range they have taken
     */
    public void decide(TransferFragment fragment, boolean isStored, int usedCount, JournalEffectWriter effects) {
        bySource.put(fragment.source(), new LastTransfer(fragment.mapVersion(), fragment.transfer(), isStored));
        lastFree -= usedCount;
        recordedAt = write(effects);
    }

    private long write(JournalEffectWriter effects) {
        byte[] spared = sparedMoves.stream()
                .map(move -> move.startedMs() + " " + move.destinations())
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
        return HandoverRecordEncoder.received(effects, bySource.size(), spared.length, effect -> {
            HandoverReceivedEncoder.SourcesEncoder group = effect.expected(expected)
                    .mapVersion(mapVersion)
                    .after(after)
                    .lastFree(lastFree)
                    .last(last)
                    .sourcesCount(bySource.size());
            bySource.forEach((shard, transfer) -> group.next()
                    .mapVersion(transfer.mapVersion())
                    .batch(transfer.number())
                    .shard(shard.shortValue())
                    .stored((short) (transfer.isStored() ? 1 : 0)));
            effect.putSparedMoves(spared, 0, spared.length);
        });
    }

    public void restore(HandoverReceivedDecoder effect, long position) {
        expected = effect.expected();
        mapVersion = effect.mapVersion();
        after = effect.after();
        lastFree = effect.lastFree();
        last = effect.last();
        bySource.clear();
        for (HandoverReceivedDecoder.SourcesDecoder each : effect.sources()) {
            bySource.put((int) each.shard(), new LastTransfer(each.mapVersion(), each.batch(), each.stored() != 0));
        }
        sparedMoves = effect.sparedMoves()
                .lines()
                .map(line -> line.split(" ", 2))
                .map(fields -> new SparedMove(Long.parseLong(fields[0]), fields[1]))
                .toList();
        recordedAt = position;
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        return recordedAt == UNRECORDED ? List.of() : List.of(this::write);
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        if (recordedAt < position && budget.admits(this::write)) {
            recordedAt = write(effects);
        }
    }
}
