package io.epona.protocol.shard;

import io.epona.protocol.wire.BacklogPutDecoder;
import io.epona.protocol.wire.BatchOutcome;

/**
 * A target's response to a {@link BatchFragment}, which the client passes on to the source.
 *
 * @param received while the outcome is pending, the offset of the fragment that the target needs next
 * @param reason why the target has refused the batch or, if there is none, would refuse any; otherwise empty
 */
public record BacklogReceipt(long batch, BatchOutcome outcome, int received, String reason) {
    /** The reason for refusing the backlog of a queue that the target lacks. */
    public static final String NO_SUCH_QUEUE = "target has no such queue";

    /** The receipt for no batch. */
    public static final BacklogReceipt NONE = new BacklogReceipt(0, BatchOutcome.PENDING, 0, "");

    public static BacklogReceipt decode(BacklogPutDecoder frame) {
        return new BacklogReceipt(frame.batch(), frame.outcome(), frame.received(), frame.reason());
    }
}
