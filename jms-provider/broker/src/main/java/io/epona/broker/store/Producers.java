package io.epona.broker.store;

import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.Long2ObjectHashMap;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * How far each producer got: the last sequence that was appended, and which ones up to it were refused. A repetition of a
 * sequence up to it is recognised here. Rebuilt from the journal. Confined to the broker's loop.
 */
public final class Producers implements Recorded {
    private static final long NOWHERE = Long.MAX_VALUE;

    /** What one takes in the log, roughly. */
    private static final int RECORD_LENGTH = 48;

    private static final int PRODUCER_BYTES = 256;
    private static final int RANGE_BYTES = 96;

    private final Long2ObjectHashMap<Progress> byId = new Long2ObjectHashMap<>();
    /** Those that no session stands for, and since when, in the order of that. */
    private final Map<Long, Long> abandoned = new LinkedHashMap<>();

    /** Of the rejections of all producers. */
    private long rangeCount;

    private static final class Progress {
        private long lastSequence;
        /** Where the journal says so, and the oldest place where it speaks of a refusal. */
        private long position = NOWHERE;

        private long rejectedPosition = NOWHERE;
        private Rejections rejections;
        /** The first of them that the journal does not speak of yet. */
        private long firstUnrecorded = NOWHERE;
    }

    private Progress progress(long producerId) {
        Progress progress = byId.get(producerId);
        if (progress == null) {
            progress = new Progress();
            byId.put(producerId, progress);
        }
        return progress;
    }

    /** The last sequence of the producer, 0 if it has none. */
    public long lastSequence(long producerId) {
        Progress progress = byId.get(producerId);
        return progress == null ? 0 : progress.lastSequence;
    }

    /** Notes that a sequence was dealt with, without a trace in the journal. */
    public void advance(long producerId, long sequence) {
        Progress progress = progress(producerId);
        progress.lastSequence = Math.max(progress.lastSequence, sequence);
    }

    /** Notes that a sequence was appended to the journal at a position. */
    public void advance(long producerId, long sequence, long position) {
        Progress progress = progress(producerId);
        // Reclaim says older things again.
        if (sequence >= progress.lastSequence) {
            progress.lastSequence = sequence;
            progress.position = position;
        }
    }

    /** Notes that a sequence was refused, as the journal says at a position. */
    public void reject(long producerId, long sequence, ErrorCode code, long position) {
        advance(producerId, sequence, position);
        Progress progress = byId.get(producerId);
        addRejection(progress, sequence, code);
        progress.rejectedPosition = Math.min(progress.rejectedPosition, position);
    }

    /** Notes that a sequence was refused; {@link #recordRefusals} tells the journal. */
    public void refuse(long producerId, long sequence, ErrorCode code) {
        advance(producerId, sequence);
        Progress progress = byId.get(producerId);
        addRejection(progress, sequence, code);
        progress.firstUnrecorded = Math.min(progress.firstUnrecorded, sequence);
    }

    private void addRejection(Progress progress, long sequence, ErrorCode code) {
        if (progress.rejections == null) {
            progress.rejections = new Rejections();
        }
        rangeCount -= progress.rejections.rangeCount();
        progress.rejections.add(sequence, code);
        rangeCount += progress.rejections.rangeCount();
    }

    /** What all count against the heap budget. */
    public long heapBytes() {
        return (long) PRODUCER_BYTES * byId.size() + RANGE_BYTES * rangeCount;
    }

    private Progress remove(long producerId) {
        Progress progress = byId.remove(producerId);
        if (progress != null && progress.rejections != null) {
            rangeCount -= progress.rejections.rangeCount();
        }
        return progress;
    }

    /** Why a sequence of a producer was refused, null if it was not. */
    public ErrorCode rejection(long producerId, long sequence) {
        Progress progress = byId.get(producerId);
        return progress == null || progress.rejections == null ? null : progress.rejections.get(sequence);
    }

    /**
     * Writes the refusals of a producer that the journal does not speak of yet: before any effect that lets it seem as if
     * the refused sequences had been accepted.
     */
    public void recordRefusals(long producerId, EffectWriter effects) {
        Progress progress = byId.get(producerId);
        if (progress == null || progress.firstUnrecorded == NOWHERE) {
            return;
        }
        for (Map.Entry<Long, ErrorCode> refusal :
                progress.rejections.from(progress.firstUnrecorded).entrySet()) {
            effects.sequenceRejected(producerId, refusal.getKey(), refusal.getValue());
            progress.rejectedPosition = Math.min(progress.rejectedPosition, effects.lastPosition());
        }
        progress.firstUnrecorded = NOWHERE;
    }

    /** The refused sequences of a producer with their reasons, in order; of very many the latest. */
    public Map<Long, ErrorCode> rejections(long producerId) {
        Progress progress = byId.get(producerId);
        return progress == null || progress.rejections == null ? Map.of() : progress.rejections.all();
    }

    /** Forgets a producer; whether anything was known of it. */
    public boolean forget(long producerId) {
        abandoned.remove(producerId);
        Progress progress = remove(producerId);
        return progress != null && progress.lastSequence != 0;
    }

    /** The session of a producer has ended, and its client may come back to it. */
    public void abandon(long producerId, long nowMs) {
        if (byId.containsKey(producerId)) {
            abandoned.remove(producerId);
            abandoned.put(producerId, nowMs);
        }
    }

    /** Likewise for all, as when the broker starts. */
    public void abandonAll(long nowMs) {
        byId.forEachLong((producerId, progress) -> abandoned.put(producerId, nowMs));
    }

    /** A session stands for a producer. */
    public void adopt(long producerId) {
        abandoned.remove(producerId);
    }

    /**
     * Forgets those that were abandoned at a time or before.
     *
     * @param effects writes to the journal
     * @param limit of producers in one go
     * @return whether that was all
     */
    public boolean forgetAbandoned(long untilMs, EffectWriter effects, int limit) {
        int left = limit;
        for (Iterator<Map.Entry<Long, Long>> each = abandoned.entrySet().iterator(); each.hasNext(); ) {
            Map.Entry<Long, Long> first = each.next();
            if (first.getValue() > untilMs) {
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
        return (long) byId.size() * RECORD_LENGTH;
    }

    @Override
    public List<Consumer<EffectWriter>> statements() {
        List<Consumer<EffectWriter>> statements = new ArrayList<>();
        byId.forEachLong((producerId, progress) -> statements.add(to -> {
            recordRejections(producerId, progress, to);
            to.producerAdvanced(producerId, progress.lastSequence);
        }));
        return statements;
    }

    @Override
    public boolean recordAgain(long position, EffectWriter effects, int limit) {
        int[] left = {limit};
        byId.forEachLong((producerId, progress) -> {
            boolean isDue = progress.position < position || progress.rejectedPosition < position;
            if (left[0] > 0 && isDue) {
                progress.rejectedPosition = recordRejections(producerId, progress, effects);
                progress.firstUnrecorded = NOWHERE;
                effects.producerAdvanced(producerId, progress.lastSequence);
                progress.position = effects.lastPosition();
                left[0]--;
            }
        });
        return left[0] > 0;
    }

    /** @return where the first one is */
    private static long recordRejections(long producerId, Progress progress, EffectWriter effects) {
        long first = NOWHERE;
        if (progress.rejections != null) {
            for (Map.Entry<Long, ErrorCode> rejection :
                    progress.rejections.all().entrySet()) {
                effects.sequenceRejected(producerId, rejection.getKey(), rejection.getValue());
                first = Math.min(first, effects.lastPosition());
            }
        }
        return first;
    }
}
