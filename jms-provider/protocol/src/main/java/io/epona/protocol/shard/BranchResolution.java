package io.epona.protocol.shard;

import io.epona.protocol.BranchXid;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ResolutionStep;
import io.epona.protocol.wire.ResolveBranchDecoder;
import io.epona.protocol.wire.ResolveBranchEncoder;
import javax.transaction.xa.Xid;
import org.agrona.MutableDirectBuffer;

/**
 * A message between shards about a cross-shard transaction whose client may be gone. A supervisor relays it, and so
 * does any other client that routes. It may be lost, late or repeated.
 *
 * @param to the shard that it is for
 * @param from the {@linkplain ShardSets set} of the shard that sends it or, for {@code DONE}, of those that have
 *     committed
 */
public record BranchResolution(ResolutionStep step, int to, int from, BranchXid xid) {
    /** An upper bound on the length of the frame. */
    public static final int MAX_LENGTH = 64 + Xid.MAXGTRIDSIZE + Xid.MAXBQUALSIZE;

    /** @throws IllegalArgumentException if the frame is invalid */
    public static BranchResolution decode(ResolveBranchDecoder frame) {
        byte[] globalId = new byte[frame.globalIdLength()];
        frame.getGlobalId(globalId, 0, globalId.length);
        byte[] qualifier = new byte[frame.qualifierLength()];
        frame.getQualifier(qualifier, 0, qualifier.length);
        return new BranchResolution(
                frame.step(), frame.to(), frame.from(), BranchXid.of(frame.formatId(), globalId, qualifier));
    }

    /** Encodes the frame, and returns its length. */
    public int encode(MutableDirectBuffer buffer, int offset, MessageHeaderEncoder header) {
        byte[] globalId = xid.getGlobalTransactionId();
        byte[] qualifier = xid.getBranchQualifier();
        return Protocol.HEADER_LENGTH
                + new ResolveBranchEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .step(step)
                        .to((short) to)
                        .from(from)
                        .formatId(xid.getFormatId())
                        .putGlobalId(globalId, 0, globalId.length)
                        .putQualifier(qualifier, 0, qualifier.length)
                        .encodedLength();
    }
}
