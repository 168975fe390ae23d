package io.epona.amqp.frame;

import io.epona.amqp.message.AmqpValueCheck;
import io.epona.gateway.message.InvalidMessageException;
import java.nio.ByteBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
import org.apache.qpid.protonj2.buffer.impl.ProtonByteArrayBufferAllocator;
import org.apache.qpid.protonj2.codec.CodecFactory;
import org.apache.qpid.protonj2.codec.Decoder;
import org.apache.qpid.protonj2.codec.DecoderState;
import org.apache.qpid.protonj2.codec.Encoder;
import org.apache.qpid.protonj2.codec.EncoderState;
import org.apache.qpid.protonj2.types.security.SaslPerformative;
import org.apache.qpid.protonj2.types.transport.AmqpError;

/** Codes performatives for all connections of a gateway, which share its buffers. Event loop only. */
public final class AmqpCodec {
    private final Decoder decoder = CodecFactory.getDefaultDecoder();
    private final Decoder saslDecoder = CodecFactory.getDefaultSaslDecoder();
    private final Encoder encoder = CodecFactory.getDefaultEncoder();
    private final Encoder saslEncoder = CodecFactory.getDefaultSaslEncoder();
    private final DecoderState decoderState = decoder.newDecoderState();
    private final DecoderState saslDecoderState = saslDecoder.newDecoderState();
    private final EncoderState encoderState = encoder.newEncoderState();
    private final EncoderState saslEncoderState = saslEncoder.newEncoderState();
    private final ProtonBuffer output = ProtonBufferAllocator.defaultAllocator().allocateHeapBuffer(1024);
    private byte[] outputBytes = new byte[1024];

    /**
     * Decodes the next value of a buffer that wraps a whole array, and advances its position.
     *
     * @throws AmqpException if it is malformed
     */
    public Object decode(ByteBuffer input, boolean isSasl) {
        try {
            // The depth limit of protonj2 does not cover descriptors.
            int end = input.position() + AmqpValueCheck.checkFirst(input);
            ProtonBuffer value = ProtonByteArrayBufferAllocator.wrapped(input.array())
                    .setWriteOffset(end)
                    .setReadOffset(input.position());
            input.position(end);
            return isSasl ? saslDecoder.readObject(value, saslDecoderState) : decoder.readObject(value, decoderState);
        } catch (InvalidMessageException | RuntimeException e) {
            decoderState.reset();
            saslDecoderState.reset();
            throw new AmqpException(AmqpError.DECODE_ERROR, "malformed value: cause=" + e.getMessage());
        }
    }

    /** Encodes a performative, and returns its length. The bytes stay in {@link #encoded} until the next call. */
    int encode(Object performative) {
        output.clear();
        if (performative instanceof SaslPerformative) {
            saslEncoder.writeObject(output, saslEncoderState, performative);
        } else {
            encoder.writeObject(output, encoderState, performative);
        }
        int length = output.getReadableBytes();
        if (outputBytes.length < length) {
            outputBytes = new byte[length];
        }
        output.readBytes(outputBytes, 0, length);
        return length;
    }

    byte[] encoded() {
        return outputBytes;
    }
}
