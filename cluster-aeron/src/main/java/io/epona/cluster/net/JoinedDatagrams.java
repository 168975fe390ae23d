package io.epona.cluster.net;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import java.nio.ByteOrder;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Finds the boundaries within what {@link UdpOffload#UDP_GRO} has joined. The kernel reports them in a control message,
 * which the JDK does not read, but the headers tell them as well. Plain datagrams are split into their frames, which
 * Aeron handles the same whether they arrive together or apart.
 */
final class JoinedDatagrams {
    private JoinedDatagrams() {}

    /** The length of the first encrypted datagram or plain frame; the whole length if it is neither. */
    static int firstLength(DirectBuffer joined, int length) {
        if (ClusterDatagramCipher.isSealed(joined, length)) {
            return ClusterDatagramCipher.firstLength(joined, length);
        } else if (length <= DataHeaderFlyweight.HEADER_LENGTH
                || joined.getByte(HeaderFlyweight.VERSION_FIELD_OFFSET) != HeaderFlyweight.CURRENT_VERSION) {
            return length;
        }
        int frameLength = joined.getInt(HeaderFlyweight.FRAME_LENGTH_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN);
        int sentLength = switch (joined.getShort(HeaderFlyweight.TYPE_FIELD_OFFSET, ByteOrder.LITTLE_ENDIAN)) {
            // A heartbeat has the length 0, and of padding only the header is sent.
            case HeaderFlyweight.HDR_TYPE_DATA ->
                BitUtil.align(Math.max(1, frameLength), FrameDescriptor.FRAME_ALIGNMENT);
            case HeaderFlyweight.HDR_TYPE_PAD -> DataHeaderFlyweight.HEADER_LENGTH;
            default -> frameLength;
        };
        return sentLength < HeaderFlyweight.MIN_HEADER_LENGTH ? length : Math.min(sentLength, length);
    }
}
