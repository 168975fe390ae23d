package io.epona.jms.session;

import io.epona.protocol.transport.CutTokenFrames;
import io.epona.protocol.transport.FrameLink;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The tokens of the cuts that a runtime has recently seen. Each link forwards them ahead of its next frames, so that a
 * shard writes its mark before any consequence of another shard's log after that cut. Event loop only, unless stated.
 */
public final class CutTokens {
    /**
     * How long a token is forwarded. All shards were armed with it before it arrived here, so it has expired on all of
     * them by then.
     */
    private static final long RETENTION_NS = TimeUnit.MILLISECONDS.toNanos(2 * CutTokenFrames.LIFETIME_MS);

    private final ArrayDeque<Seen> recent = new ArrayDeque<>();
    private final LongSupplier nanoTime;
    private volatile long count;

    /**
     * The value of {@link #count} when {@link CutTokenFrames#BEYOND_SEAL} last arrived; 0 if it never has. Unlike other
     * tokens, it is counted at each arrival.
     */
    private long beyondSealNumber;

    private record Seen(long token, long number, long timeNs) {}

    public CutTokens(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    public void add(long token) {
        if (token == CutTokenFrames.BEYOND_SEAL) {
            beyondSealNumber = count + 1;
            count = beyondSealNumber;
            return;
        }
        long nowNs = nanoTime.getAsLong();
        recent.removeIf(seen -> nowNs - seen.timeNs > RETENTION_NS);
        if (recent.stream().noneMatch(seen -> seen.token == token)) {
            Seen seen = new Seen(token, count + 1, nowNs);
            recent.add(seen);
            count = seen.number;
        }
    }

    /** The number of tokens so far. Any thread. */
    long count() {
        return count;
    }

    /** Writes the tokens that have arrived since an earlier {@link #count}, and have not expired. */
    void writeSince(long earlierCount, FrameLink link) {
        if (beyondSealNumber > earlierCount) {
            CutTokenFrames.write(CutTokenFrames.BEYOND_SEAL, link);
        }
        long nowNs = nanoTime.getAsLong();
        for (Seen seen : List.copyOf(recent)) {
            if (seen.number > earlierCount && nowNs - seen.timeNs <= RETENTION_NS) {
                CutTokenFrames.write(seen.token, link);
            }
        }
    }
}
