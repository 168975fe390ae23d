package io.epona.broker.message.queue;

import java.util.Arrays;
import java.util.function.Consumer;

/** The chunks of one lane, ordered by message number. */
final class QueueChunkList {
    private QueueEntryChunk[] chunks = new QueueEntryChunk[1];
    private int size;

    int size() {
        return size;
    }

    /** The chunk at an index, or null if the index is out of range. */
    QueueEntryChunk get(int at) {
        return at >= 0 && at < size ? chunks[at] : null;
    }

    void add(int at, QueueEntryChunk chunk) {
        if (size == chunks.length) {
            chunks = Arrays.copyOf(chunks, size * 2);
        }
        System.arraycopy(chunks, at, chunks, at + 1, size++ - at);
        chunks[at] = chunk;
    }

    /** Removes a chunk if it is in the list. */
    void remove(QueueEntryChunk chunk) {
        int at = indexAtOrBefore(chunk.firstNumber());
        if (get(at) == chunk) {
            System.arraycopy(chunks, at + 1, chunks, at, --size - at);
            chunks[size] = null;
        }
    }

    /** Removes the chunks without live entries. */
    void removeDead() {
        int kept = 0;
        for (int at = 0; at < size; at++) {
            if (chunks[at].liveCount() > 0) {
                chunks[kept++] = chunks[at];
            }
        }
        Arrays.fill(chunks, kept, size, null);
        size = kept;
    }

    /** The index of the last chunk that starts at or before a number, or -1. */
    int indexAtOrBefore(long number) {
        int low = -1;
        int high = size - 1;
        while (low < high) {
            int middle = (low + high + 1) >> 1;
            if (chunks[middle].firstNumber() <= number) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The chunk that contains or would contain a number, or null if there are no chunks. */
    QueueEntryChunk chunkAt(long number) {
        return get(Math.max(0, indexAtOrBefore(number)));
    }

    /** The first chunk that starts after a number, or null. */
    QueueEntryChunk chunkAfter(long number) {
        return get(indexAtOrBefore(number) + 1);
    }

    /** The first chunk that has an entry with a greater number, or null. */
    QueueEntryChunk chunkBeyond(long number) {
        int at = indexAtOrBefore(number);
        return at >= 0 && chunks[at].lastNumber() > number ? chunks[at] : get(at + 1);
    }

    void forEach(Consumer<QueueEntryChunk> visitor) {
        for (int at = 0; at < size; at++) {
            visitor.accept(chunks[at]);
        }
    }
}
