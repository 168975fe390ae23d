package io.epona.server.message;

import io.epona.jms.message.EponaObjectMessage;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.LazilyGeneratedText;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.MessageEOFException;
import jakarta.jms.StreamMessage;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The body of a message as text. It is streamed, because escaping can make it six times the size of the message. */
public final class MessageBodyFormat {
    /** A multiple of three, so that only the last block is padded. */
    private static final int BASE64_BLOCK = 3 * 1024;

    private MessageBodyFormat() {}

    /**
     * Returns text unchanged, bytes and a serialized object in Base64, a map as a JSON object, a stream as a JSON
     * array, and an empty text if there is no body.
     */
    public static LazilyGeneratedText of(Message message) throws JMSException {
        if (message instanceof TextMessage text) {
            return LazilyGeneratedText.of(text.getText() == null ? "" : text.getText());
        }
        if (message instanceof BytesMessage bytes) {
            byte[] body = new byte[Math.toIntExact(bytes.getBodyLength())];
            bytes.readBytes(body);
            return base64(body);
        }
        if (message instanceof MapMessage map) {
            return object(map);
        }
        if (message instanceof StreamMessage stream) {
            return array(stream);
        }
        // An object is never deserialized, because that could run untrusted code.
        byte[] serialized = message instanceof EponaObjectMessage object ? object.serializedObject() : null;
        return serialized == null ? LazilyGeneratedText.of("") : base64(serialized);
    }

    private static LazilyGeneratedText base64(byte[] bytes) {
        return out -> {
            for (int start = 0; start < bytes.length; start += BASE64_BLOCK) {
                byte[] block = Arrays.copyOfRange(bytes, start, Math.min(bytes.length, start + BASE64_BLOCK));
                out.write(Base64.getEncoder().encodeToString(block));
            }
        };
    }

    private static LazilyGeneratedText object(MapMessage message) throws JMSException {
        Map<String, Object> members = new LinkedHashMap<>();
        Enumeration<?> names = message.getMapNames();
        while (names.hasMoreElements()) {
            String name = (String) names.nextElement();
            members.put(name, jsonValue(message.getObject(name)));
        }
        return out -> JsonWriter.write(members, out);
    }

    private static LazilyGeneratedText array(StreamMessage message) throws JMSException {
        List<Object> values = new ArrayList<>();
        boolean isEnded = false;
        while (!isEnded) {
            try {
                values.add(jsonValue(message.readObject()));
            } catch (MessageEOFException _) {
                isEnded = true;
            }
        }
        return out -> JsonWriter.write(values, out);
    }

    private static Object jsonValue(Object value) {
        return value instanceof byte[] bytes ? base64(bytes) : value;
    }
}
