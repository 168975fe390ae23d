package io.epona.protocol.transport;

import io.epona.protocol.wire.CutTokenEncoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/** Writes the frame that tells its receiver that later frames may depend on a shard's log after a cut. */
public final class CutTokenFrames {
    /** A shard accepts a token for this long after it was armed with it. */
    public static final long LIFETIME_MS = 1_000;

    /**
     * The token of a shard that serves again after a graceful shutdown, without having told its standby. Unlike the
     * token of a cut, it never expires.
     */
    public static final long BEYOND_SEAL = Long.MIN_VALUE + 1;

    private static final int LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + CutTokenEncoder.BLOCK_LENGTH;

    private CutTokenFrames() {}

    /** Writes ahead of the frames that the caller has buffered. The link's event loop only. */
    public static void write(long token, FrameLink link) {
        OutgoingFrameBuffer frames = OutgoingFrameBuffer.onHeap();
        MutableDirectBuffer buffer = frames.begin(LENGTH);
        new CutTokenEncoder()
                .wrapAndApplyHeader(buffer, frames.offset(), new MessageHeaderEncoder())
                .token(token);
        frames.end(LENGTH);
        frames.writeTo(link);
    }
}
