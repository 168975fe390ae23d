package io.epona.protocol.shard;

import io.epona.protocol.wire.BacklogPutDecoder;
import io.epona.protocol.wire.TransferOutcome;

/**
 * A target's response to a {@link TransferFragment}, which the client passes on to the source.
 *
 * @param received while the outcome is pending, the offset of the fragment that the target needs next
 * @param reason why the target has refused the transfer or, in a receipt without a transfer, why it is not ready;
 *     otherwise empty
 */
public record BacklogReceipt(long transfer, TransferOutcome outcome, int received, String reason) {
    /** The receipt for no transfer. */
    public static final BacklogReceipt NONE = new BacklogReceipt(0, TransferOutcome.PENDING, 0, "");

    public static BacklogReceipt decode(BacklogPutDecoder frame) {
        return new BacklogReceipt(frame.transfer(), frame.outcome(), frame.received(), frame.reason());
    }
}
