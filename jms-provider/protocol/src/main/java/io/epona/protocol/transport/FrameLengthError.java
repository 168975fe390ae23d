package io.epona.protocol.transport;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;

/**
 * Explains a length prefix that is out of range. During the handshake it usually means that the peer speaks another
 * protocol.
 */
record FrameLengthError(ErrorCode code, String reason) {
    static FrameLengthError of(int length, int allowed) {
        boolean isHandshake = allowed <= Protocol.MAX_HANDSHAKE_FRAME_LENGTH;
        if (isHandshake && TlsRecordRecognizer.isClientHello(length)) {
            return new FrameLengthError(ErrorCode.NOT_EPONA, "this port speaks no TLS: connect with epona://");
        }
        ErrorCode code = length > allowed && !isHandshake ? ErrorCode.FRAME_TOO_LONG : ErrorCode.MALFORMED_FRAME;
        String range = Protocol.HEADER_LENGTH + ".." + allowed;
        return new FrameLengthError(code, "frame length out of range: length=" + length + " allowed=" + range);
    }
}
