package io.epona.server.message;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.jms.message.EponaMessage;
import io.epona.protocol.Protocol;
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

/** Prints browsed messages, one per line: a summary or, as JSON, their headers, properties and bodies. */
public final class BrowsedMessagePrinter {
    private static final int BODY_START_LENGTH = 80;

    /** @param body its start, which ends with three dots if there is more */
    private record SummaryRow(
            @Inline MessageHeadersRow headers,
            @Column(omit = IF_NULL) Object deadLetterCause,
            @Column(omit = IF_NULL) Object attempts,
            @Column(omit = IF_NULL) Object origin,
            String bodyKind,
            String body)
            implements Row {}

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
                out.println(KeyValueFormat.of(summaryOf(message)));
            }
        }
    }

    private static Row summaryOf(Message message) throws JMSException {
        Object origin = message.getObjectProperty("JMS_Epona_OriginalDestination");
        Object cause = message.getObjectProperty("JMS_Epona_DeadLetterCause");
        // A message keeps the properties of a dead letter when it returns.
        boolean isDeadLetter = cause != null
                && message.getJMSDestination() instanceof Queue queue
                && !uriOf(queue).equals(origin);
        return new SummaryRow(
                MessageHeadersRow.of(message),
                isDeadLetter ? cause : null,
                isDeadLetter ? message.getObjectProperty("JMS_Epona_DeliveryCount") : null,
                isDeadLetter ? origin : null,
                MessageDisplayFields.bodyKind(message),
                startOfBody(message));
    }

    /** A large body is not decoded, so that listing it takes no more heap than receiving it. */
    private static String startOfBody(Message message) throws JMSException {
        if (message instanceof EponaMessage own && own.receivedBodyLength() > Protocol.MAX_MESSAGE_LENGTH) {
            return "...";
        }
        String start = LazilyGeneratedText.join(MessageBodyFormat.of(message).truncate(BODY_START_LENGTH + 1));
        if (start.length() <= BODY_START_LENGTH) {
            return start;
        }
        boolean splitsPair = Character.isLowSurrogate(start.charAt(BODY_START_LENGTH));
        return start.substring(0, BODY_START_LENGTH - (splitsPair ? 1 : 0)) + "...";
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
