package io.epona.jms.message;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.wire.BodyKind;
import jakarta.jms.JMSException;
import jakarta.jms.ObjectMessage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;

/**
 * A message whose body is a serialized object, or null. Not thread-safe.
 *
 * <p>The object is serialized when it is set, so later changes to it do not affect the message, and each
 * {@link #getObject} returns a new copy. A received object is deserialized only if the decoder's
 * {@link DeserializationFilter} allows all its classes; an object that was set in this process is not filtered.
 */
public final class EponaObjectMessage extends EponaMessage implements ObjectMessage {
    /** Null if there is no object. */
    private ByteArraySlice serialised;

    /** Null if the object was set in this process. */
    private DeserializationFilter filter;

    public EponaObjectMessage() {}

    /** Creates a message for the decoder to fill. */
    EponaObjectMessage(DeserializationFilter filter) {
        this.filter = filter;
    }

    /** @throws jakarta.jms.MessageFormatException if the object cannot be serialised */
    @Override
    public void setObject(Serializable object) throws JMSException {
        requireWriteableBody();
        filter = null;
        serialised = object == null ? null : serialise(object);
    }

    private static ByteArraySlice serialise(Serializable object) throws JMSException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(object);
        } catch (IOException | RuntimeException | StackOverflowError | LinkageError | AssertionError e) {
            // A custom writeObject may throw anything, and deep nesting may overflow the stack.
            throw MessageExceptionFactory.invalid(
                    "object cannot be serialised: class=" + object.getClass().getName() + " cause=" + e, e);
        }
        return ByteArraySlice.of(bytes.toByteArray());
    }

    /** @throws jakarta.jms.MessageFormatException if the filter rejects a class, or deserialization fails */
    @Override
    public Serializable getObject() throws JMSException {
        if (serialised == null) {
            return null;
        } else if (filter != null && filter.refusesAll()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_MESSAGE, "this application refuses all objects: objectClasses=!*");
        }
        DeserializationFilter.Check check = filter == null ? null : filter.check(serialised.length());
        try (ContextLoaderObjectInputStream in = new ContextLoaderObjectInputStream(bytes(), check)) {
            return (Serializable) in.readObject();
        } catch (IOException
                | ClassNotFoundException
                | RuntimeException
                | StackOverflowError
                | LinkageError
                | AssertionError e) {
            if (check != null && check.rejection() != null) {
                throw MessageExceptionFactory.invalid(check.rejection(), e);
            }
            throw MessageExceptionFactory.invalid("object cannot be deserialised: cause=" + e, e);
        }
    }

    /** A copy of the object's serialized form, for forwarding it without its classes; null if there is no object. */
    public byte[] serializedObject() {
        return serialised == null ? null : serialised.copy();
    }

    /** Sets the serialized form. Unlike a received one, {@link #getObject} deserializes it without a filter. */
    public void setSerializedObject(byte[] bytes) throws JMSException {
        requireWriteableBody();
        filter = null;
        serialised = bytes == null ? null : ByteArraySlice.of(bytes.clone());
    }

    private ByteArrayInputStream bytes() {
        return new ByteArrayInputStream(serialised.array(), serialised.offset(), serialised.length());
    }

    @Override
    public <T> T getBody(Class<T> bodyType) throws JMSException {
        Serializable object = getObject();
        if (object != null && !bodyType.isInstance(object)) {
            throw notAssignable(bodyType);
        }
        return bodyType.cast(object);
    }

    @Override
    @SuppressWarnings("rawtypes") // The interface has the raw type.
    public boolean isBodyAssignableTo(Class bodyType) {
        try {
            return serialised == null || bodyType.isInstance(getObject());
        } catch (JMSException e) {
            // The specification: an object that cannot be deserialised is assignable to nothing.
            return false;
        }
    }

    @Override
    BodyKind bodyKind() {
        return BodyKind.OBJECT;
    }

    private boolean hasBody() {
        return serialised != null;
    }

    @Override
    long minBodyLength() {
        return serialised == null ? 0 : serialised.length();
    }

    @Override
    void encodeBody(MessageWriter out) {
        if (serialised != null) {
            serialised.writeTo(out, MessagePart.BODY);
        }
    }

    @Override
    void receiveBody(ByteArraySlice body) {
        serialised = body;
    }

    @Override
    void dropBody() {
        serialised = null;
    }
}
