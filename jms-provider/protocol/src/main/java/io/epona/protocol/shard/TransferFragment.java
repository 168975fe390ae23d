package io.epona.protocol.shard;

import io.epona.protocol.wire.TransferFragmentHeaderDecoder;
import io.epona.protocol.wire.TransferFragmentHeaderEncoder;
import org.agrona.DirectBuffer;

/**
 * Consecutive bytes of a <em>transfer</em> of stored messages on its way from one shard to another. The client only
 * passes them on.
 *
 * @param transfer its number on the source; 0 for none
 * @param mapVersion that of the source when it took the transfer
 * @param headLength the length of the transfer without an external body, which follows
 * @param start the offset of the content in the transfer
 */
public record TransferFragment(
        long transfer,
        long mapVersion,
        int source,
        int target,
        int headLength,
        int headChecksum,
        int start,
        byte[] content) {
    /** The fragment of no transfer. */
    public static final TransferFragment NONE = new TransferFragment(0, 0, 0, 0, 0, 0, 0, new byte[0]);

    /** Decodes a fragment whose content is at an offset of the buffer. */
    public static TransferFragment decode(
            TransferFragmentHeaderDecoder header, DirectBuffer buffer, int offset, int length) {
        // Before allocating: a malformed frame may claim gigabytes.
        buffer.boundsCheck(offset, length);
        byte[] content = new byte[length];
        buffer.getBytes(offset, content);
        return new TransferFragment(
                header.transfer(),
                header.mapVersion(),
                header.source(),
                header.target(),
                header.headLength(),
                header.headChecksum(),
                header.start(),
                content);
    }

    /** Encodes all but the content. */
    public void encode(TransferFragmentHeaderEncoder header) {
        header.transfer(transfer)
                .mapVersion(mapVersion)
                .source((short) source)
                .target((short) target)
                .headLength(headLength)
                .headChecksum(headChecksum)
                .start(start);
    }
}
