package io.epona.ra;

import io.epona.jms.destination.ConfiguredDestination;
import io.epona.jms.destination.EponaQueue;
import jakarta.jms.Queue;
import java.io.Serializable;
import java.util.Objects;

/** A queue administered object. Thread-safe once the server has configured it. */
public final class AdministeredQueue implements Queue, ConfiguredDestination, Serializable {
    private static final long serialVersionUID = 1L;

    private String name;

    /** The queue's name at the broker. */
    public String getName() {
        return name;
    }

    /** Sets the queue's name. */
    public void setName(String newName) {
        name = newName;
    }

    /** The same as {@link #getName}. */
    public String getDestinationName() {
        return name;
    }

    /** The same as {@link #setName}, for Liberty's {@code @JMSDestinationDefinition}. */
    public void setDestinationName(String newName) {
        name = newName;
    }

    @Override
    public String getQueueName() {
        return name;
    }

    @Override
    public EponaQueue destination() {
        return new EponaQueue(name);
    }

    @Override
    public boolean equals(Object other) {
        return (other instanceof AdministeredQueue || other instanceof EponaQueue)
                && toString().equals(other.toString());
    }

    /** Equals the hash code of {@link #destination}, but does not require a valid name. */
    @Override
    public int hashCode() {
        return 31 * Objects.hashCode(name) + Boolean.hashCode(true);
    }

    @Override
    public String toString() {
        return "queue://" + name;
    }
}
