package io.epona.broker.session;

import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.protocol.ErrorCode;
import java.util.function.BooleanSupplier;

/**
 * The sessions that the broker has admitted in advance on a connection's socket, so that the client need not wait when
 * it opens one. Each open earns a permit, so their number grows while the client has to wait. They count against the
 * heap budget. Event loop only.
 */
public final class SessionPermits {
    static final int LIMIT = 16;

    private final BooleanSupplier admission;
    private int count;

    /** @param admission charges one more session to the budgets, if they have plenty of room */
    SessionPermits(BooleanSupplier admission) {
        this.admission = admission;
    }

    /** Returns how many more permits the client gets. */
    public int grant() {
        int granted = count < LIMIT && admission.getAsBoolean() ? 1 : 0;
        count += granted;
        return granted;
    }

    void use() {
        if (count == 0) {
            throw new ProtocolViolationException(ErrorCode.PROTOCOL_VIOLATION, "early session without a permit");
        }
        count--;
    }

    int count() {
        return count;
    }

    void clear() {
        count = 0;
    }
}
