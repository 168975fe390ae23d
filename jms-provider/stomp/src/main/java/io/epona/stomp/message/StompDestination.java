package io.epona.stomp.message;

import io.epona.gateway.message.Address;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.JmsNameValidator;
import io.epona.protocol.wire.DestinationKind;
import io.epona.stomp.frame.StompException;
import java.util.List;

/**
 * A destination as a client names it.
 *
 * @param address of kind {@code NONE} if the client has not said whether it means a queue or a topic
 * @param isAlias whether the name is the connection's own for one of its temporary destinations
 */
public record StompDestination(Address address, boolean isAlias) {
    private static final String QUEUE = "/queue/";
    private static final String TOPIC = "/topic/";
    private static final List<Prefix> PREFIXES = List.of(
            new Prefix(QUEUE, DestinationKind.QUEUE, false),
            new Prefix(TOPIC, DestinationKind.TOPIC, false),
            new Prefix("/temp-queue/", DestinationKind.QUEUE, true),
            new Prefix("/temp-topic/", DestinationKind.TOPIC, true),
            new Prefix("/amq/queue/", DestinationKind.QUEUE, false),
            new Prefix("queue://", DestinationKind.QUEUE, false),
            new Prefix("topic://", DestinationKind.TOPIC, false));

    private record Prefix(String text, DestinationKind kind, boolean isAlias) {}

    /**
     * Parses a {@code destination} or {@code reply-to} header.
     *
     * @param routingType Artemis's {@code ANYCAST} or {@code MULTICAST}, for a name without a prefix; or null
     * @throws StompException if the name is invalid
     */
    public static StompDestination parse(String text, String routingType) {
        for (Prefix prefix : PREFIXES) {
            if (text.startsWith(prefix.text())) {
                return of(prefix.kind(), text.substring(prefix.text().length()), prefix.isAlias());
            }
        }
        if (text.startsWith("/")) {
            // Such as RabbitMQ's /exchange/. A queue of that name would collect messages that nobody looks for.
            throw new StompException(
                    ErrorCode.INVALID_DESTINATION,
                    "destination has an unknown prefix: destination=" + StompException.excerpt(text)
                            + " allowed=/queue/,/topic/,/temp-queue/,/temp-topic/");
        } else if ("MULTICAST".equalsIgnoreCase(routingType)) {
            return of(DestinationKind.TOPIC, text, false);
        }
        return of("ANYCAST".equalsIgnoreCase(routingType) ? DestinationKind.QUEUE : DestinationKind.NONE, text, false);
    }

    private static StompDestination of(DestinationKind kind, String name, boolean isAlias) {
        String problem = JmsNameValidator.findProblem(name);
        if (problem != null) {
            throw new StompException(ErrorCode.INVALID_DESTINATION, "destination " + problem);
        }
        return new StompDestination(new Address(kind, name), isAlias);
    }

    /** The header by which any connection can send to an address; null for null. */
    public static String format(Address address) {
        return address == null ? null : (address.kind() == DestinationKind.TOPIC ? TOPIC : QUEUE) + address.name();
    }
}
