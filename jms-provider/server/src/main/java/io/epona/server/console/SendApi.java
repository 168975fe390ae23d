package io.epona.server.console;

import io.epona.protocol.text.QuantityUnit;
import io.epona.server.destination.AdminDestination;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.http.HttpSessionPool;
import io.epona.server.shell.DestinationUriParser;
import io.epona.server.text.TypedMessageProperty;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;

/** The API handler that sends one persistent message, as a JMS client of the same user would. */
final class SendApi {
    private static final int MAX_PRIORITY = 9;
    private static final Pattern DURATION = Pattern.compile("\\d{1,15}");

    /** Responds once the broker has confirmed the message. */
    HttpHandlerResponse send(HttpHandlerRequest request) throws HttpException, JMSException {
        AdminDestination destination = DestinationApi.destination(request);
        int priority = request.number("priority", Message.DEFAULT_PRIORITY, MAX_PRIORITY);
        long timeToLiveMs = durationMs(request, "timeToLiveMs");
        long delayMs = durationMs(request, "delayMs");
        if (timeToLiveMs > 0 && timeToLiveMs <= delayMs) {
            throw new HttpException(
                    HttpException.BAD_REQUEST,
                    "message would expire before it is due: timeToLiveMs=" + timeToLiveMs + " delayMs=" + delayMs);
        }
        try (HttpSessionPool.Lease lease = request.connection().sessions().acquire()) {
            Session session = lease.session();
            // Before the producer, which may create the destination.
            Message message = message(session, request);
            try (MessageProducer producer =
                    session.createProducer(DestinationUriParser.of(session, destination.uri()))) {
                producer.setDeliveryDelay(delayMs);
                producer.send(message, DeliveryMode.PERSISTENT, priority, timeToLiveMs);
            }
            lease.onSucceeded();
            return HttpHandlerResponse.json(Map.of("sent", message.getJMSMessageID()));
        } catch (ResourceAllocationException e) {
            throw new HttpException(HttpException.UNAVAILABLE, e.getMessage());
        }
    }

    private static long durationMs(HttpHandlerRequest request, String name) throws HttpException {
        String text = request.text(name, "0");
        String ms = QuantityUnit.MILLISECONDS.toPlain(text);
        if (!DURATION.matcher(ms).matches()) {
            throw new HttpException(
                    HttpException.BAD_REQUEST, "parameter must be a duration such as 500 or 30s: " + name + "=" + text);
        }
        return Long.parseLong(ms);
    }

    private static Message message(Session session, HttpHandlerRequest request) throws HttpException, JMSException {
        Message message = withBody(session, request.text("bodyKind", "text"), request.body());
        message.setJMSCorrelationID(request.text("correlationId", null));
        message.setJMSType(request.text("type", null));
        try {
            for (String property : request.all("property")) {
                TypedMessageProperty parsed = TypedMessageProperty.parse(property);
                if (message.propertyExists(parsed.name())) {
                    throw new HttpException(HttpException.BAD_REQUEST, "property is set twice: name=" + parsed.name());
                }
                message.setObjectProperty(parsed.name(), parsed.value());
            }
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
        return message;
    }

    private static Message withBody(Session session, String kind, byte[] body) throws HttpException, JMSException {
        if (kind.equals("bytes")) {
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(body);
            return message;
        } else if (!kind.equals("text")) {
            throw new HttpException(HttpException.BAD_REQUEST, "bodyKind must be text or bytes: bodyKind=" + kind);
        }
        try {
            return session.createTextMessage(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(body))
                    .toString());
        } catch (CharacterCodingException _) {
            throw new HttpException(HttpException.BAD_REQUEST, "body is not valid UTF-8; send it with bodyKind=bytes");
        }
    }
}
