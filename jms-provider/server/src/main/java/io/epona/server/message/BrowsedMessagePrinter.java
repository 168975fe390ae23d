package io.epona.server.message;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import io.epona.server.text.LazilyGeneratedText;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Enumeration;
import java.util.Map;

/** Prints browsed messages, one per line: their headers or, as JSON, also their properties and bodies. */
public final class BrowsedMessagePrinter {
    private record MessageRow(
            @Inline MessageHeadersRow headers,
            @Column(omit = IF_NULL) String replyTo,
            Map<String, Object> properties,
            String bodyKind,
            @Column(omit = IF_NULL) LazilyGeneratedText body)
            implements Row {}

    private BrowsedMessagePrinter() {}

    /** Prints at most {@code limit} messages. */
    public static void print(Enumeration<?> messages, long limit, boolean isJson, PrintWriter out)
            throws JMSException, IOException {
        for (long count = 0; count < limit && messages.hasMoreElements(); count++) {
            Message message = (Message) messages.nextElement();
            if (isJson) {
                JsonWriter.write(rowOf(message), out::write);
                out.println();
            } else {
                out.println(KeyValueFormat.of(MessageHeadersRow.of(message)));
            }
        }
    }

    /** A message with its headers, properties and body. A null text has no body field, as in an export. */
    static Row rowOf(Message message) throws JMSException {
        return new MessageRow(
                MessageHeadersRow.of(message),
                uriOf(message.getJMSReplyTo()),
                MessageDisplayFields.properties(message),
                MessageDisplayFields.bodyKind(message),
                message instanceof TextMessage text && text.getText() == null ? null : MessageBodyFormat.of(message));
    }

    private static String uriOf(Destination destination) throws JMSException {
        if (destination instanceof Topic topic) {
            return "topic://" + topic.getTopicName();
        }
        return destination instanceof Queue queue ? "queue://" + queue.getQueueName() : null;
    }
}
