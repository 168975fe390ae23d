package io.epona.jms.session;

import io.epona.protocol.wire.MessageHeaderEncoder;
import org.agrona.MutableDirectBuffer;

/** An outgoing frame that can be encoded repeatedly, for resends. */
public record OutgoingFrame(int maxLength, Encoding encoding) {
    /** Encodes the frame with its SBE header and returns the total size. */
    public interface Encoding {
        int encode(MutableDirectBuffer buffer, int offset, MessageHeaderEncoder header);
    }
}
