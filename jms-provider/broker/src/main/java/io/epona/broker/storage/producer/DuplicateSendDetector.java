package io.epona.broker.storage.producer;

import io.epona.broker.effects.SequenceRejectedDecoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tracks each producer's last appended sequence number and its rejected sequences, in order to detect duplicate sends.
 * Rebuilt from the journal. Event loop only.
 *
 * <p>It forgets old rejections, and producers that have had no session for the retention time. {@link ProducerOutcomes}
 * says so, since a client would otherwise take the first for successes and resend the messages of the second.
 */
public final class DuplicateSendDetector implements JournaledState {
    private static final long NOWHERE = Long.MAX_VALUE;

    /** The approximate size of the record of a producer, or of a range of its rejections. */
    private static final int RECORD_LENGTH = 56;

    private static final int PRODUCER_BYTES = 256;
    private static final int RANGE_BYTES = 96;

    private final Long2ObjectHashMap<ProducerState> byId = new Long2ObjectHashMap<>();
    /** The producers without a session, and since when, oldest first. */
    private final Map<Long, Long> abandonedNs = new LinkedHashMap<>();
    /** The producers that lost their session in this duty cycle. Their retention starts at its end. */
    private final Set<Long> newlyAbandoned = new LinkedHashSet<>();

    private final long retentionMs;
    private final int rejectionLimit;
    /** The number of rejection ranges over all producers. */
    private long rangeCount;

    /**
     * @param retentionMs how long a producer without a session is remembered
     * @param rejectionLimit how many rejections are remembered per producer
     */
    public DuplicateSendDetector(long retentionMs, int rejectionLimit) {
        this.retentionMs = retentionMs;
        this.rejectionLimit = rejectionLimit;
    }

    private static final class ProducerState {
        private long lastSequence;
        /** The journal positions of the last sequence and of the oldest recorded rejection. */
        private long position = NOWHERE;

        private long rejectedPosition = NOWHERE;
        private RejectedSendSequences rejections;
        /** The first rejected sequence that is not in the journal yet. */
        private long firstUnrecorded = NOWHERE;
    }

    private ProducerState progress(long producerId) {
        ProducerState state = byId.get(producerId);
        if (state == null) {
            state = new ProducerState();
            byId.put(producerId, state);
        }
        return state;
    }

    /** A copy of the ids of all known producers. */
    public List<Long> producerIds() {
        return List.copyOf(byId.keySet());
    }

    /** The last sequence of the producer, 0 if it has none. */
    public long lastSequence(long producerId) {
        ProducerState state = byId.get(producerId);
        return state == null ? 0 : state.lastSequence;
    }

    /** Notes that a sequence was processed without writing to the journal. */
    public void advance(long producerId, long sequence) {
        ProducerState state = progress(producerId);
        state.lastSequence = Math.max(state.lastSequence, sequence);
    }

    /** Notes that a sequence was appended to the journal at a position. */
    public void advance(long producerId, long sequence, long position) {
        ProducerState state = progress(producerId);
        // Compaction rewrites older sequences.
        if (sequence >= state.lastSequence) {
            state.lastSequence = sequence;
            state.position = position;
        }
    }

    /** Notes a rejected sequence that the journal records at a position. */
    public void reject(long producerId, long sequence, ErrorCode code, long position) {
        advance(producerId, sequence, position);
        ProducerState state = byId.get(producerId);
        addRejection(state, sequence, code);
        state.rejectedPosition = Math.min(state.rejectedPosition, position);
    }

    /** Applies a record during recovery. */
    public void recover(SequenceRejectedDecoder effect, long position) {
        int earlierCount =
                effect.earlierCount() == SequenceRejectedDecoder.earlierCountNullValue() ? 0 : effect.earlierCount();
        for (int i = earlierCount; i >= 0; i--) {
            reject(effect.producerId(), effect.sequence() - i, ErrorCode.of(effect.code()), position);
        }
    }

    /** Notes a rejected sequence that {@link #recordPendingRejections} writes to the journal later. */
    public void rejectUnrecorded(long producerId, long sequence, ErrorCode code) {
        advance(producerId, sequence);
        ProducerState state = byId.get(producerId);
        addRejection(state, sequence, code);
        state.firstUnrecorded = Math.min(state.firstUnrecorded, sequence);
    }

    private void addRejection(ProducerState state, long sequence, ErrorCode code) {
        if (state.rejections == null) {
            state.rejections = new RejectedSendSequences(rejectionLimit);
        }
        rangeCount -= state.rejections.rangeCount();
        state.rejections.add(sequence, code);
        rangeCount += state.rejections.rangeCount();
    }

    /** The bytes that all producers count against the heap budget. */
    public long heapBytes() {
        return (long) PRODUCER_BYTES * byId.size() + RANGE_BYTES * rangeCount;
    }

    private ProducerState remove(long producerId) {
        ProducerState state = byId.remove(producerId);
        if (state != null && state.rejections != null) {
            rangeCount -= state.rejections.rangeCount();
        }
        return state;
    }

    /** Why a processed sequence was rejected: null if it was not, {@code OUTCOME_UNKNOWN} if that is forgotten. */
    public ErrorCode rejection(long producerId, long sequence) {
        ProducerState state = byId.get(producerId);
        return state == null || state.rejections == null ? null : state.rejections.get(sequence);
    }

    /**
     * Writes a producer's rejections that are not in the journal yet. Must precede any effect that would make the
     * rejected sequences appear accepted.
     */
    public void recordPendingRejections(long producerId, JournalEffectWriter effects) {
        ProducerState state = byId.get(producerId);
        if (state == null || state.firstUnrecorded == NOWHERE) {
            return;
        }
        // Write all rejections as one group. If a crash kept only some, the recovered table would not look full, and
        // its evicted rejections would count as successes.
        long first = effects.sequencesRejected(producerId, state.rejections.from(state.firstUnrecorded));
        state.rejectedPosition = Math.min(state.rejectedPosition, first);
        state.firstUnrecorded = NOWHERE;
    }

    /** A producer's rejected sequences with their reasons, in order; only the latest if there are very many. */
    public Map<Long, ErrorCode> rejections(long producerId) {
        ProducerState state = byId.get(producerId);
        return state == null || state.rejections == null ? Map.of() : state.rejections.all();
    }

    /** A snapshot of what is known about a producer's sequences. */
    public ProducerOutcomes outcomes(long producerId) {
        ProducerState state = byId.get(producerId);
        long unknownTo = state == null || state.rejections == null ? 0 : state.rejections.unknownTo();
        return new ProducerOutcomes(lastSequence(producerId), rejections(producerId), unknownTo, retentionMs);
    }

    /** Forgets a producer, and returns whether it had a sequence. */
    public boolean forget(long producerId) {
        adopt(producerId);
        ProducerState state = remove(producerId);
        return state != null && state.lastSequence != 0;
    }

    /** Notes that a producer's session has ended; its client may still resume it. */
    public void abandon(long producerId) {
        if (byId.containsKey(producerId)) {
            abandonedNs.remove(producerId);
            newlyAbandoned.add(producerId);
        }
    }

    /** Marks all producers as abandoned, as at startup. */
    public void abandonAll() {
        newlyAbandoned.addAll(byId.keySet());
    }

    /** Notes that a producer has a session. */
    public void adopt(long producerId) {
        abandonedNs.remove(producerId);
        newlyAbandoned.remove(producerId);
    }

    /**
     * Forgets the producers that have been abandoned for the retention time. Call it at the end of each duty cycle.
     *
     * @param nowNs a monotonic time: clients rely on the retention, so a step of the wall clock must not shorten it
     * @param limit the maximum number of producers in this call
     * @return whether none are left to forget
     */
    public boolean forgetAbandoned(long nowNs, JournalEffectWriter effects, int limit) {
        if (newlyAbandoned.isEmpty() && abandonedNs.isEmpty()) {
            // Each duty cycle comes here, and would allocate the iterators.
            return true;
        }
        for (Iterator<Long> each = newlyAbandoned.iterator(); each.hasNext(); each.remove()) {
            abandonedNs.put(each.next(), nowNs);
        }
        int left = limit;
        for (Iterator<Map.Entry<Long, Long>> each = abandonedNs.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Long, Long> first = each.next();
            if (TimeUnit.NANOSECONDS.toMillis(nowNs - first.getValue()) < retentionMs) {
                return true;
            } else if (left-- == 0) {
                return false;
            }
            each.remove();
            remove(first.getKey());
            effects.producerForgotten(first.getKey());
        }
        return true;
    }

    @Override
    public long recordedLength() {
        return (byId.size() + rangeCount) * RECORD_LENGTH;
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> statements = new ArrayList<>();
        byId.forEachLong((producerId, state) -> statements.add(effects -> write(producerId, state, effects)));
        return statements;
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        byId.forEachLong((producerId, state) -> {
            boolean isDue = state.position < position || state.rejectedPosition < position;
            if (isDue && budget.admits(to -> write(producerId, state, to))) {
                state.rejectedPosition = write(producerId, state, effects);
                state.firstUnrecorded = NOWHERE;
                state.position = effects.lastPosition();
            }
        });
    }

    /** @return the position of the first record of rejections */
    private static long write(long producerId, ProducerState state, JournalEffectWriter effects) {
        long rejectedPosition = recordRejections(producerId, state, effects);
        effects.producerAdvanced(producerId, state.lastSequence);
        return rejectedPosition;
    }

    /** @return the position of the first record written */
    private static long recordRejections(long producerId, ProducerState state, JournalEffectWriter effects) {
        return state.rejections == null ? NOWHERE : effects.sequencesRejected(producerId, state.rejections.all());
    }
}
