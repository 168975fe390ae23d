package io.epona.amqp.message;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The data that is needed, besides the body, to restore the original AMQP message from a stored one. This is a stored
 * format, which the wire protocol's documentation describes.
 *
 * @param priority as it was sent, up to 255
 * @param annotationCount the number of keys and values in {@code annotations}
 * @param annotations the encoded keys and values of the message annotations
 * @param properties the encoded properties section; empty if there is none
 * @param pieces the remaining sections: repeatedly a length, that many bytes, and how many bytes of the body follow
 *     them
 */
record Envelope(int priority, int annotationCount, ByteBuffer annotations, ByteBuffer properties, ByteBuffer pieces) {
    private static final byte FORMAT = 1;
    private static final int FIXED_LENGTH = 2 * Byte.BYTES + 3 * Integer.BYTES;
    private static final int PIECE_OVERHEAD = 2 * Integer.BYTES;

    /**
     * Cuts out of encoded sections what the stored body has.
     *
     * @param shared views of the same array, in ascending order
     */
    static ByteBuffer piecesOf(ByteBuffer sections, List<ByteBuffer> shared) {
        int length = sections.remaining() + PIECE_OVERHEAD;
        for (ByteBuffer part : shared) {
            length += PIECE_OVERHEAD - part.remaining();
        }
        ByteBuffer pieces = ByteBuffer.allocate(length);
        int from = sections.arrayOffset() + sections.position();
        for (ByteBuffer part : shared) {
            int to = part.arrayOffset() + part.position();
            pieces.putInt(to - from).put(sections.array(), from, to - from).putInt(part.remaining());
            from = to + part.remaining();
        }
        int rest = sections.arrayOffset() + sections.limit() - from;
        if (rest > 0) {
            pieces.putInt(rest).put(sections.array(), from, rest).putInt(0);
        }
        return pieces.flip();
    }

    /** Null unless the bytes are an envelope of this format, for a body of this length. */
    static Envelope decode(ByteBuffer encoded, int bodyLength) {
        ByteBuffer in = encoded.slice();
        if (in.remaining() < FIXED_LENGTH || in.get() != FORMAT) {
            return null;
        }
        int priority = Byte.toUnsignedInt(in.get());
        int annotationCount = in.getInt();
        ByteBuffer annotations = field(in);
        ByteBuffer properties = annotations == null ? null : field(in);
        if (properties == null || !fit(in.slice(), bodyLength)) {
            return null;
        }
        return new Envelope(priority, annotationCount, annotations, properties, in.slice());
    }

    ByteBuffer encode() {
        int length = FIXED_LENGTH + annotations.remaining() + properties.remaining() + pieces.remaining();
        ByteBuffer out =
                ByteBuffer.allocate(length).put(FORMAT).put((byte) priority).putInt(annotationCount);
        out.putInt(annotations.remaining()).put(annotations.duplicate());
        out.putInt(properties.remaining()).put(properties.duplicate());
        return out.put(pieces.duplicate()).flip();
    }

    /** Writes the sections after the properties, and returns their last run of bytes instead of writing it. */
    ByteBuffer restore(ByteBuffer body, AmqpWriter out) {
        ByteBuffer last = ByteBuffer.allocate(0);
        int taken = 0;
        for (ByteBuffer in = pieces.duplicate(); in.hasRemaining(); ) {
            out.raw(last);
            last = field(in);
            int length = in.getInt();
            if (length > 0) {
                out.raw(last);
                last = body.slice(taken, length);
                taken += length;
            }
        }
        return last;
    }

    /** Whether the pieces are well-formed, and take the whole body or, if that is a translation, none of it. */
    private static boolean fit(ByteBuffer pieces, int bodyLength) {
        long taken = 0;
        while (pieces.hasRemaining()) {
            if (field(pieces) == null || pieces.remaining() < Integer.BYTES) {
                return false;
            }
            taken += Integer.toUnsignedLong(pieces.getInt());
        }
        return taken == bodyLength || taken == 0;
    }

    /** Reads a length and that many bytes; null if they are not there. */
    private static ByteBuffer field(ByteBuffer in) {
        int length = in.remaining() < Integer.BYTES ? -1 : in.getInt();
        if (length < 0 || length > in.remaining()) {
            return null;
        }
        in.position(in.position() + length);
        return in.slice(in.position() - length, length);
    }
}
