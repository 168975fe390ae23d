package io.epona.broker.core.inbound;

import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.storage.body.ExternalBodyStore;
import io.epona.broker.storage.body.ExternalBodyWriter;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.Protocol;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.SenderStamper;
import io.epona.protocol.message.ValueReader;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.SendDecoder;
import org.agrona.DirectBuffer;

/** Decides which frames are received as a {@link LargeSend}, and whether their bodies are stored. Event loop only. */
public final class LargeSendReceiver {
    private final int wholeFrameLimit;
    private final int messageLimit;
    private final ExternalBodyStore bodies;
    private final ProducerThrottle throttle;

    public LargeSendReceiver(CoreSettings settings, ExternalBodyStore bodies, ProducerThrottle throttle) {
        this.wholeFrameLimit = settings.isDurable() ? settings.wholeFrameLimit() : Integer.MAX_VALUE;
        this.messageLimit = settings.limits().messageSize();
        this.bodies = bodies;
        this.throttle = throttle;
    }

    /** Whether a frame of this length is never held in memory. */
    boolean isStreamed(int frameLength) {
        return frameLength > wholeFrameLimit;
    }

    /** Whether a frame that has arrived whole, as it does within the JVM, is treated like a streamed one. */
    boolean isStreamed(DirectBuffer frame, int offset, int length) {
        if (!isStreamed(length)) {
            return false;
        }
        MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(frame, offset);
        int start = Protocol.HEADER_LENGTH + header.blockLength() + SendDecoder.messageHeaderLength();
        return header.templateId() == SendDecoder.TEMPLATE_ID
                && !MessageCompression.isCompressed(frame, offset + start, length - start);
    }

    /** Starts storing a body. Returns null if its message is going to be rejected, so that it takes no disk space. */
    ExternalBodyWriter beginBody(BrokerConnection connection, EncodedMessage message, int messageLength) {
        String name = message.text(EncodedMessage.MessagePart.DESTINATION);
        PermissionScope destination = message.isForQueue() ? PermissionScope.queue(name) : PermissionScope.topic(name);
        int exempt =
                SenderStamper.importAllowance(message) + DuplicateIdProperties.trailLength(message, new ValueReader());
        boolean isStored = messageLength - exempt <= messageLimit
                && connection.authorizer().maySend(destination)
                && throttle.reserve().admit(DiskUse.BODY, 1, messageLength);
        return isStored ? bodies.begin(message.length(EncodedMessage.MessagePart.BODY)) : null;
    }
}
