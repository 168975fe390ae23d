package io.epona.ra;

import io.epona.jms.destination.ConfiguredDestination;
import io.epona.jms.destination.EponaTopic;
import jakarta.jms.Topic;
import java.io.Serializable;
import java.util.Objects;

/** A topic administered object. Thread-safe once the server has configured it. */
public final class AdministeredTopic implements Topic, ConfiguredDestination, Serializable {
    private static final long serialVersionUID = 1L;

    private String name;

    /** The topic's name at the broker. */
    public String getName() {
        return name;
    }

    /** Sets the topic's name. */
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
    public String getTopicName() {
        return name;
    }

    @Override
    public EponaTopic destination() {
        return new EponaTopic(name);
    }

    @Override
    public boolean equals(Object other) {
        return (other instanceof AdministeredTopic || other instanceof EponaTopic)
                && toString().equals(other.toString());
    }

    /** Equals the hash code of {@link #destination}, but does not require a valid name. */
    @Override
    public int hashCode() {
        return 31 * Objects.hashCode(name) + Boolean.hashCode(false);
    }

    @Override
    public String toString() {
        return "topic://" + name;
    }
}
