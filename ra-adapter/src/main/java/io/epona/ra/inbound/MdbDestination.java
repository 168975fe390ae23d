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
 * @param spec the bean's activation properties
 * @param subscription the name of its durable or shared subscription, if it has one
 * @param destination the queue or topic
 * @param isUnbound whether {@code destination} looks like a JNDI name, but is not bound and so names the broker's destination
 */
public record MdbDestination(
        MdbActivationConfig spec, String subscription, EponaDestination destination, boolean isUnbound) {
    /**
     * Resolves the destination. Names in {@code java:app}, {@code java:module} and {@code java:comp} are visible only during
     * endpoint activation.
     *
     * @throws NamingException if a JNDI name is not bound, as yet
     * @throws InvalidPropertyException if the properties name no destination that the bean can consume from
     */
    static MdbDestination of(MdbActivationConfig spec, MdbMetadata bean)
            throws NamingException, InvalidPropertyException {
        MdbDestination source;
        try {
            source = resolve(spec, bean, spec.subscriptionNameOr(bean.name()));
        } catch (IllegalArgumentException e) {
            throw new InvalidPropertyException("bean's destination is not valid: " + e.getMessage(), e);
        }
        EponaDestination found = source.destination;
        if (spec.destinationType() != null && spec.isTopic() == found.isQueue()) {
            throw AdapterPropertyValues.contradiction(
                    "destinationType=" + spec.destinationType(), "destination=" + found);
        } else if (found.isQueue() && spec.needsTopic()) {
            throw new InvalidPropertyException("a queue has no subscriptions: name a topic, with destinationType="
                    + AdapterPropertyValues.TOPIC + ": destination=" + found);
        }
        return source;
    }

    /** Whether only a thread with the bean's naming context can look the destination up. */
    static boolean hasScopedName(MdbActivationConfig spec, MdbMetadata bean) {
        return Stream.of(spec.destinationLookup(), spec.destination(), bean.mappedName())
                .anyMatch(name -> name != null && name.matches("java:(app|module|comp)/.*"));
    }

    private static MdbDestination resolve(MdbActivationConfig spec, MdbMetadata bean, String subscription)
            throws NamingException, InvalidPropertyException {
        String name = spec.destination();
        if (!isEmpty(spec.destinationLookup())) {
            return new MdbDestination(spec, subscription, lookUp(spec.destinationLookup()), false);
        } else if (isEmpty(name) && bean.mappedName().isEmpty()) {
            throw new InvalidPropertyException("bean has no destination: set destination or destinationLookup");
        } else if (isEmpty(name) || name.startsWith("java:")) {
            return new MdbDestination(spec, subscription, lookUp(isEmpty(name) ? bean.mappedName() : name), false);
        }
        EponaDestination bound = null;
        boolean isUnbound = false;
        try {
            // JNDI would take a name with a colon for the URL of a remote naming service.
            if (!Boolean.FALSE.equals(spec.useJndi()) && !name.contains(":")) {
                bound = asEponaDestination(InitialContext.doLookup(name));
            }
        } catch (NamingException e) {
            isUnbound = e instanceof NameNotFoundException && name.contains("/");
        }
        if (bound == null) {
            bound = spec.isTopic() ? new EponaTopic(name) : new EponaQueue(name);
        }
        return new MdbDestination(spec, subscription, bound, isUnbound);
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
        return spec.sessionCount(!destination.isQueue());
    }

    /**
     * Creates the consumer. Blocks until the broker has accepted it.
     *
     * @param hasClientId whether the session's connection has a client id
     */
    MessageConsumer createConsumer(Session session, boolean hasClientId) throws JMSException {
        String selector = spec.messageSelector();
        if (!(destination instanceof Topic topic) || !spec.isDurable() && !spec.isShared()) {
            return session.createConsumer(destination, selector);
        } else if (!spec.isDurable()) {
            return session.createSharedConsumer(topic, subscription, selector);
        }
        // Only a shared durable subscription can do without a client id.
        return spec.isShared() || !hasClientId
                ? session.createSharedDurableConsumer(topic, subscription, selector)
                : session.createDurableConsumer(topic, subscription, selector, false);
    }
}
