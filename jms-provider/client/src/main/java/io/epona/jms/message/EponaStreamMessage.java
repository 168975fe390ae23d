package io.epona.jms.message;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.message.StreamValues;
import io.epona.protocol.message.UnencodableMessageException;
import io.epona.protocol.message.ValueReader;
import io.epona.protocol.wire.BodyKind;
import jakarta.jms.JMSException;
import jakarta.jms.StreamMessage;

/**
 * A message whose body is a sequence of values: write-only until {@link #reset}, then read-only until {@link
 * #clearBody}. Not thread-safe.
 *
 * <p>A read that throws does not advance the position, so the value can be read as another type.
 */
public final class EponaStreamMessage extends EponaMessage implements StreamMessage {
    /** The body of a received message; otherwise empty. */
    private ByteArraySlice received = ByteArraySlice.EMPTY;

    /** Null until a value is written. */
    private StreamValues written;

    private boolean isReadable;

    /** Null until a value is read. It is at the value that is read next, or at the one before. */
    private ValueReader reader;

    /** The index of the value that is read next. */
    private int position;

    /** The index of the value that the reader is at. */
    private int readerPosition;

    /** The byte array value that is being read in pieces; otherwise null. */
    private byte[] partlyRead;

    private int pieceOffset;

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
        Object value = next();
        position++;
        return value;
    }

    @Override
    public int readBytes(byte[] target) throws JMSException {
        boolean isFirstPiece = partlyRead == null;
        if (isFirstPiece) {
            partlyRead = JmsTypeConversion.toBytes(next());
            pieceOffset = 0;
        }
        if (partlyRead == null || !isFirstPiece && pieceOffset == partlyRead.length) {
            endPieces();
            return -1;
        }
        int length = Math.min(target.length, partlyRead.length - pieceOffset);
        System.arraycopy(partlyRead, pieceOffset, target, 0, length);
        pieceOffset += length;
        if (length < target.length) {
            endPieces();
        }
        return length;
    }

    private void endPieces() {
        partlyRead = null;
        position++;
    }

    /** Decodes the value at the position. The message keeps no reference to it. */
    private Object next() throws JMSException {
        requireReadable();
        if (partlyRead != null) {
            throw MessageExceptionFactory.invalid(
                    "previous byte array has not been read to its end: offset=" + pieceOffset);
        }
        if (reader == null) {
            reader = written == null ? ReceivedValues.checkedReader(received) : written.reader();
            readerPosition = -1;
        }
        if (readerPosition < position && !reader.next()) {
            throw MessageExceptionFactory.endOfBody(position, position);
        }
        readerPosition = position;
        return reader.value();
    }

    private void requireReadable() throws JMSException {
        if (!isReadable) {
            throw MessageExceptionFactory.notReadable();
        }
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
        write(value);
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
        if (written == null) {
            written = new StreamValues();
        }
        try {
            written.add(value);
        } catch (UnencodableMessageException e) {
            throw JmsExceptionFactory.of(e.code(), e.getMessage());
        }
    }

    @Override
    public void reset() {
        isReadable = true;
        reader = null;
        position = 0;
        partlyRead = null;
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
        if (!received.isEmpty()) {
            received.writeTo(out, MessagePart.BODY);
        } else {
            (written == null ? new StreamValues() : written).writeTo(out);
        }
    }

    @Override
    void receiveBody(ByteArraySlice body) {
        received = body == null ? ByteArraySlice.EMPTY : body;
        reset();
    }

    @Override
    void dropBody() {
        received = ByteArraySlice.EMPTY;
        written = null;
        reset();
        isReadable = false;
    }
}
