package io.epona.server.message;

import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import io.epona.server.text.LazilyGeneratedText;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Enumeration;
import java.util.Map;

/** Prints browsed messages, one per line: their headers or, as JSON, also their properties and bodies. */
public final class BrowsedMessagePrinter {
    private record MessageRow(
            @Inline MessageHeadersRow headers, Map<String, Object> properties, LazilyGeneratedText body)
            implements Row {}

    private BrowsedMessagePrinter() {}

    /** Prints at most {@code limit} messages. */
    public static void print(Enumeration<?> messages, long limit, boolean isJson, PrintWriter out)
            throws JMSException, IOException {
        for (long count = 0; count < limit && messages.hasMoreElements(); count++) {
            Message message = (Message) messages.nextElement();
            MessageHeadersRow headers = MessageHeadersRow.of(message);
            if (isJson) {
                JsonWriter.write(
                        new MessageRow(
                                headers, MessageDisplayFields.properties(message), MessageBodyFormat.of(message)),
                        out::write);
                out.println();
            } else {
                out.println(KeyValueFormat.of(headers));
            }
        }
    }
}
