package io.epona.jms.message;

import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.wire.BodyKind;
import jakarta.jms.JMSException;
import jakarta.jms.StreamMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * A message whose body is a sequence of values: write-only until {@link #reset}, then read-only until {@link
 * #clearBody}. Not thread-safe.
 *
 * <p>A read that throws does not advance the position, so the value can be read as another type.
 */
public final class EponaStreamMessage extends EponaMessage implements StreamMessage {
    private static final int NO_PIECE = -1;

    /** The received body until it is decoded; otherwise null. */
    private ByteArraySlice encoded;

    private List<Object> values = new ArrayList<>();
    private boolean isReadable;
    private int position;

    /** How many bytes of the current byte array value have been read; negative if none. */
    private int pieceOffset = NO_PIECE;

    public EponaStreamMessage() {}

    @Override
    public boolean readBoolean() throws JMSException {
        boolean value = JmsTypeConversion.toBoolean(next());
        position++;
        return value;
    }

    @Override
    public byte readByte() throws JMSException {
        byte value = JmsTypeConversion.toByte(next());
        position++;
        return value;
    }

    @Override
    public short readShort() throws JMSException {
        short value = JmsTypeConversion.toShort(next());
        position++;
        return value;
    }

    @Override
    public char readChar() throws JMSException {
        char value = JmsTypeConversion.toChar(next());
        position++;
        return value;
    }

    @Override
    public int readInt() throws JMSException {
        int value = JmsTypeConversion.toInt(next());
        position++;
        return value;
    }

    @Override
    public long readLong() throws JMSException {
        long value = JmsTypeConversion.toLong(next());
        position++;
        return value;
    }

    @Override
    public float readFloat() throws JMSException {
        float value = JmsTypeConversion.toFloat(next());
        position++;
        return value;
    }

    @Override
    public double readDouble() throws JMSException {
        double value = JmsTypeConversion.toDouble(next());
        position++;
        return value;
    }

    @Override
    public String readString() throws JMSException {
        String value = JmsTypeConversion.toText(next());
        position++;
        return value;
    }

    @Override
    public Object readObject() throws JMSException {
        Object value = JmsTypeConversion.defensiveCopy(next());
        position++;
        return value;
    }

    @Override
    public int readBytes(byte[] target) throws JMSException {
        byte[] source = JmsTypeConversion.toBytes(pieceOffset == NO_PIECE ? next() : values.get(position));
        if (source == null || pieceOffset == source.length) {
            endPieces();
            return -1;
        }
        int from = Math.max(0, pieceOffset);
        int length = Math.min(target.length, source.length - from);
        System.arraycopy(source, from, target, 0, length);
        pieceOffset = from + length;
        if (length < target.length) {
            endPieces();
        }
        return length;
    }

    private void endPieces() {
        pieceOffset = NO_PIECE;
        position++;
    }

    private Object next() throws JMSException {
        requireReadable();
        if (pieceOffset != NO_PIECE) {
            throw MessageExceptionFactory.invalid(
                    "previous byte array has not been read to its end: offset=" + pieceOffset);
        } else if (position >= decoded().size()) {
            throw MessageExceptionFactory.endOfBody(position, values.size());
        }
        return values.get(position);
    }

    private void requireReadable() throws JMSException {
        if (!isReadable) {
            throw MessageExceptionFactory.notReadable();
        }
    }

    private List<Object> decoded() throws JMSException {
        if (encoded != null) {
            List<Object> unnamed = new ArrayList<>();
            ReceivedValues.forEach(encoded, each -> unnamed.add(each.value()));
            values = unnamed;
            encoded = null;
        }
        return values;
    }

    @Override
    public void writeBoolean(boolean value) throws JMSException {
        write(value);
    }

    @Override
    public void writeByte(byte value) throws JMSException {
        write(value);
    }

    @Override
    public void writeShort(short value) throws JMSException {
        write(value);
    }

    @Override
    public void writeChar(char value) throws JMSException {
        write(value);
    }

    @Override
    public void writeInt(int value) throws JMSException {
        write(value);
    }

    @Override
    public void writeLong(long value) throws JMSException {
        write(value);
    }

    @Override
    public void writeFloat(float value) throws JMSException {
        write(value);
    }

    @Override
    public void writeDouble(double value) throws JMSException {
        write(value);
    }

    @Override
    public void writeString(String value) throws JMSException {
        write(value);
    }

    @Override
    public void writeBytes(byte[] value) throws JMSException {
        write(JmsTypeConversion.defensiveCopy(value));
    }

    @Override
    public void writeBytes(byte[] value, int offset, int length) throws JMSException {
        write(value == null ? null : new ByteArraySlice(value, offset, length).copy());
    }

    @Override
    public void writeObject(Object value) throws JMSException {
        write(JmsTypeConversion.requireValue(value));
    }

    private void write(Object value) throws JMSException {
        if (isReadable) {
            throw MessageExceptionFactory.notWriteable("body");
        }
        values.add(value);
    }

    @Override
    public void reset() {
        isReadable = true;
        position = 0;
        pieceOffset = NO_PIECE;
    }

    /** @throws jakarta.jms.MessageFormatException always: a stream has no type */
    @Override
    public <T> T getBody(Class<T> bodyType) throws JMSException {
        throw notAssignable(bodyType);
    }

    @Override
    @SuppressWarnings("rawtypes") // The interface has the raw type.
    public boolean isBodyAssignableTo(Class bodyType) {
        return false;
    }

    @Override
    BodyKind bodyKind() {
        return BodyKind.STREAM;
    }

    @Override
    void encodeBody(MessageWriter out) {
        if (encoded != null) {
            encoded.writeTo(out, MessagePart.BODY);
        } else {
            out.beginValues(MessagePart.BODY, values.size());
            values.forEach(value -> out.putValue(ByteArraySlice.EMPTY.array(), value));
            out.endValues();
        }
    }

    @Override
    void receiveBody(ByteArraySlice body) {
        encoded = body == null || body.isEmpty() ? null : body;
        reset();
    }

    @Override
    void dropBody() {
        encoded = null;
        values.clear();
        reset();
        isReadable = false;
    }
}
