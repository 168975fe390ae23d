package io.epona.protocol.shard;

import io.epona.protocol.wire.CutTakenDecoder;
import java.nio.charset.StandardCharsets;

/**
 * A primary's response to each step of a {@link ShardCut}.
 *
 * @param incarnation changes with a restart or failover, which may undo marks
 * @param lastSequence its last mark
 * @param spooledSequence the last mark of this incarnation that its standby has stored; 0 for none
 * @param isReady whether it has a standby that follows, and can take part in a cut
 * @param isNeeded whether that standby waits for a cut
 * @param contribution its part of the cut that has just begun; otherwise {@link ShardCut#NONE}
 */
public record CutProgress(
        long incarnation,
        long lastSequence,
        long spooledSequence,
        boolean isReady,
        boolean isNeeded,
        ShardCut contribution) {
    public static CutProgress decode(CutTakenDecoder frame) {
        int length = frame.cutLength();
        frame.buffer().boundsCheck(frame.limit() + CutTakenDecoder.cutHeaderLength(), length);
        byte[] text = new byte[length];
        frame.getCut(text, 0, length);
        return new CutProgress(
                frame.incarnation(),
                frame.lastSequence(),
                frame.spooledSequence(),
                frame.ready() == 1,
                frame.needed() == 1,
                ShardCut.parse(new String(text, StandardCharsets.UTF_8)));
    }
}
