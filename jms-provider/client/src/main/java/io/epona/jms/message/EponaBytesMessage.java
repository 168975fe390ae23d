package io.epona.jms.message;

import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.message.TypedValueCodec;
import io.epona.protocol.wire.BodyKind;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;

/**
 * A message whose body is a sequence of bytes: write-only until {@link #reset}, then read-only until {@link
 * #clearBody}. Not thread-safe.
 *
 * <p>Numbers are big-endian. A read that throws does not advance the position. A received body is read in place,
 * without a copy.
 */
public final class EponaBytesMessage extends EponaMessage implements BytesMessage {
    private static final int INITIAL_CAPACITY = 64;
    private static final VarHandle SHORT = MethodHandles.byteArrayViewVarHandle(short[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    /** The body starts at {@link #start}. The array is append-only, because pending sends refer to it. */
    private byte[] content = ByteArraySlice.EMPTY.array();

    private int start;
    private int length;
    private int position;
    private boolean isReadable;

    public EponaBytesMessage() {}

    @Override
    public long getBodyLength() throws JMSException {
        requireReadable();
        return length;
    }

    @Override
    public boolean readBoolean() throws JMSException {
        return readByte() != 0;
    }

    @Override
    public byte readByte() throws JMSException {
        return content[advance(Byte.BYTES)];
    }

    @Override
    public int readUnsignedByte() throws JMSException {
        return Byte.toUnsignedInt(readByte());
    }

    @Override
    public short readShort() throws JMSException {
        return (short) SHORT.get(content, advance(Short.BYTES));
    }

    @Override
    public int readUnsignedShort() throws JMSException {
        return Short.toUnsignedInt(readShort());
    }

    @Override
    public char readChar() throws JMSException {
        return (char) readShort();
    }

    @Override
    public int readInt() throws JMSException {
        return (int) INT.get(content, advance(Integer.BYTES));
    }

    @Override
    public long readLong() throws JMSException {
        return (long) LONG.get(content, advance(Long.BYTES));
    }

    @Override
    public float readFloat() throws JMSException {
        return Float.intBitsToFloat(readInt());
    }

    @Override
    public double readDouble() throws JMSException {
        return Double.longBitsToDouble(readLong());
    }

    @Override
    public String readUTF() throws JMSException {
        int encodedLength = Short.BYTES + Short.toUnsignedInt(peekShort());
        requireRemaining(encodedLength);
        try {
            String text =
                    new DataInputStream(new ByteArrayInputStream(content, start + position, encodedLength)).readUTF();
            position += encodedLength;
            return text;
        } catch (EOFException e) {
            throw MessageExceptionFactory.endOfBody(position, length);
        } catch (IOException e) {
            throw MessageExceptionFactory.invalid(
                    "body has no valid UTF string at this position: position=" + position, e);
        }
    }

    private short peekShort() throws JMSException {
        requireReadable();
        requireRemaining(Short.BYTES);
        return (short) SHORT.get(content, start + position);
    }

    @Override
    public int readBytes(byte[] target) throws JMSException {
        return readBytes(target, target.length);
    }

    @Override
    public int readBytes(byte[] target, int targetLength) throws JMSException {
        requireReadable();
        Objects.checkFromIndexSize(0, targetLength, target.length);
        if (position == length) {
            return -1;
        }
        int count = Math.min(targetLength, length - position);
        System.arraycopy(content, start + position, target, 0, count);
        position += count;
        return count;
    }

    /** Advances the read position, and returns the index of the skipped bytes in {@link #content}. */
    private int advance(int count) throws JMSException {
        requireReadable();
        requireRemaining(count);
        int from = start + position;
        position += count;
        return from;
    }

    private void requireReadable() throws JMSException {
        if (!isReadable) {
            throw MessageExceptionFactory.notReadable();
        }
    }

    private void requireRemaining(int count) throws JMSException {
        if (count > length - position) {
            throw MessageExceptionFactory.endOfBody(position, length);
        }
    }

    @Override
    public void writeBoolean(boolean value) throws JMSException {
        writeByte((byte) (value ? 1 : 0));
    }

    @Override
    public void writeByte(byte value) throws JMSException {
        int at = extend(Byte.BYTES);
        content[at] = value;
    }

    @Override
    public void writeShort(short value) throws JMSException {
        int at = extend(Short.BYTES);
        SHORT.set(content, at, value);
    }

    @Override
    public void writeChar(char value) throws JMSException {
        writeShort((short) value);
    }

    @Override
    public void writeInt(int value) throws JMSException {
        int at = extend(Integer.BYTES);
        INT.set(content, at, value);
    }

    @Override
    public void writeLong(long value) throws JMSException {
        int at = extend(Long.BYTES);
        LONG.set(content, at, value);
    }

    @Override
    public void writeFloat(float value) throws JMSException {
        writeInt(Float.floatToIntBits(value));
    }

    @Override
    public void writeDouble(double value) throws JMSException {
        writeLong(Double.doubleToLongBits(value));
    }

    /** @throws jakarta.jms.MessageFormatException if the text is longer than 65535 bytes in modified UTF-8 */
    @Override
    public void writeUTF(String value) throws JMSException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            new DataOutputStream(bytes).writeUTF(value);
        } catch (IOException e) {
            throw MessageExceptionFactory.invalid("text is too long for writeUTF: length=" + value.length(), e);
        }
        writeBytes(bytes.toByteArray());
    }

    @Override
    public void writeBytes(byte[] value) throws JMSException {
        writeBytes(value, 0, value.length);
    }

    @Override
    public void writeBytes(byte[] value, int offset, int count) throws JMSException {
        Objects.checkFromIndexSize(offset, count, value.length);
        int at = extend(count);
        System.arraycopy(value, offset, content, at, count);
    }

    @Override
    public void writeObject(Object value) throws JMSException {
        Objects.requireNonNull(value, "value");
        switch (TypedValueCodec.kindOf(value)) {
            case BOOLEAN -> writeBoolean((Boolean) value);
            case BYTE -> writeByte((Byte) value);
            case SHORT -> writeShort((Short) value);
            case CHAR -> writeChar((Character) value);
            case INT -> writeInt((Integer) value);
            case LONG -> writeLong((Long) value);
            case FLOAT -> writeFloat((Float) value);
            case DOUBLE -> writeDouble((Double) value);
            case TEXT -> writeUTF((String) value);
            case BYTES -> writeBytes((byte[]) value);
            default -> JmsTypeConversion.requireValue(value);
        }
    }

    /** Extends the body, and returns the offset of the new bytes. */
    private int extend(int count) throws JMSException {
        if (isReadable) {
            throw MessageExceptionFactory.notWriteable("body");
        }
        int at = length;
        int end = Math.addExact(at, count);
        if (end > content.length) {
            // A doubled length that overflows is negative, and loses.
            content = Arrays.copyOf(content, Math.max(end, Math.max(INITIAL_CAPACITY, 2 * content.length)));
        }
        length = end;
        return at;
    }

    @Override
    public void reset() {
        isReadable = true;
        position = 0;
    }

    /** Resets the message before and after, as the specification demands: it is readable from its start afterwards. */
    @Override
    public <T> T getBody(Class<T> bodyType) throws JMSException {
        reset();
        if (!isBodyAssignableTo(bodyType)) {
            throw notAssignable(bodyType);
        } else if (length == 0) {
            return null;
        }
        return bodyType.cast(Arrays.copyOfRange(content, start, start + length));
    }

    @Override
    @SuppressWarnings("rawtypes") // The interface has the raw type.
    public boolean isBodyAssignableTo(Class bodyType) {
        return length == 0 || bodyType == byte[].class || bodyType == Object.class;
    }

    @Override
    BodyKind bodyKind() {
        return BodyKind.BYTES;
    }

    @Override
    long minBodyLength() {
        return length;
    }

    @Override
    void encodeBody(MessageWriter out) {
        out.put(MessagePart.BODY, content, start, length);
    }

    @Override
    void receiveBody(ByteArraySlice body) {
        if (body != null) {
            content = body.array();
            start = body.offset();
            length = body.length();
        }
        reset();
    }

    @Override
    void dropBody() {
        content = ByteArraySlice.EMPTY.array();
        start = 0;
        length = 0;
        position = 0;
        isReadable = false;
    }
}
