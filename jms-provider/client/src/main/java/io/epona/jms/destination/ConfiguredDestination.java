package io.epona.jms.destination;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Topic;

/**
 * A queue or topic that an application server has created as a JavaBean and named afterwards. The client substitutes
 * the destination that it represents; both are equal and have the same hash code.
 */
public interface ConfiguredDestination extends Destination {
    /** @throws IllegalArgumentException if it has no valid name */
    EponaDestination destination();

    /**
     * Returns the destination that the given one represents, usually itself. GlassFish, Payara and Liberty bind an
     * object of their own provider for each {@code @JMSDestinationDefinition} that names no adapter; it stands for the
     * destination of the same name.
     *
     * @throws jakarta.jms.InvalidDestinationException if it was configured without a valid name
     */
    static Destination resolve(Destination given) throws JMSException {
        try {
            if (given instanceof ConfiguredDestination configured) {
                return configured.destination();
            }
            return switch (given == null ? "" : given.getClass().getName()) {
                case "com.sun.messaging.Queue", "com.ibm.ws.sib.api.jms.impl.JmsQueueImpl" ->
                    new EponaQueue(((Queue) given).getQueueName());
                case "com.sun.messaging.Topic", "com.ibm.ws.sib.api.jms.impl.JmsTopicImpl" ->
                    new EponaTopic(((Topic) given).getTopicName());
                default -> given;
            };
        } catch (IllegalArgumentException e) {
            throw JmsExceptionFactory.of(ErrorCode.INVALID_DESTINATION, e.getMessage(), e);
        }
    }
}
