package io.epona.broker.core.inbound;

import io.epona.broker.destination.SendDestinationRegistry;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.FixedFields;
import io.epona.protocol.transport.FrameCacheWarmer;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.SendBatchDecoder;
import io.epona.protocol.wire.SendDecoder;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * Warms the cache for the destinations of a client's upcoming sends. Useful only with very many destinations.
 */
final class DestinationCacheWarmer implements FrameCacheWarmer {
    /** The offset of the message in a send frame of the current schema version. */
    private static final int MESSAGE_AT =
            Protocol.HEADER_LENGTH + SendDecoder.BLOCK_LENGTH + SendDecoder.messageHeaderLength();

    private static final int NAME_AT = MESSAGE_AT + FixedFields.DESTINATION_AT;

    private final SendDestinationRegistry sendDestinations;

    DestinationCacheWarmer(SendDestinationRegistry sendDestinations) {
        this.sendDestinations = sendDestinations;
    }

    boolean isUseful() {
        return sendDestinations.shouldWarmCpuCache();
    }

    @Override
    public void preview(DirectBuffer buffer, int offset, int length) {
        int template =
                buffer.getShort(offset + MessageHeaderDecoder.templateIdEncodingOffset(), ByteOrder.LITTLE_ENDIAN);
        if ((template == SendDecoder.TEMPLATE_ID || template == SendBatchDecoder.TEMPLATE_ID) && length > NAME_AT) {
            int nameLength = FixedFields.destinationLength(buffer, offset + MESSAGE_AT);
            // Another schema version may have other data there, which only wastes a read.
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
