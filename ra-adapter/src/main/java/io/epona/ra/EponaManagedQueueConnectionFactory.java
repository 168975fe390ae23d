package io.epona.ra;

/**
 * The connection definition of a {@link jakarta.jms.QueueConnectionFactory}. Servers tell definitions apart by their
 * classes.
 */
public final class EponaManagedQueueConnectionFactory extends EponaManagedConnectionFactory {
    private static final long serialVersionUID = 1L;
}
