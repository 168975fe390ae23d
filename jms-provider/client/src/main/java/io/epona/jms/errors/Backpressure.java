package io.epona.jms.errors;

import io.epona.protocol.ErrorCode;
import java.util.Arrays;
import javax.transaction.xa.XAException;

/**
 * Remembers that a call of the current thread has failed under backpressure since it began its present work. A rollback of that work is
 * then no failed delivery. The thread is what connects the two, because a listener often sends on another session or connection.
 */
public final class Backpressure {
    private static final ThreadLocal<Boolean> HAS_FAILED_WORK = new ThreadLocal<>();

    private Backpressure() {}

    /** Called for each error that the current thread is given. */
    public static void onError(ErrorCode code) {
        if (code.isBackpressure()) {
            HAS_FAILED_WORK.set(true);
        }
    }

    /** Like {@link #onError(ErrorCode)}, for the broker's response to an XA request. */
    public static void onXaError(int code, String text) {
        if (code == XAException.XA_RBOTHER || code == XAException.XA_RBTRANSIENT) {
            HAS_FAILED_WORK.set(true);
        } else {
            onError(text);
        }
    }

    /** Like {@link #onError(ErrorCode)}, for a text that may begin with the label of a code; may be null. */
    public static void onError(String text) {
        Arrays.stream(ErrorCode.values())
                .filter(code -> text != null && text.startsWith(code.label()))
                .forEach(Backpressure::onError);
    }

    public static boolean hasFailedWork() {
        return HAS_FAILED_WORK.get() != null;
    }

    /** Called when the current thread receives the first message of a transaction or batch. */
    public static void onNewWork() {
        if (hasFailedWork()) {
            HAS_FAILED_WORK.remove();
        }
    }
}
