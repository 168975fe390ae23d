package io.epona.jms.link;

import io.epona.jms.session.ErrorCodeAndText;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Decides when a connection stops resuming because each new link ends like the last. Event loop only. */
final class RepeatedFailureLimit {
    private static final int MAX_ATTEMPTS = 5;
    private static final int MAX_MESSAGES = 1_000;
    /** How long a shortage is given to pass, and how long a link must last to show that it has. */
    private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(5);

    /** Each damaged message has its own count, so that a noisy link that makes progress is never given up. */
    private final Map<String, Integer> damaged = new LinkedHashMap<>();

    private long welcomedNs;
    private long seriesStartNs;
    private int seriesCount;

    void onWelcomed(long nowNs) {
        welcomedNs = nowNs;
    }

    /**
     * Counts the end of a link whose handshake had succeeded.
     *
     * @param hadRoom whether the heap had room for a large message on this link
     * @return the error to fail the connection with; null if it may resume
     */
    ErrorCodeAndText onEnded(ErrorCodeAndText reason, boolean hadRoom, long nowNs) {
        if (hadRoom || nowNs - welcomedNs >= PERIOD_NS) {
            seriesCount = 0;
        }
        return switch (reason.code()) {
            case DAMAGED_IN_TRANSIT -> onDamaged(reason);
            case CLIENT_FAILED, INTERNAL_ERROR -> extendSeries(reason, nowNs);
            default -> null;
        };
    }

    /** The text names the message, and is the same each time that this message is damaged. */
    private ErrorCodeAndText onDamaged(ErrorCodeAndText reason) {
        int count = damaged.merge(reason.text(), 1, Integer::sum);
        if (damaged.size() > MAX_MESSAGES) {
            damaged.remove(damaged.keySet().iterator().next());
        }
        return failureAfter(count, reason);
    }

    private ErrorCodeAndText extendSeries(ErrorCodeAndText reason, long nowNs) {
        if (seriesCount++ == 0) {
            seriesStartNs = nowNs;
        }
        return nowNs - seriesStartNs < PERIOD_NS ? null : failureAfter(seriesCount, reason);
    }

    private static ErrorCodeAndText failureAfter(int count, ErrorCodeAndText reason) {
        return count < MAX_ATTEMPTS ? null : new ErrorCodeAndText(reason.code(), reason.text() + " attempts=" + count);
    }
}
