package io.epona.protocol.shard;

import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ShareUseDecoder;
import io.epona.protocol.wire.ShareUseEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * A message between the shards of a partitioned destination, by which permissions and quotas treat it as one. A client
 * relays it, and the receiving shard applies it with that client's permissions. It may be lost or late.
 *
 * @param to the shard that it is for
 * @param kind that of a destination that has been created; {@code NONE} if the relaying client's user has sent bytes
 * @param creator the user against whose quota the destination counts; empty for nobody
 */
public record SharedUse(int to, DestinationKind kind, String name, String creator, long sentBytes) {
    public static SharedUse ofCreation(int to, String name, boolean isQueue, String creator) {
        return new SharedUse(to, isQueue ? DestinationKind.QUEUE : DestinationKind.TOPIC, name, creator, 0);
    }

    public static SharedUse ofSends(int to, long bytes) {
        return new SharedUse(to, DestinationKind.NONE, "", "", bytes);
    }

    /** Decodes a frame. An unknown destination kind is read as {@code NONE}. */
    public static SharedUse decode(ShareUseDecoder frame) {
        boolean isQueue = frame.kindRaw() == DestinationKind.QUEUE.value();
        return isQueue || frame.kindRaw() == DestinationKind.TOPIC.value()
                ? ofCreation(frame.to(), frame.name(), isQueue, frame.creator())
                : ofSends(frame.to(), frame.sentBytes());
    }

    public boolean isCreation() {
        return kind != DestinationKind.NONE;
    }

    /** An upper bound on the length of the frame. */
    public int maxLength() {
        return 64 + 3 * (name.length() + creator.length());
    }

    /** Encodes the frame, and returns its length. */
    public int encode(MutableDirectBuffer buffer, int offset, MessageHeaderEncoder header) {
        return Protocol.HEADER_LENGTH
                + new ShareUseEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .to((short) to)
                        .kind(kind)
                        .sentBytes(sentBytes)
                        .name(name)
                        .creator(creator)
                        .encodedLength();
    }
}
