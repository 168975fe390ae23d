package io.epona.jms.destination;

import io.epona.jms.errors.JmsErrors;
import io.epona.protocol.ErrorCode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;

/**
 * A queue or topic that an application server has created as a JavaBean and named afterwards. The client substitutes
 * the destination that it represents; both are equal and have the same hash code.
 */
public interface ConfiguredDestination extends Destination {
    /** @throws IllegalArgumentException if it has no valid name */
    EponaDestination destination();

    /**
     * Returns the destination that the given one represents, which is usually itself.
     *
     * @throws jakarta.jms.InvalidDestinationException if it was configured without a valid name
     */
    static Destination resolve(Destination given) throws JMSException {
        try {
            return given instanceof ConfiguredDestination configured ? configured.destination() : given;
        } catch (IllegalArgumentException e) {
            throw JmsErrors.of(ErrorCode.INVALID_DESTINATION, e.getMessage(), e);
        }
    }
}
