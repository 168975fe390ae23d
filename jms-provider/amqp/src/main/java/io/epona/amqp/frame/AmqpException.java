package io.epona.amqp.frame;

import org.apache.qpid.protonj2.types.Symbol;

/** The client has broken the protocol or a limit, and its connection is closed. */
public final class AmqpException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Symbol condition;

    /** @param condition what the {@code close} frame reports */
    public AmqpException(Symbol condition, String text) {
        super(text, null, false, false);
        this.condition = condition;
    }

    /** The AMQP error condition. */
    public Symbol condition() {
        return condition;
    }
}
