package io.epona.broker.storage.body;

import io.epona.broker.storage.effect.BodyRecordEncoder.BodyFields;
import io.epona.broker.storage.effect.BodyReference;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The chunk positions of an external body, and the messages that reference it. {@link ExternalBodyStore} changes it.
 * Event loop only.
 */
public final class StoredBody {
    /** The position of a chunk that has not arrived, or is lost. */
    public static final long MISSING = 0;

    private static final int HEAP_BYTES = 256;

    private final long id;
    /** Each with the position of its record, which is 0 after recovery from a checkpoint. */
    private final Map<BodyReference, Long> references = new LinkedHashMap<>();

    private long[] positions = {};
    private int length;
    private int chunkLength;
    private boolean isDamaged;

    StoredBody(long id) {
        this.id = id;
    }

    public long id() {
        return id;
    }

    /** The length of the body; 0 if no chunk is known. */
    public int length() {
        return length;
    }

    public int chunkCount() {
        return positions.length;
    }

    /** Where a chunk begins within the body. */
    public int offset(int index) {
        return index * chunkLength;
    }

    public int length(int index) {
        return Math.min(chunkLength, length - offset(index));
    }

    /** The position of a chunk's record, or {@link #MISSING}. */
    public long position(int index) {
        return positions[index];
    }

    int indexAt(int offset) {
        return offset / chunkLength;
    }

    /** The lowest position of a chunk; {@link Long#MAX_VALUE} if there is none. */
    long lowestPosition() {
        return Arrays.stream(positions)
                .filter(position -> position != MISSING)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** The messages that have this body. Some of them may be gone. */
    public List<BodyReference> references() {
        return List.copyOf(references.keySet());
    }

    /** Forgets a message that is gone for good. Its record is then not rewritten. */
    public void forget(BodyReference reference) {
        references.remove(reference);
    }

    Map<BodyReference, Long> referencePositions() {
        return references;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    void markDamaged() {
        isDamaged = true;
    }

    BodyFields fields() {
        return new BodyFields(id, length, chunkLength, isDamaged);
    }

    long[] positions() {
        return positions;
    }

    void setPosition(BodyFields fields, int index, long position) {
        if (positions.length == 0) {
            length = fields.length();
            chunkLength = fields.chunkLength();
            positions = new long[(length + chunkLength - 1) / chunkLength];
        }
        isDamaged |= fields.isDamaged();
        positions[index] = position;
    }

    long heapBytes() {
        return (1L + references.size()) * HEAP_BYTES + (long) positions.length * Long.BYTES;
    }
}
