package io.epona.jms.facade;

import io.epona.jms.destination.ConfiguredDestination;
import io.epona.jms.destination.EponaDestination;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.receive.ConsumerDestinationSpec;
import io.epona.jms.receive.SubscriptionOptions;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.JmsNameValidator;
import io.epona.protocol.text.StartPosition;
import io.epona.protocol.wire.DestinationKind;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Topic;
import java.util.function.Function;

/** Validates the destinations, subscription names and client ids that an application passes in. */
public final class DestinationValidator {
    private DestinationValidator() {}

    /** @throws jakarta.jms.InvalidDestinationException if it is null or another provider's */
    static EponaDestination require(Destination destination) throws JMSException {
        if (ConfiguredDestination.resolve(destination) instanceof EponaDestination own) {
            return own;
        }
        String description =
                destination == null ? "null" : destination.getClass().getName();
        throw JmsExceptionFactory.of(
                ErrorCode.INVALID_DESTINATION, "destination is not an Epona destination: class=" + description);
    }

    /** @throws jakarta.jms.InvalidDestinationException if it is null or another provider's */
    static EponaQueue requireQueue(Queue queue) throws JMSException {
        if (require(queue) instanceof EponaQueue own) {
            return own;
        }
        throw JmsExceptionFactory.of(ErrorCode.INVALID_DESTINATION, "destination is not a queue: destination=" + queue);
    }

    /** Rejects destinations that no broker would accept, so that unconfirmed sends report the error too. */
    static void requireSendable(EponaDestination destination) throws JMSException {
        if (destination.isDeleted()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_DESTINATION,
                    "temporary destination was deleted: destination=" + destination.name());
        }
        if (destination instanceof EponaTopic topic && topic.isPattern()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_DESTINATION, "cannot send to a wildcard topic: topic=" + destination.name());
        }
    }

    /** Creates a queue or topic; an invalid name throws {@code InvalidDestinationException}. */
    static <T> T named(String name, Function<String, T> constructor) throws JMSException {
        try {
            return constructor.apply(name);
        } catch (IllegalArgumentException e) {
            throw JmsExceptionFactory.of(ErrorCode.INVALID_DESTINATION, e.getMessage(), e);
        }
    }

    /** @param isNoLocal ignored for a queue */
    static ConsumerDestinationSpec source(EponaDestination destination, String selector, boolean isNoLocal)
            throws JMSException {
        DestinationKind kind = destination.isQueue() ? DestinationKind.QUEUE : DestinationKind.TOPIC;
        SubscriptionOptions options = SubscriptionOptions.of(isNoLocal && !destination.isQueue());
        return new ConsumerDestinationSpec(kind, destination.name(), "", SelectorValidator.require(selector), options)
                .from(startPosition(destination));
    }

    /** The source of a named subscription. */
    static ConsumerDestinationSpec subscription(
            EponaDestination topic, String name, String selector, SubscriptionOptions options) throws JMSException {
        if (topic.isQueue()) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_DESTINATION, "subscription needs a topic: destination=" + topic);
        }
        return new ConsumerDestinationSpec(
                        DestinationKind.TOPIC,
                        topic.name(),
                        requireSubscription(name),
                        SelectorValidator.require(selector),
                        options)
                .from(startPosition(topic));
    }

    /** The start position of a new subscription to this destination. */
    private static StartPosition startPosition(EponaDestination destination) throws JMSException {
        if (destination instanceof EponaTopic topic) {
            return topic.startPosition();
        } else if (destination.name().contains("?from=")) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_DESTINATION,
                    "a queue consumer cannot have a start position, since consumers share the queue: destination="
                            + destination + " remedy=\"epona messages replay\"");
        }
        return StartPosition.AT_END;
    }

    /** @throws jakarta.jms.InvalidDestinationException if the name is invalid */
    static String requireSubscription(String name) throws JMSException {
        return require(name, "subscription", JmsNameValidator.findLengthProblem(name), ErrorCode.INVALID_DESTINATION);
    }

    /** @throws jakarta.jms.InvalidClientIDException if the client id is invalid */
    static String requireClientId(String clientId) throws JMSException {
        return require(clientId, "client id", JmsNameValidator.findProblem(clientId), ErrorCode.CLIENT_ID_IN_USE);
    }

    private static String require(String name, String what, String fault, ErrorCode code) throws JMSException {
        if (fault != null) {
            throw JmsExceptionFactory.of(code, what + " " + fault);
        }
        return name;
    }

    /** Returns one of Epona's topics with a start position. */
    public static Topic withStartPosition(Topic topic, String point) throws JMSException {
        if (require(topic) instanceof EponaTopic own) {
            return named(point, own::from);
        }
        throw JmsExceptionFactory.of(ErrorCode.INVALID_DESTINATION, "destination is not a topic: destination=" + topic);
    }
}
