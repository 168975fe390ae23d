package io.epona.broker.storage.archive;

import io.epona.broker.message.MessageAges;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.settings.Retention;
import java.util.ArrayDeque;
import java.util.Collection;

/**
 * The exact size of one destination's history, in <em>extents</em> of consecutive messages. An extent expires as a
 * whole, like a segment of a Kafka partition, wherever its messages are stored. Event loop only.
 */
public final class RetainedSizeHistogram {
    /** An extent covers about this fraction of the history, and of each limit. */
    private static final int PARTS = 16;

    /** An extent has at most the size of a segment, unless the history would need more extents than this. */
    private static final int MAX_PARTS = 1024;

    private static final int MIN_LENGTH = 64 * 1024;

    private final ArrayDeque<Extent> extents = new ArrayDeque<>(1);
    private long bytes;

    /** The size at which the newest extent is closed. */
    private long extentLimit;

    /** The lowest and highest number of some consecutive messages, and their total size. */
    static final class Extent {
        private long first;
        private long last;
        private long bytes;

        Extent(long first, long last, long bytes) {
            this.first = first;
            this.last = last;
            this.bytes = bytes;
        }

        long first() {
            return first;
        }

        long last() {
            return last;
        }

        long bytes() {
            return bytes;
        }
    }

    /** Counts a message with a higher number than all counted so far. */
    void add(long number, int length, Retention retention, int segmentLength) {
        Extent newest = extents.peekLast();
        if (newest == null || isClosed(newest, number, retention)) {
            long expired = expiredUpTo(retention, lastBefore(MessageNumbers.timeMs(number) - retention.ms()));
            mergeUpTo(expired, Math.max(segmentLength, bytes / MAX_PARTS));
            long retained = bytesAfter(expired);
            extentLimit =
                    Math.min(Math.max(MIN_LENGTH, retained / PARTS), Math.max(segmentLength, retained / MAX_PARTS));
            append(new Extent(number, number, length));
        } else {
            newest.last = number;
            newest.bytes += length;
            bytes += length;
        }
    }

    /** The end of the last extent that is complete by a time, or 0. */
    private long lastBefore(long timeMs) {
        long last = 0;
        for (Extent extent : extents) {
            if (MessageNumbers.ceilingMs(extent.last) > timeMs) {
                break;
            }
            last = extent.last;
        }
        return last;
    }

    private boolean isClosed(Extent extent, long nextNumber, Retention retention) {
        return extent.bytes >= Math.max(extentLimit, MIN_LENGTH)
                || retention.bytes() > 0 && extent.bytes >= retention.bytes() / PARTS
                || retention.ms() > 0
                        && MessageNumbers.timeMs(nextNumber) - MessageNumbers.timeMs(extent.first)
                                > retention.ms() / PARTS;
    }

    /**
     * Merges the expired extents, which may stay in the log for long, up to a size. They are not merged into one: if a
     * limit is raised they are retained again, and would all stay until the newest of them expires.
     */
    private void mergeUpTo(long number, long maxBytes) {
        ArrayDeque<Extent> merged = new ArrayDeque<>();
        while (!extents.isEmpty() && extents.getFirst().last <= number) {
            Extent next = extents.removeFirst();
            Extent previous = merged.peekLast();
            if (previous != null && previous.bytes + next.bytes <= maxBytes) {
                previous.last = next.last;
                previous.bytes += next.bytes;
            } else {
                merged.add(next);
            }
        }
        merged.descendingIterator().forEachRemaining(extents::addFirst);
    }

    void append(Extent extent) {
        extents.add(extent);
        bytes += extent.bytes;
    }

    /** The message number up to which a policy retains nothing. */
    public long expiredUpTo(Retention retention, long nowMs, MessageAges ages) {
        return expiredUpTo(retention, ages.lastNumberBefore(Math.max(0, nowMs - retention.ms())));
    }

    /** @param lastTooOld the number up to which messages are older than the policy's time limit, if it has one */
    private long expiredUpTo(Retention retention, long lastTooOld) {
        if (!retention.isAny()) {
            return Long.MAX_VALUE;
        }
        long expired = retention.ms() == 0 ? 0 : lastTooOld;
        if (retention.bytes() > 0) {
            long newer = bytes;
            for (Extent extent : extents) {
                newer -= extent.bytes;
                if (newer < retention.bytes()) {
                    break;
                }
                expired = Math.max(expired, extent.last);
            }
        }
        return expired;
    }

    /** The size of the extents with messages after a number. */
    public long bytesAfter(long number) {
        long newer = bytes;
        for (Extent extent : extents) {
            if (extent.last > number) {
                break;
            }
            newer -= extent.bytes;
        }
        return newer;
    }

    /** A lower bound of the next message's number, or {@link Long#MAX_VALUE} if no counted message follows. */
    public long firstAfter(long number) {
        for (Extent extent : extents) {
            if (extent.last > number) {
                return Math.max(extent.first, number + 1);
            }
        }
        return Long.MAX_VALUE;
    }

    /** When the next extent after a number expires by its age; {@link Long#MAX_VALUE} for never. */
    public long nextExpiryMs(long number, Retention retention) {
        for (Extent extent : extents) {
            if (extent.last > number && retention.ms() > 0) {
                return MessageNumbers.timeMs(extent.last) + Math.min(retention.ms(), Long.MAX_VALUE / 2);
            }
        }
        return Long.MAX_VALUE;
    }

    /** An upper bound of the last message's number that is not above this one; 0 if there is no such message. */
    long lastUpTo(long number) {
        long last = 0;
        for (Extent extent : extents) {
            if (extent.first > number) {
                break;
            }
            last = Math.min(extent.last, number);
        }
        return last;
    }

    /** The number up to which history must be dropped to free this many bytes after another number, or all of them. */
    public long numberAfterBytes(long number, long length) {
        long last = number;
        long left = length;
        for (Extent extent : extents) {
            if (extent.last > number && left > 0) {
                last = extent.last;
                left -= extent.bytes;
            }
        }
        return last;
    }

    /** Drops the extents that have no higher number. */
    void forgetUpTo(long number) {
        while (!extents.isEmpty() && extents.getFirst().last <= number) {
            bytes -= extents.removeFirst().bytes;
        }
    }

    Collection<Extent> extents() {
        return extents;
    }
}
