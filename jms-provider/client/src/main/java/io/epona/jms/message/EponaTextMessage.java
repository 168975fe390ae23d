package io.epona.jms.message;

import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.message.MessageWriter;
import io.epona.protocol.wire.BodyKind;
import jakarta.jms.JMSException;
import jakarta.jms.TextMessage;

/** A message whose body is text, or null. Not thread-safe. */
public final class EponaTextMessage extends EponaMessage implements TextMessage {
    /** The received body until it is decoded; otherwise null. */
    private ByteArraySlice encoded;

    private String text;

    public EponaTextMessage() {}

    @Override
    public String getText() {
        if (encoded != null) {
            text = encoded.text();
            encoded = null;
        }
        return text;
    }

    @Override
    public void setText(String newText) throws JMSException {
        requireWriteableBody();
        text = newText;
    }

    @Override
    public <T> T getBody(Class<T> bodyType) throws JMSException {
        if (!isBodyAssignableTo(bodyType)) {
            throw notAssignable(bodyType);
        }
        return hasBody() ? bodyType.cast(getText()) : null;
    }

    @Override
    @SuppressWarnings("rawtypes") // The interface has the raw type.
    public boolean isBodyAssignableTo(Class bodyType) {
        return !hasBody() || bodyType.isInstance("");
    }

    @Override
    BodyKind bodyKind() {
        return BodyKind.TEXT;
    }

    private boolean hasBody() {
        return encoded != null || text != null;
    }

    @Override
    long minBodyLength() {
        return text == null ? 0 : text.length();
    }

    @Override
    void encodeBody(MessageWriter out) {
        if (encoded != null) {
            encoded.writeTo(out, MessagePart.BODY);
        } else {
            out.putText(MessagePart.BODY, text);
        }
    }

    @Override
    void receiveBody(ByteArraySlice body) {
        encoded = body;
    }

    @Override
    void dropBody() {
        encoded = null;
        text = null;
    }
}
