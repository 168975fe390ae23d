package io.epona.ra.inbound;

import io.epona.ra.config.ConnectionParameters;
import jakarta.resource.spi.InvalidPropertyException;
import javax.naming.NamingException;

/**
 * A bean's validated activation properties, as delivery reads them. A method that returns a property as it was
 * configured returns null if it is not set.
 */
public interface MdbActivationConfig {
    String destination();

    String destinationLookup();

    String destinationType();

    Boolean useJndi();

    String messageSelector();

    String acknowledgeMode();

    Integer maxDeliveries();

    Long redeliveryDelayMs();

    String deadLetterQueue();

    /** Whether {@link #destinationType} names a topic. */
    boolean isTopic();

    boolean isDurable();

    boolean isShared();

    /** Whether the subscription properties are invalid for a queue. */
    boolean needsTopic();

    /** The subscription's name, which defaults to the bean's. */
    String subscriptionNameOr(String beanName);

    /** The number of concurrent deliveries. */
    int sessionCount(boolean isTopic);

    /** The prefetch of each session, in messages. */
    int prefetch();

    /** The client id of the bean's connection, or null. */
    String connectionClientId();

    /** Resolves {@code connectionFactoryLookup}, if it is set. */
    void lookUpFactory() throws NamingException, InvalidPropertyException;

    /** The effective URI and credentials: the bean's, else its connection factory's, else the adapter's. */
    ConnectionParameters connectionParameters() throws NamingException, InvalidPropertyException;
}
