package io.epona.jms.errors;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.protocol.reason.RejectionKind;
import java.util.concurrent.atomic.AtomicLong;
import javax.transaction.xa.XAException;

/**
 * Remembers that a call of the current thread has failed under backpressure since it began its present work. A rollback
 * of that work is then no failed delivery. The thread is what connects the two, because a listener often sends on
 * another session or connection.
 */
public final class Backpressure {
    private static final AtomicLong FAILURE_COUNT = new AtomicLong();

    /** The number of the thread's latest failure among those of the process. */
    private static final ThreadLocal<Long> LAST_FAILURE = new ThreadLocal<>();

    private Backpressure() {}

    /** Called when backpressure or an outage fails a call of the current thread. */
    public static void onBlocked() {
        LAST_FAILURE.set(FAILURE_COUNT.incrementAndGet());
    }

    /** Called for each error that the current thread is given. */
    public static void onError(ErrorCode code, String text) {
        onRejection(code, ReasonTexts.rejectionOf(code, text));
    }

    private static void onRejection(ErrorCode code, RejectionKind kind) {
        if (kind == RejectionKind.BACKPRESSURE || code == ErrorCode.CONNECT_FAILED) {
            onBlocked();
        }
    }

    /** Like {@link #onError(ErrorCode, String)}, for the broker's response to an XA request. */
    public static void onXaError(int code, String text) {
        if (code == XAException.XA_RBOTHER || code == XAException.XA_RBTRANSIENT) {
            onError(ErrorCode.RESOURCES_EXHAUSTED, text);
        } else {
            onError(text);
        }
    }

    /** Like {@link #onError(ErrorCode, String)}, for a text that may begin with the label of a code; may be null. */
    public static void onError(String text) {
        onRejection(ReasonTexts.codeOf(text), ReasonTexts.rejectionOf(text));
    }

    public static boolean hasFailedWork() {
        return hasFailedSince(0);
    }

    /** @param stamp from {@link #onNewWork}, which another thread may have called */
    public static boolean hasFailedSince(long stamp) {
        Long failure = LAST_FAILURE.get();
        return failure != null && failure > stamp;
    }

    /**
     * Called when the current thread receives the first message of a transaction or batch. Returns a stamp of that
     * moment.
     */
    public static long onNewWork() {
        if (hasFailedWork()) {
            LAST_FAILURE.remove();
        }
        return FAILURE_COUNT.get();
    }
}
