package io.epona.broker.storage.index;

import io.epona.broker.runtime.BrokerEventLoop;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Delays the indexing of segments that will probably be dropped soon. A log that is consumed as it grows drops its
 * segments at about the same age, so a segment that lives twice as long is likely to stay. Event loop only.
 */
final class SegmentIndexingDelay {
    /** If segments live longer than this, indexing is not delayed. */
    private static final long SHORT_LIFE_NS = TimeUnit.SECONDS.toNanos(10);

    private final BrokerEventLoop loop;
    /** When each segment was finished, by base position. Omits segments finished before startup. */
    private final TreeMap<Long, Long> endedNs = new TreeMap<>();

    private long neededNs;

    SegmentIndexingDelay(BrokerEventLoop loop) {
        this.loop = loop;
    }

    void onEnded(long base) {
        endedNs.put(base, loop.nanoTime());
    }

    /** Called when all segments before this position have been dropped. */
    void onDropped(long oldest) {
        Map<Long, Long> dropped = endedNs.headMap(oldest);
        for (long ended : dropped.values()) {
            long livedNs = loop.nanoTime() - ended;
            neededNs = livedNs > SHORT_LIFE_NS ? 0 : 2 * livedNs;
        }
        dropped.clear();
    }

    /** Whether a finished segment has lived long enough to be indexed. */
    boolean isOver(long base) {
        Long ended = endedNs.get(base);
        return ended == null || loop.nanoTime() - ended >= neededNs;
    }
}
