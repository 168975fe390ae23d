package io.epona.amqp.frame;

import org.apache.qpid.protonj2.buffer.ProtonBuffer;
import org.apache.qpid.protonj2.buffer.ProtonBufferAllocator;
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
     * Decodes the next value of a buffer.
     *
     * @throws AmqpException if it is malformed
     */
    public Object decode(ProtonBuffer input, boolean isSasl) {
        try {
            return isSasl ? saslDecoder.readObject(input, saslDecoderState) : decoder.readObject(input, decoderState);
        } catch (RuntimeException e) {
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
