package io.epona.ra;

/**
 * The connection definition of a {@link jakarta.jms.TopicConnectionFactory}. Servers tell definitions apart by their
 * classes.
 */
public final class EponaManagedTopicConnectionFactory extends EponaManagedConnectionFactory {
    private static final long serialVersionUID = 1L;
}
