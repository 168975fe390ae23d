package io.epona.ra.inbound;

import static io.epona.ra.config.AdapterPropertyValues.isEmpty;

import io.epona.jms.destination.ConfiguredDestination;
import io.epona.jms.destination.EponaDestination;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.ra.config.AdapterPropertyValues;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.resource.spi.InvalidPropertyException;
import java.util.stream.Stream;
import javax.naming.InitialContext;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;

/**
 * The destination and subscription from which a bean consumes.
 *
 * @param config the bean's activation properties
 * @param subscription the name of its durable or shared subscription, if it has one
 * @param destination the queue or topic
 * @param isUnbound whether {@code destination} looks like a JNDI name, but is not bound and so names the broker's
 *     destination
 */
public record MdbDestination(
        MdbActivationConfig config, String subscription, EponaDestination destination, boolean isUnbound) {
    /**
     * Resolves the destination. Names in {@code java:app}, {@code java:module} and {@code java:comp} are visible only
     * during endpoint activation.
     *
     * @throws NamingException if a JNDI name is not bound, as yet
     * @throws InvalidPropertyException if the properties name no destination that the bean can consume from
     */
    static MdbDestination of(MdbActivationConfig config, MdbMetadata metadata)
            throws NamingException, InvalidPropertyException {
        MdbDestination mdbDestination;
        try {
            mdbDestination = resolve(config, metadata, config.subscriptionNameOr(metadata.name()));
        } catch (IllegalArgumentException e) {
            throw new InvalidPropertyException("bean's destination is not valid: " + e.getMessage(), e);
        }
        EponaDestination found = mdbDestination.destination;
        if (config.destinationType() != null && config.isTopic() == found.isQueue()) {
            throw AdapterPropertyValues.contradiction(
                    "destinationType=" + config.destinationType(), "destination=" + found);
        } else if (found.isQueue() && config.needsTopic()) {
            throw new InvalidPropertyException("a queue has no subscriptions: name a topic, with destinationType="
                    + AdapterPropertyValues.TOPIC + ": destination=" + found);
        }
        return mdbDestination;
    }

    /** Whether only a thread with the bean's naming context can look the destination up. */
    static boolean hasScopedName(MdbActivationConfig config, MdbMetadata metadata) {
        return Stream.of(config.destinationLookup(), config.destination(), metadata.mappedName())
                .anyMatch(name -> name != null && name.matches("java:(app|module|comp)/.*"));
    }

    private static MdbDestination resolve(MdbActivationConfig config, MdbMetadata metadata, String subscription)
            throws NamingException, InvalidPropertyException {
        String name = config.destination();
        if (!isEmpty(config.destinationLookup())) {
            return new MdbDestination(config, subscription, lookUp(config.destinationLookup()), false);
        } else if (isEmpty(name) && metadata.mappedName().isEmpty()) {
            throw new InvalidPropertyException("bean has no destination: set destination or destinationLookup");
        } else if (isEmpty(name) || name.startsWith("java:")) {
            return new MdbDestination(
                    config, subscription, lookUp(isEmpty(name) ? metadata.mappedName() : name), false);
        }
        EponaDestination bound = null;
        boolean isUnbound = false;
        try {
            // JNDI would take a name with a colon for the URL of a remote naming service.
            if (!Boolean.FALSE.equals(config.useJndi()) && !name.contains(":")) {
                bound = asEponaDestination(InitialContext.doLookup(name));
            }
        } catch (NamingException e) {
            isUnbound = e instanceof NameNotFoundException && name.contains("/");
        }
        if (bound == null) {
            bound = config.isTopic() ? new EponaTopic(name) : new EponaQueue(name);
        }
        return new MdbDestination(config, subscription, bound, isUnbound);
    }

    private static EponaDestination lookUp(String jndiName) throws NamingException, InvalidPropertyException {
        Object found = lookUp("destination", jndiName);
        EponaDestination own = asEponaDestination(found);
        if (own == null) {
            throw new InvalidPropertyException(
                    "not a queue or topic of Epona: bind one of Epona's adapter to this name:" + " name=" + jndiName
                            + " class=" + found.getClass().getName());
        }
        return own;
    }

    /** @throws NamingException with the remedy in its message */
    public static Object lookUp(String kind, String jndiName) throws NamingException {
        try {
            return InitialContext.doLookup(jndiName);
        } catch (NamingException e) {
            NamingException unbound = new NameNotFoundException(
                    kind + " is not bound in JNDI: bind it in the server or correct the name: name=" + jndiName);
            unbound.setRootCause(e);
            throw unbound;
        }
    }

    private static EponaDestination asEponaDestination(Object found) {
        try {
            return found instanceof Destination given
                            && ConfiguredDestination.resolve(given) instanceof EponaDestination own
                    ? own
                    : null;
        } catch (JMSException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    int sessionCount() {
        return config.sessionCount(!destination.isQueue());
    }

    /**
     * Creates the consumer. Blocks until the broker has accepted it.
     *
     * @param hasClientId whether the session's connection has a client id
     */
    MessageConsumer createConsumer(Session session, boolean hasClientId) throws JMSException {
        String selector = config.messageSelector();
        if (!(destination instanceof Topic topic) || !config.isDurable() && !config.isShared()) {
            return session.createConsumer(destination, selector);
        } else if (!config.isDurable()) {
            return session.createSharedConsumer(topic, subscription, selector);
        }
        // Only a shared durable subscription can do without a client id.
        return config.isShared() || !hasClientId
                ? session.createSharedDurableConsumer(topic, subscription, selector)
                : session.createDurableConsumer(topic, subscription, selector, false);
    }
}
