package io.epona.protocol.shard;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ResolveHoldDecoder;
import io.epona.protocol.wire.ResolveHoldEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * The query of a move's target about one queue whose hold is overdue, or a source's response. A client relays it, and
 * it may be lost or late.
 *
 * @param generation changes with the queue's consumers on the target, and with their rollbacks. A response repeats it
 *     if it holds only until then, and otherwise has {@link #ANY_GENERATION}
 * @param sessions a hash of the sessions of the queue's active consumers on the target
 * @param keys in a query, those of the held messages; in a response, those that must stay held, and the groups
 *     among them that each session of the relaying client may continue
 */
public record HoldResolution(int to, int from, long mapVersion, long generation, long sessions, byte[] keys) {
    /** The generation of a response that holds for all consumers. */
    public static final long ANY_GENERATION = -1;

    public static HoldResolution decode(ResolveHoldDecoder frame) {
        // Before allocating: a malformed frame may claim gigabytes.
        frame.buffer().boundsCheck(frame.limit() + ResolveHoldDecoder.keysHeaderLength(), frame.keysLength());
        byte[] keys = new byte[frame.keysLength()];
        frame.getKeys(keys, 0, keys.length);
        return new HoldResolution(
                frame.to(), frame.from(), frame.mapVersion(), frame.generation(), frame.sessions(), keys);
    }

    /** Creates the response to this query. */
    public HoldResolution respond(boolean isForAllConsumers, byte[] heldKeys) {
        return new HoldResolution(
                from, to, mapVersion, isForAllConsumers ? ANY_GENERATION : generation, sessions, heldKeys);
    }

    /** An upper bound on the length of the frame. */
    public int maxLength() {
        return 64 + keys.length;
    }

    /** Encodes the frame, and returns its length. */
    public int encode(MutableDirectBuffer buffer, int offset, MessageHeaderEncoder header) {
        return Protocol.HEADER_LENGTH
                + new ResolveHoldEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .to((short) to)
                        .from((short) from)
                        .mapVersion(mapVersion)
                        .generation(generation)
                        .sessions(sessions)
                        .putKeys(keys, 0, keys.length)
                        .encodedLength();
    }
}
