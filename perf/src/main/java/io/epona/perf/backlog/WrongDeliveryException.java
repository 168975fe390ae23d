package io.epona.perf.backlog;

import jakarta.jms.JMSException;

/** A message of the backlog was lost, duplicated or reordered. */
public final class WrongDeliveryException extends JMSException {
    private static final long serialVersionUID = 1L;

    WrongDeliveryException(String message) {
        super(message);
    }
}
