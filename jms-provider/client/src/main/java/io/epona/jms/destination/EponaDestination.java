package io.epona.jms.destination;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.text.JmsNameValidator;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import java.io.Serializable;
import javax.naming.Reference;
import javax.naming.Referenceable;
import javax.naming.StringRefAddr;

/**
 * A queue or topic, identified by its name. Unless it is temporary, it exists independently of any connection.
 *
 * <p>Immutable and thread-safe. Two destinations are equal if they have the same kind and name. A name has 1 to 1024
 * bytes in UTF-8, and contains neither control characters nor unpaired surrogates.
 */
public abstract sealed class EponaDestination implements Destination, Referenceable, Serializable
        permits EponaQueue, EponaTopic {
    private static final long serialVersionUID = 1L;
    private static final String QUEUE_SCHEME = "queue://";
    private static final String TOPIC_SCHEME = "topic://";
    /** Referenced by name, because the JNDI package depends on this one. */
    private static final String OBJECT_FACTORY = "io.epona.jms.jndi.EponaObjectFactory";

    /** The name, without a scheme. */
    private final String name;

    EponaDestination(String name) {
        this.name = requireName(name);
    }

    /**
     * The destination that {@link #toString} describes.
     *
     * @throws IllegalArgumentException if the text starts with neither {@code queue://} nor {@code topic://}, or the
     *     rest is not a valid name
     */
    public static EponaDestination parse(String text) {
        if (text.startsWith(QUEUE_SCHEME)) {
            return new EponaQueue(text.substring(QUEUE_SCHEME.length()));
        } else if (text.startsWith(TOPIC_SCHEME)) {
            return new EponaTopic(text.substring(TOPIC_SCHEME.length()));
        }
        throw new IllegalArgumentException("destination starts with neither queue:// nor topic://: text=" + text);
    }

    private static String requireName(String name) {
        String fault = JmsNameValidator.findProblem(name);
        if (fault != null) {
            throw new IllegalArgumentException("destination name " + fault);
        }
        return name;
    }

    /** The name, without a scheme. */
    public final String name() {
        return name;
    }

    /** The name with its options. */
    String text() {
        return name;
    }

    /** Whether this is a temporary destination that this application's connection created and that no longer exists. */
    public boolean isDeleted() {
        return false;
    }

    /** @param owner null if another connection created it */
    final void delete(TemporaryOwner owner) throws JMSException {
        if (owner == null) {
            throw JmsExceptionFactory.of(
                    ErrorCode.INVALID_DESTINATION, "temporary destination belongs to another connection: name=" + name);
        }
        owner.delete(this);
    }

    /** Whether this is a queue; if not, it is a topic. */
    public abstract boolean isQueue();

    /** A JNDI reference from which an equal destination can be created. */
    @Override
    public final Reference getReference() {
        return new Reference(getClass().getName(), new StringRefAddr("name", text()), OBJECT_FACTORY, null);
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof EponaDestination that
                ? isQueue() == that.isQueue() && name.equals(that.name)
                : other instanceof ConfiguredDestination && other.equals(this);
    }

    @Override
    public final int hashCode() {
        return 31 * name.hashCode() + Boolean.hashCode(isQueue());
    }

    /** The form that {@link #parse} understands: {@code queue://orders}. */
    @Override
    public final String toString() {
        return (isQueue() ? QUEUE_SCHEME : TOPIC_SCHEME) + text();
    }
}
