package io.epona.broker.inbound;

import io.epona.broker.session.BrokerConnection;
import io.epona.protocol.wire.MessageHeaderDecoder;
import org.agrona.DirectBuffer;

/** Handles one family of client requests. */
public interface ClientRequestHandler {
    /**
     * Handles a frame.
     *
     * @param header the header of the frame, which starts at the offset
     * @return false if the frame belongs to another handler
     */
    boolean handle(BrokerConnection connection, MessageHeaderDecoder header, DirectBuffer buffer, int offset);
}
