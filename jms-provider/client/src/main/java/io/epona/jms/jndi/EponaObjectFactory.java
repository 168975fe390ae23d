package io.epona.jms.jndi;

import io.epona.jms.ConnectionFactoryBean;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Queue;
import jakarta.jms.QueueConnectionFactory;
import jakarta.jms.Topic;
import jakarta.jms.TopicConnectionFactory;
import jakarta.jms.XAConnectionFactory;
import jakarta.jms.XAQueueConnectionFactory;
import jakarta.jms.XATopicConnectionFactory;
import java.util.Hashtable;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.Name;
import javax.naming.NamingException;
import javax.naming.RefAddr;
import javax.naming.Reference;
import javax.naming.spi.ObjectFactory;

/**
 * Creates connection factories, queues and topics from JNDI references: those that these objects return, and those that
 * a container such as Tomcat builds from a resource's type and attributes. The credentials in the environment belong to
 * the naming service and are not passed on. Stateless and thread-safe.
 */
public final class EponaObjectFactory implements ObjectFactory {
    private static final List<String> URL = List.of("url", "uri", "brokerURL", "brokerUrl");
    private static final List<String> USER_NAME = List.of("userName", "username", "user");
    private static final List<String> CLIENT_ID = List.of("clientId", "clientID");
    /** In Tomcat, {@code name} is taken: it is the resource's JNDI name. */
    private static final List<String> DESTINATION_NAME = List.of("physicalName", "name");

    /** For JNDI, which calls it by reflection. */
    public EponaObjectFactory() {}

    /**
     * Creates the object that the reference describes.
     *
     * @return null if the reference is not to one of these classes or their interfaces, so that JNDI tries other
     *     factories
     * @throws NamingException if an attribute is missing or invalid
     */
    @Override
    public Object getObjectInstance(Object object, Name name, Context context, Hashtable<?, ?> environment)
            throws NamingException {
        if (!(object instanceof Reference reference)) {
            return null;
        }
        try {
            return create(reference);
        } catch (IllegalArgumentException e) {
            NamingException rejection = new NamingException(
                    "invalid JNDI reference: class=" + reference.getClassName() + " reason=" + e.getMessage());
            rejection.initCause(e);
            throw rejection;
        }
    }

    private static Object create(Reference reference) {
        if (isOfType(reference, EponaQueue.class, Queue.class)) {
            return new EponaQueue(required(reference, DESTINATION_NAME));
        } else if (isOfType(reference, EponaTopic.class, Topic.class)) {
            return new EponaTopic(required(reference, DESTINATION_NAME));
        } else if (isOfType(
                reference,
                EponaConnectionFactory.class,
                ConnectionFactory.class,
                QueueConnectionFactory.class,
                TopicConnectionFactory.class)) {
            return configure(new EponaConnectionFactory(), reference);
        } else if (isOfType(
                reference,
                EponaXAConnectionFactory.class,
                XAConnectionFactory.class,
                XAQueueConnectionFactory.class,
                XATopicConnectionFactory.class)) {
            return configure(new EponaXAConnectionFactory(), reference);
        }
        return null;
    }

    private static boolean isOfType(Reference reference, Class<?>... types) {
        return Stream.of(types).anyMatch(type -> type.getName().equals(reference.getClassName()));
    }

    private static ConnectionFactoryBean configure(ConnectionFactoryBean factory, Reference reference) {
        factory.setUrl(required(reference, URL));
        factory.setUserName(optional(reference, USER_NAME));
        factory.setPassword(optional(reference, List.of("password")));
        factory.setClientId(optional(reference, CLIENT_ID));
        return factory;
    }

    private static String required(Reference reference, List<String> spellings) {
        String value = optional(reference, spellings);
        if (value == null) {
            throw new IllegalArgumentException("attribute is missing: attribute=" + spellings.get(0));
        }
        return value;
    }

    private static String optional(Reference reference, List<String> spellings) {
        for (String spelling : spellings) {
            RefAddr address = reference.get(spelling);
            if (address != null) {
                return (String) address.getContent();
            }
        }
        return null;
    }
}
