package io.epona.bridge.provider;

import io.epona.jms.message.EponaObjectMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageEOFException;
import jakarta.jms.MessageFormatException;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import jakarta.jms.StreamMessage;

/** A client of which only the specification is known. */
record StandardProvider(ForeignClient client) implements ForeignProvider {
    @Override
    public byte[] untypedBody(Message message, Session session) throws JMSException {
        if (ClassicBodies.isClassic(message)) {
            return ClassicBodies.untyped(message);
        } else if (hasBody(message, session)
                || JavaxAdapter.unwrap(message).getClass().getSimpleName().endsWith("BlobMessage")) {
            throw new MessageFormatException("body has none of the types of JMS");
        }
        return null;
    }

    @Override
    public boolean isTruncated(StreamMessage message, MessageEOFException end) throws JMSException {
        return ClassicBodies.isClassic(message) && ClassicBodies.isTruncation(end);
    }

    private boolean hasBody(Message message, Session session) throws JMSException {
        try {
            return message.getBody(Object.class) != null;
        } catch (UnsupportedOperationException | AbstractMethodError _) {
            // JMS 1.1 has no way to ask. Even the class that createMessage returns may carry a proprietary body.
            Class<?> type = JavaxAdapter.unwrap(message).getClass();
            if (type != JavaxAdapter.unwrap(session.createMessage()).getClass()) {
                throw new MessageFormatException("message may have a body that JMS 1.1 cannot read, since its class is"
                        + " not that of a plain message: class=" + type.getName());
            } else if (!settings().assumesNoBody()) {
                throw new MessageFormatException("message may have a body that JMS 1.1 cannot read; if its producer"
                        + " sends none, use --assume-no-body");
            }
            return false;
        }
    }

    @Override
    public byte[] serializedObject(ObjectMessage message) throws JMSException {
        requireDeserialization();
        EponaObjectMessage copy = new EponaObjectMessage();
        copy.setObject(client.withLoader(message::getObject));
        return copy.serializedObject();
    }

    @Override
    public void setSerializedObject(ObjectMessage message, byte[] bytes) throws JMSException {
        requireDeserialization();
        EponaObjectMessage copy = new EponaObjectMessage();
        copy.setSerializedObject(bytes);
        message.setObject(client.withLoader(copy::getObject));
    }

    private void requireDeserialization() throws MessageFormatException {
        if (!settings().deserializes()) {
            throw new MessageFormatException("object body would have to be deserialized, which needs --deserialize");
        }
    }
}
