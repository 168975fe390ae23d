package io.epona.broker.core.inbound;

import io.epona.broker.destination.SendDestinationRegistry;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.FrameCpuPrefetcher;
import io.epona.protocol.wire.MessageDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.SendBatchDecoder;
import io.epona.protocol.wire.SendDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Prefetches the destinations of a client's upcoming sends into the CPU cache. Useful only with very many destinations.
 */
final class DestinationCpuPrefetcher implements FrameCpuPrefetcher {
    /**
     * The offset of the destination name's length in a send frame, if frame and message use the current schema version.
     */
    private static final int NAME_LENGTH_AT = Protocol.HEADER_LENGTH
            + SendDecoder.BLOCK_LENGTH
            + SendDecoder.messageHeaderLength()
            + Protocol.HEADER_LENGTH
            + MessageDecoder.BLOCK_LENGTH;

    private static final int NAME_AT = NAME_LENGTH_AT + MessageDecoder.destinationHeaderLength();

    private final SendDestinationRegistry sendDestinations;

    DestinationCpuPrefetcher(SendDestinationRegistry sendDestinations) {
        this.sendDestinations = sendDestinations;
    }

    boolean isUseful() {
        return sendDestinations.shouldPrefetch();
    }

    @Override
    public void preview(DirectBuffer buffer, int offset, int length) {
        int template =
                buffer.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
        if ((template == SendDecoder.TEMPLATE_ID || template == SendBatchDecoder.TEMPLATE_ID) && length > NAME_AT) {
            int nameLength = Short.toUnsignedInt(buffer.getShort(offset + NAME_LENGTH_AT, ByteOrder.LITTLE_ENDIAN));
            // Another schema version may have other data there, which only wastes a prefetch.
            if (nameLength <= length - NAME_AT) {
                sendDestinations.expect(buffer, offset + NAME_AT, nameLength);
            }
        }
    }

    @Override
    public void fetch() {
        sendDestinations.fetch();
    }
}
