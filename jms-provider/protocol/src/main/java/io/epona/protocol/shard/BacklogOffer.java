package io.epona.protocol.shard;

import io.epona.protocol.wire.BacklogTakenDecoder;

/**
 * A source's response in a handover. With neither a fragment nor a blocker, it is still searching unless it is
 * complete.
 *
 * @param isComplete whether it has nothing left to hand over
 * @param blocker what it waits for or, if it is complete, has left out; empty for nothing
 */
public record BacklogOffer(boolean isComplete, TransferFragment fragment, String blocker) {
    public static final BacklogOffer COMPLETE = new BacklogOffer(true, TransferFragment.NONE, "");
    public static final BacklogOffer SEARCHING = blockedBy("");

    public static BacklogOffer of(TransferFragment fragment) {
        return new BacklogOffer(false, fragment, "");
    }

    public static BacklogOffer blockedBy(String blocker) {
        return new BacklogOffer(false, TransferFragment.NONE, blocker);
    }

    public static BacklogOffer completeWithout(String omitted) {
        return new BacklogOffer(true, TransferFragment.NONE, omitted);
    }

    public static BacklogOffer decode(BacklogTakenDecoder frame) {
        TransferFragment fragment = TransferFragment.decode(
                frame.fragment(),
                frame.buffer(),
                frame.limit() + BacklogTakenDecoder.contentHeaderLength(),
                frame.contentLength());
        frame.skipContent();
        return new BacklogOffer(frame.complete() != 0, fragment, frame.blocker());
    }
}
