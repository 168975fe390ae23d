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
    private final byte[] frameBytes = new byte[FrameReader.MAX_FRAME_LENGTH];
    private byte[] outputBytes = new byte[1024];

    /**
     * Decodes the next value of a heap buffer, and advances its position. The result does not refer to the buffer.
     *
     * @throws AmqpException if it is malformed
     */
    public Object decode(ByteBuffer input, boolean isSasl) {
        try {
            // The depth limit of protonj2 does not cover descriptors.
            byte[] bytes = new byte[AmqpValueCheck.checkFirst(input)];
            input.get(bytes);
            ProtonBuffer value = ProtonByteArrayBufferAllocator.wrapped(bytes)
                    .setWriteOffset(bytes.length)
                    .setReadOffset(0);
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

    /** Where each frame that is read is copied to. */
    byte[] frameBytes() {
        return frameBytes;
    }

    byte[] encoded() {
        return outputBytes;
    }
}
