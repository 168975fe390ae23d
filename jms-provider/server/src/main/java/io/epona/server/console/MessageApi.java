package io.epona.server.console;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MessageCount;
import io.epona.jms.admin.MessagesHandled;
import io.epona.jms.admin.Replay;
import io.epona.jms.admin.Shards;
import io.epona.jms.message.EponaMessage;
import io.epona.protocol.Protocol;
import io.epona.protocol.SelectorLiteral;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.protocol.text.TimeArgumentParser;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.http.HttpSessionPool;
import io.epona.server.http.HttpUserBrokerConnection;
import io.epona.server.message.BrowsableQueueCheck;
import io.epona.server.message.DeadLetterReturnRow;
import io.epona.server.message.MessageBodyFormat;
import io.epona.server.message.MessageDisplayFields;
import io.epona.server.message.MessageHeadersRow;
import io.epona.server.shell.BulkOperationResult;
import io.epona.server.shell.DestinationUriParser;
import io.epona.server.text.LazilyGeneratedText;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** The API handlers that browse, count, purge, move and replay a queue's messages, and browse a subscription's. */
final class MessageApi {
    private static final int DEFAULT_MESSAGES = 20;
    private static final int MAX_MESSAGES = 1_000;
    /** Browsing to an offset reads all earlier messages. */
    private static final int MAX_OFFSET = 100_000;

    private static final int MAX_LIMIT = 999_999_999;
    private static final int DEFAULT_BODY = 10_000;
    private static final int MAX_BODY = 32 * 1024 * 1024;

    /** Decoding UTF-8 briefly takes up to nine times the size of a message, so only one thread does it at a time. */
    private final Object decoding = new Object();

    HttpHandlerResponse list(HttpHandlerRequest request) throws HttpException, JMSException {
        String queue = DestinationUriParser.queueName(request.require("queue"));
        MessagePage page = page(request);
        String selector = selector(request);
        HttpUserBrokerConnection httpUserBrokerConnection = request.connection();
        BrowsableQueueCheck.require(httpUserBrokerConnection.admin(), queue);
        Shards shards = httpUserBrokerConnection.admin().shards();
        if (!shards.addresses().isEmpty()) {
            return HttpHandlerResponse.rows(rows -> write(shards.browse(queue, selector), page, rows));
        }
        return HttpHandlerResponse.rows(rows -> {
            try (HttpSessionPool.Lease lease =
                    httpUserBrokerConnection.sessions().acquire()) {
                Session session = lease.session();
                Map<String, Object> rest;
                try (QueueBrowser browser =
                        session.createBrowser(session.createQueue(queue), selector.isEmpty() ? null : selector)) {
                    rest = write(browser.getEnumeration(), page, rows);
                }
                lease.onSucceeded();
                return rest;
            }
        });
    }

    HttpHandlerResponse listOfSubscription(HttpHandlerRequest request) throws HttpException, JMSException {
        String name = request.require("subscription");
        MessagePage page = page(request);
        Enumeration<Message> messages = request.connection()
                .admin()
                .durableSubscriptions()
                .browse(request.text("clientId", ""), name, selector(request));
        return HttpHandlerResponse.rows(rows -> write(messages, page, rows));
    }

    /** The part of the browsed messages that a request asks for. */
    private record MessagePage(int offset, int limit, int bodyLimit) {}

    private static MessagePage page(HttpHandlerRequest request) throws HttpException {
        return new MessagePage(
                request.number("offset", 0, MAX_OFFSET),
                request.number("limit", DEFAULT_MESSAGES, MAX_MESSAGES),
                request.number("bodyLimit", DEFAULT_BODY, MAX_BODY));
    }

    /** @return the fields that follow the rows */
    private Map<String, Object> write(Enumeration<?> messages, MessagePage page, Consumer<Object> rows)
            throws JMSException, IOException {
        for (int i = 0; i < page.offset() && messages.hasMoreElements(); i++) {
            messages.nextElement();
        }
        for (int i = 0; i < page.limit() && messages.hasMoreElements(); i++) {
            rows.accept(row((Message) messages.nextElement(), page.bodyLimit()));
        }
        return Map.of("more", messages.hasMoreElements());
    }

    private record MessageRow(
            @Inline MessageHeadersRow headers,
            Map<String, Object> properties,
            Map<String, NumericProperty> numericProperties,
            String bodyKind,
            long bodyLength,
            LazilyGeneratedText body)
            implements Row {}

    private record NumericProperty(String type, String value) implements Row {}

    private MessageRow row(Message message, int bodyLimit) throws JMSException, IOException {
        MessageHeadersRow headers = MessageHeadersRow.of(message);
        int encodedLength = message instanceof EponaMessage own ? own.receivedBodyLength() : 0;
        // The broker's heap has no room to decode a longer body, which is shown as truncated to nothing.
        boolean isDecoded = encodedLength <= Protocol.MAX_MESSAGE_LENGTH + Protocol.MAX_MESSAGE_GROWTH;
        LazilyGeneratedText body;
        Map<String, Object> properties;
        synchronized (decoding) {
            properties = MessageDisplayFields.properties(message);
            body = isDecoded ? MessageBodyFormat.of(message) : LazilyGeneratedText.of("");
        }
        return new MessageRow(
                headers,
                properties,
                numeric(properties),
                MessageDisplayFields.bodyKind(message),
                isDecoded ? body.length() : encodedLength,
                body.truncate(bodyLimit));
    }

    /** Repeats numbers as text with their JMS type, because many JSON parsers round a long, and JSON has no NaN. */
    private static Map<String, NumericProperty> numeric(Map<String, Object> properties) {
        Map<String, NumericProperty> numeric = new LinkedHashMap<>();
        properties.forEach((name, value) -> {
            if (value instanceof Number) {
                String type =
                        value instanceof Integer ? "int" : value.getClass().getSimpleName();
                numeric.put(name, new NumericProperty(type.toLowerCase(Locale.ROOT), value.toString()));
            }
        });
        return numeric;
    }

    /** Returns the selector for a request: by message ID, as given, or empty for all messages. */
    static String selector(HttpHandlerRequest request) {
        String id = request.text("id", "");
        return id.isEmpty() ? request.text("selector", "") : "JMSMessageID = " + SelectorLiteral.of(id);
    }

    /** Like {@link #selector}, but rejects a request with both an ID and a selector. */
    static String selectorOfChange(HttpHandlerRequest request) throws HttpException {
        if (!request.all("id").isEmpty() && !request.all("selector").isEmpty()) {
            throw new HttpException(HttpException.BAD_REQUEST, "give id or selector, not both");
        }
        return selector(request);
    }

    HttpHandlerResponse purge(HttpHandlerRequest request) throws HttpException, JMSException {
        String queue = DestinationUriParser.queueName(request.require("queue"));
        EponaAdmin admin = request.connection().admin();
        String selector = selectorOfChange(request);
        OptionalLong last = lastMessage(request);
        return handled(
                "purged",
                last.isPresent()
                        ? admin.purgeUpTo(queue, selector, limit(request), last.getAsLong())
                        : admin.purge(queue, selector, limit(request), _ -> {}));
    }

    /** Where the count has ended to which a purge is limited. */
    static OptionalLong lastMessage(HttpHandlerRequest request) throws HttpException {
        String text = request.text("lastMessage", "");
        if (!text.matches("\\d{0,18}")) {
            throw new HttpException(HttpException.BAD_REQUEST, "parameter must come from a count: lastMessage=" + text);
        }
        return text.isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(text));
    }

    /** The most messages that a purge may remove. */
    static long limit(HttpHandlerRequest request) throws HttpException {
        return request.all("limit").isEmpty() ? EponaAdmin.NO_LIMIT : request.number("limit", 0, MAX_LIMIT);
    }

    HttpHandlerResponse count(HttpHandlerRequest request) throws HttpException, JMSException {
        String queue = DestinationUriParser.queueName(request.require("queue"));
        return counted(request.connection().admin().count(queue, request.text("selector", "")));
    }

    private record Count(long messages, long inFlight, String lastMessage) implements Row {}

    static HttpHandlerResponse counted(MessageCount found) {
        return HttpHandlerResponse.json(
                new Count(found.messages(), found.inFlight(), Long.toString(found.lastMessage())));
    }

    HttpHandlerResponse move(HttpHandlerRequest request) throws HttpException, JMSException {
        String queue = DestinationUriParser.queueName(request.require("queue"));
        String target = DestinationUriParser.queueName(request.require("target"));
        EponaAdmin admin = request.connection().admin();
        return handled("moved", admin.move(queue, target, selectorOfChange(request), EponaAdmin.NO_LIMIT, _ -> {}));
    }

    HttpHandlerResponse sendBack(HttpHandlerRequest request) throws HttpException, JMSException {
        String queue = DestinationUriParser.queueName(request.require("queue"));
        EponaAdmin admin = request.connection().admin();
        return HttpHandlerResponse.json(DeadLetterReturnRow.of(
                admin.returnDeadLetters(queue, selectorOfChange(request), EponaAdmin.NO_LIMIT, _ -> {})));
    }

    HttpHandlerResponse replay(HttpHandlerRequest request) throws HttpException, JMSException {
        String queue = DestinationUriParser.queueName(request.require("queue"));
        Instant now = InstantSource.system().instant();
        String end = request.text("to", "");
        Replay replay;
        try {
            replay = new Replay(
                    true,
                    queue,
                    TimeArgumentParser.parse(request.require("from"), now),
                    end.isEmpty() ? null : TimeArgumentParser.parse(end, now),
                    request.text("selector", ""),
                    DestinationUriParser.queueName(request.text("target", "queue://" + queue)));
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
        return HttpHandlerResponse.json(
                Map.of("replayed", request.connection().admin().replay(replay, _ -> {})));
    }

    static HttpHandlerResponse handled(String verb, MessagesHandled handled) {
        return HttpHandlerResponse.json(BulkOperationResult.of(verb, handled));
    }
}
