package io.epona.broker.storage.body;

import io.epona.broker.effects.BodyChunkAddedDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.storage.effect.BodyRecordEncoder;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.logging.AsyncLogger;
import java.util.Arrays;

/**
 * Reads the chunks of external bodies. All transfers share the one chunk that it holds, so a transfer takes no memory
 * of its own. Event loop only.
 */
final class BodyChunkReader {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BodyChunkReader.class);
    private static final int READ_AHEAD_CHUNKS = 4;
    private static final int CONTENT_AT = JournalRecordFormat.HEADER_LENGTH + BodyRecordEncoder.CONTENT_OFFSET;

    private final Journal journal;
    private final JournalRecordView record = new JournalRecordView();
    private byte[] content = {};
    private StoredBody heldBody;
    private int heldIndex;

    BodyChunkReader(Journal journal) {
        this.journal = journal;
    }

    /** Whether {@link #read} would not wait for the disk. Starts to load the chunk, and the next few. */
    boolean fetch(StoredBody body, int index) {
        boolean isFetched = !isInLog(body.position(index))
                || journal.reads().fetch(body.position(index), CONTENT_AT + body.length(index));
        int end = Math.min(body.chunkCount(), index + 1 + READ_AHEAD_CHUNKS);
        int next = index + 1;
        while (next < end
                && isInLog(body.position(next))
                && journal.reads().readAhead(body.position(next), CONTENT_AT + body.length(next))) {
            next++;
        }
        return isFetched;
    }

    void park(Runnable resume) {
        journal.reads().park(resume);
    }

    /**
     * Returns an array that begins with a chunk, valid until the next call. For a corrupt chunk it has what the file
     * has, for a missing one zeros, and either marks the body as damaged.
     */
    byte[] read(StoredBody body, int index) {
        if (body != heldBody || index != heldIndex) {
            heldBody = null;
            content = content.length < body.length(index) ? new byte[body.length(0)] : content;
            if (!readIntact(body.position(index))) {
                salvage(body, index);
            }
            heldBody = body;
            heldIndex = index;
        }
        return content;
    }

    private boolean readIntact(long position) {
        if (!isInLog(position)) {
            return false;
        }
        try {
            journal.read(position, record);
        } catch (JournalFailedException e) {
            if (e.isDamage()) {
                return false;
            }
            throw e;
        }
        new BodyChunkAddedDecoder()
                .wrapAndApplyHeader(record.buffer(), record.offset(), new MessageHeaderDecoder())
                .getContent(content, 0, content.length);
        return true;
    }

    private boolean isInLog(long position) {
        return position != StoredBody.MISSING && position >= journal.oldestPosition();
    }

    private void salvage(StoredBody body, int index) {
        long position = body.position(index);
        if (!body.isDamaged()) {
            LOGGER.error("body of a message is damaged: body={} chunk={} position={}", body.id(), index, position);
            body.markDamaged();
        }
        int length = body.length(index);
        byte[] raw = isInLog(position) ? journal.readUnchecked(position, CONTENT_AT + length) : new byte[0];
        System.arraycopy(Arrays.copyOf(raw, CONTENT_AT + length), CONTENT_AT, content, 0, length);
    }
}
