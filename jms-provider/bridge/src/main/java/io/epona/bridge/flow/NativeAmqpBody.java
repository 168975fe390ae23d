package io.epona.bridge.flow;

import io.epona.bridge.flow.MessageBody.Kind;
import io.epona.bridge.provider.AmqpSections;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageFormatException;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.messaging.AmqpSequence;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.messaging.ApplicationProperties;
import org.apache.qpid.protonj2.types.messaging.Data;
import org.apache.qpid.protonj2.types.messaging.Properties;

/**
 * Finds the body of an AMQP message that ActiveMQ Classic has stored in its native form: a bytes message of all encoded
 * sections, with copies of the headers and properties. Only Classic would unwrap that for its AMQP consumers.
 */
final class NativeAmqpBody {
    /** The boolean property that marks such a message. */
    static final String FLAG_PROPERTY = "JMS_AMQP_NATIVE";

    private static final String OBJECT_TYPE = "application/x-java-serialized-object";

    private NativeAmqpBody() {}

    /** @throws MessageFormatException if a JMS message cannot hold all of it */
    static MessageBody decode(byte[] encoded, Message stored) throws JMSException {
        ByteArrayOutputStream data = new ByteArrayOutputStream();
        List<Object> sequence = null;
        Object value = null;
        Kind binaryKind = Kind.BYTES;
        for (Object section : AmqpSections.decode(encoded)) {
            switch (section) {
                case Data part -> {
                    data.writeBytes(part.getValue() == null ? new byte[0] : part.getValue());
                    value = data;
                }
                case AmqpSequence<?> part -> {
                    sequence = sequence == null ? new ArrayList<>() : sequence;
                    sequence.addAll(part.getValue());
                    value = sequence;
                }
                case AmqpValue<?> whole -> value = whole.getValue();
                case Properties properties -> {
                    requireCopied(stored, "JMS_AMQP_PROPERTIES", true);
                    binaryKind = OBJECT_TYPE.equals(properties.getContentType()) ? Kind.OBJECT : Kind.BYTES;
                }
                case ApplicationProperties properties
                when properties.getValue() != null -> {
                    for (Map.Entry<String, Object> property :
                            properties.getValue().entrySet()) {
                        requireCopied(stored, property.getKey(), property.getValue());
                    }
                }
                case null, default -> {}
            }
        }
        return bodyOf(value == data ? data.toByteArray() : AmqpSections.plain(value), binaryKind);
    }

    /** The transformer {@code raw} copies nothing, and none copies a binary value as it is. */
    private static void requireCopied(Message stored, String name, Object value) throws JMSException {
        boolean isLacking = value != null && !name.startsWith("JMSX") && !stored.propertyExists(name);
        if (isLacking || value instanceof Binary) {
            throw new MessageFormatException("Classic has no JMS form of an AMQP property: name=" + name);
        }
    }

    /** The target rejects the entries and values that JMS does not allow. */
    private static MessageBody bodyOf(Object value, Kind binaryKind) throws MessageFormatException {
        return switch (value) {
            case null -> new MessageBody(Kind.NONE, null);
            case String text -> new MessageBody(Kind.TEXT, text);
            case byte[] bytes -> new MessageBody(binaryKind, bytes);
            case List<?> values ->
                new MessageBody(
                        Kind.STREAM, values.stream().map(AmqpSections::plain).toList());
            case Map<?, ?> entries -> {
                Map<Object, Object> map = new LinkedHashMap<>();
                entries.forEach((key, each) -> map.put(key, AmqpSections.plain(each)));
                yield new MessageBody(Kind.MAP, map);
            }
            default ->
                throw new MessageFormatException(
                        "AMQP body has no JMS form: class=" + value.getClass().getSimpleName());
        };
    }
}
