package io.epona.server.message;

import io.epona.server.text.LazilyGeneratedText;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.Map;

/** Converts a message's properties and body to the values that commands and the console display. */
public final class MessageDisplayFields {
    private MessageDisplayFields() {}

    /** The properties, by name. */
    public static Map<String, Object> properties(Message message) throws JMSException {
        Map<String, Object> properties = new LinkedHashMap<>();
        Enumeration<?> names = message.getPropertyNames();
        while (names.hasMoreElements()) {
            String name = (String) names.nextElement();
            properties.put(name, message.getObjectProperty(name));
        }
        return properties;
    }

    /** Returns the body type as one word. */
    public static String bodyKind(Message message) {
        if (message instanceof TextMessage) {
            return "text";
        } else if (message instanceof BytesMessage) {
            return "bytes";
        } else if (message instanceof MapMessage) {
            return "map";
        } else if (message instanceof StreamMessage) {
            return "stream";
        }
        return message instanceof ObjectMessage ? "object" : "none";
    }

    /** The whole body as one string, see {@link MessageBodyFormat}. */
    public static String body(Message message) throws JMSException {
        return LazilyGeneratedText.join(MessageBodyFormat.of(message));
    }
}
