package io.epona.broker.storage.body;

import io.epona.broker.effects.BodyChunkAddedDecoder;
import io.epona.broker.effects.BodyDeletedDecoder;
import io.epona.broker.effects.BodyIndexedDecoder;
import io.epona.broker.effects.BodyReferencedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.message.ExternalBody;
import io.epona.broker.storage.effect.BodyRecordEncoder;
import io.epona.broker.storage.effect.BodyRecordEncoder.BodyFields;
import io.epona.broker.storage.effect.BodyReference;
import io.epona.broker.storage.effect.EffectHandler;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.journal.Journal;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.transport.FrameTail;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The {@linkplain ExternalBody external bodies} in the journal. Copies of a message, such as dead letters, share its
 * body. Event loop only.
 *
 * <p>A body is needed while it is <em>pinned</em>, by a transfer or a head in memory, or while one of the journaled
 * messages that {@linkplain #addReference refer} to it is queued or retained. Compaction checks that when it reaches
 * the body, and either copies or deletes it.
 */
public final class ExternalBodyStore implements JournaledState, EffectHandler.Bodies {
    /** A record is never split, so chunks are small enough to fill a segment well. */
    public static final int CHUNKS_PER_SEGMENT = 8;

    private final JournalEffectWriter effects;
    private final LongSupplier lastNumber;
    private final Map<Long, StoredBody> bodies = new LinkedHashMap<>();
    private final Map<Long, Integer> pinCounts = new HashMap<>();
    private Journal journal;
    private BodyChunkReader chunks;
    private long lastId;
    private long pinnedLength;
    /** No chunk has a lower position. */
    private long lowestPosition = Long.MAX_VALUE;

    /** @param lastNumber supplies the highest message number so far */
    public ExternalBodyStore(JournalEffectWriter effects, LongSupplier lastNumber) {
        this.effects = effects;
        this.lastNumber = lastNumber;
    }

    /** Called once, after recovery. */
    public void open(Journal openedJournal) {
        journal = openedJournal;
        chunks = new BodyChunkReader(journal);
        lowestPosition = findLowestPosition();
    }

    /** The body with this id, or null. */
    public StoredBody find(long id) {
        return bodies.get(id);
    }

    /** The body of the message with this number, or null. Takes time in proportion to the number of bodies. */
    public StoredBody findByMessage(long number) {
        return bodies.values().stream()
                .filter(body -> body.references().stream().anyMatch(each -> each.number() == number))
                .findFirst()
                .orElse(null);
    }

    private StoredBody findOrAdd(long id) {
        lastId = Math.max(lastId, id);
        return bodies.computeIfAbsent(id, StoredBody::new);
    }

    /** Starts a body of this length. */
    public ExternalBodyWriter begin(int length) {
        // Message numbers follow the clock, so the id of a deleted body does not return after a restart.
        lastId = Math.max(lastId + 1, lastNumber.getAsLong());
        int chunkLength = Math.min(Protocol.LARGE_FRAME_LENGTH, journal.segmentLength() / CHUNKS_PER_SEGMENT);
        return new ExternalBodyWriter(this, journal, new BodyFields(lastId, length, chunkLength, false));
    }

    boolean admitChunk(int length) {
        return effects.reserve().admit(DiskUse.MESSAGES, 1, length);
    }

    void append(BodyFields fields, int index, byte[] content, int length) {
        long position = BodyRecordEncoder.chunk(effects, fields, index, content, length);
        findOrAdd(fields.id()).setPosition(fields, index, position);
        lowestPosition = Math.min(lowestPosition, position);
    }

    /** Whether a body can be read, and is intact as far as is known or is to be delivered regardless. */
    public boolean isDeliverable(ExternalBody reference) {
        StoredBody body = find(reference.id());
        return reference.length() == 0
                || body != null && body.length() == reference.length() && (reference.isSalvaged() || !body.isDamaged());
    }

    /** Starts reading a {@linkplain #isDeliverable deliverable} body. */
    public FrameTail read(ExternalBody reference) {
        return read(reference, 0);
    }

    /** Like {@link #read(ExternalBody)}, from an offset on. */
    public FrameTail read(ExternalBody reference, int start) {
        return new ExternalBodyReader(this, chunks, reference, start);
    }

    /**
     * Records that a message is about to be journaled under a number, if it has an external body. The message must not
     * lie in the journal's own buffers.
     *
     * @see BodyReference
     */
    public void addReference(StoredMessage message, long transaction, long number, boolean isHistory) {
        ExternalBody body = message.externalBody();
        if (body != null) {
            record(findOrAdd(body.id()), referenceOf(message, transaction, number, isHistory));
        }
    }

    /**
     * Recovery: a head that is in the log keeps its body, even if a repair has left out the record of its reference.
     */
    public void restoreReference(JournalMessageRecord head) {
        ExternalBody reference = ExternalBody.of(head.buffer(), head.offset(), head.length());
        StoredBody body = reference == null ? null : findOrAdd(reference.id());
        if (body != null
                && body.references().stream()
                        .noneMatch(
                                each -> each.transaction() == head.transaction() && each.number() == head.number())) {
            body.referencePositions()
                    .put(referenceOf(head.stored(), head.transaction(), head.number(), !head.isRelocated()), 0L);
        }
    }

    private static BodyReference referenceOf(StoredMessage message, long transaction, long number, boolean isHistory) {
        EncodedMessage head = message.decode();
        return new BodyReference(
                transaction,
                number,
                head.priority(),
                isHistory,
                head.isForQueue(),
                head.text(EncodedMessage.MessagePart.DESTINATION));
    }

    private void record(StoredBody body, BodyReference reference) {
        body.referencePositions().put(reference, BodyRecordEncoder.referenced(effects, body.id(), reference));
    }

    /**
     * Gives the references of a large transaction their numbers. Their records precede the commit, so they are
     * rewritten before it is dropped.
     */
    public void onCommitted(long transaction, long shift) {
        for (StoredBody body : bodies.values()) {
            for (BodyReference each : body.references()) {
                if (each.transaction() == transaction) {
                    body.referencePositions()
                            .put(
                                    each.committed(shift),
                                    body.referencePositions().remove(each));
                }
            }
        }
    }

    /**
     * Forgets the references of messages that are gone for good. Compaction then deletes the bodies that nothing else
     * needs.
     */
    public void forgetReferences(Predicate<BodyReference> isGone) {
        bodies.values().forEach(body -> body.referencePositions().keySet().removeIf(isGone));
    }

    /** Keeps a body until as many calls of {@link #unpin}. */
    public void pin(ExternalBody body) {
        if (body.id() != ExternalBody.DISCARDED && pinCounts.merge(body.id(), 1, Integer::sum) == 1) {
            pinnedLength += body.length();
        }
    }

    public void unpin(ExternalBody body) {
        if (body.id() != ExternalBody.DISCARDED
                && pinCounts.compute(body.id(), (_, count) -> count == 1 ? null : count - 1) == null) {
            pinnedLength -= body.length();
        }
    }

    public boolean isPinned(StoredBody body) {
        return pinCounts.containsKey(body.id());
    }

    /** The size of the pinned bodies. It is live data that no queue entry may account for. */
    public long pinnedLength() {
        return pinnedLength;
    }

    /** The heap that the bodies' positions and references take. */
    public long heapBytes() {
        return bodies.values().stream().mapToLong(StoredBody::heapBytes).sum();
    }

    /** Whether the log may have a chunk before a position, needed or not. */
    public boolean hasChunkBefore(long position) {
        return lowestPosition < position;
    }

    /**
     * The lowest position of a chunk; {@link Long#MAX_VALUE} if there is none. Takes time in proportion to their
     * number.
     */
    public long findLowestPosition() {
        return bodies.values().stream()
                .mapToLong(StoredBody::lowestPosition)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** The bodies that have a record before a position. */
    public List<StoredBody> recordedBefore(long position) {
        return bodies.values().stream()
                .filter(body -> body.lowestPosition() < position || referenceBefore(body, position) != null)
                .toList();
    }

    private static BodyReference referenceBefore(StoredBody body, long position) {
        for (Map.Entry<BodyReference, Long> each : body.referencePositions().entrySet()) {
            if (each.getValue() < position) {
                return each.getKey();
            }
        }
        return null;
    }

    /** Whether {@link #copyNext} would not wait for the disk. If it would, starts to load the chunk. */
    public boolean fetchNext(StoredBody body, long position) {
        int index = chunkBefore(body, position);
        return index < 0 || chunks.fetch(body, index);
    }

    /** The index of a body's first chunk before a position, or -1. */
    private static int chunkBefore(StoredBody body, long position) {
        for (int index = 0; index < body.chunkCount(); index++) {
            if (body.position(index) != StoredBody.MISSING && body.position(index) < position) {
                return index;
            }
        }
        return -1;
    }

    /** Copies one of a body's records from before a position to the end of the log. Returns false if there was none. */
    public boolean copyNext(StoredBody body, long position) {
        int index = chunkBefore(body, position);
        if (index >= 0) {
            // Read first: the copy of a corrupt chunk has a valid checksum, so it must carry the flag.
            byte[] content = chunks.read(body, index);
            append(body.fields(), index, content, body.length(index));
            return true;
        }
        BodyReference reference = referenceBefore(body, position);
        if (reference != null) {
            record(body, reference);
        }
        return reference != null;
    }

    /** Deletes a body that nothing needs. */
    public void delete(StoredBody body) {
        assert !isPinned(body);
        bodies.remove(body.id());
        BodyRecordEncoder.deleted(effects, body.id());
    }

    @Override
    public void onBodyDeleted(BodyDeletedDecoder effect, long position) {
        bodies.remove(effect.body());
    }

    @Override
    public void onBodyChunkAdded(BodyChunkAddedDecoder effect, long position) {
        BodyFields fields =
                new BodyFields(effect.body(), effect.bodyLength(), effect.chunkLength(), effect.damaged() != 0);
        findOrAdd(fields.id()).setPosition(fields, effect.index(), position);
    }

    @Override
    public void onBodyReferenced(BodyReferencedDecoder effect, long position) {
        BodyReference reference = new BodyReference(
                effect.transaction(),
                effect.number(),
                effect.priority(),
                effect.history() != 0,
                effect.kind() == Kind.QUEUE,
                effect.name());
        findOrAdd(effect.body()).referencePositions().put(reference, position);
    }

    @Override
    public void onBodyIndexed(BodyIndexedDecoder effect, long position) {
        BodyFields fields =
                new BodyFields(effect.body(), effect.bodyLength(), effect.chunkLength(), effect.damaged() != 0);
        StoredBody body = findOrAdd(fields.id());
        int index = 0;
        for (BodyIndexedDecoder.ChunksDecoder chunk : effect.chunks()) {
            body.setPosition(fields, index++, chunk.position());
        }
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> steps = new ArrayList<>();
        for (StoredBody body : bodies.values()) {
            steps.add(checkpoint -> {
                BodyRecordEncoder.indexed(checkpoint, body.fields(), body.positions());
                body.references().forEach(each -> BodyRecordEncoder.referenced(checkpoint, body.id(), each));
            });
        }
        return steps;
    }

    /** Compaction has already copied or deleted each body. */
    @Override
    public void rewriteBefore(long position, JournalEffectWriter writer, RewriteBudget budget) {
        assert recordedBefore(position).isEmpty();
    }

    @Override
    public void forgetBefore(long position) {
        if (lowestPosition < position) {
            lowestPosition = findLowestPosition();
        }
    }
}
