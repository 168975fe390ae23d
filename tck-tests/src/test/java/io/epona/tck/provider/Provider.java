package io.epona.tck.provider;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.QueueConnectionFactory;
import jakarta.jms.Topic;
import jakarta.jms.TopicConnectionFactory;
import java.nio.file.Path;
import java.util.Set;

/**
 * A Jakarta Messaging provider under test. This interface covers what the specification leaves to the administrator;
 * the tests use {@code jakarta.jms} for everything else.
 *
 * <p>One instance, created with the no-argument constructor, serves all tests of a JVM. {@link #start} is called first
 * and {@link #close} last; any thread may call the other methods in between.
 */
public interface Provider extends AutoCloseable {
    /** Starts a broker that stores its data in the directory, which exists and is empty. */
    void start(Path directory) throws Exception;

    ConnectionFactory connectionFactory();

    QueueConnectionFactory queueConnectionFactory();

    TopicConnectionFactory topicConnectionFactory();

    /** Returns a factory whose connections have this client id preconfigured. */
    ConnectionFactory connectionFactoryWithClientId(String clientId);

    /** A queue of this name, empty if the name is new. */
    Queue queue(String name) throws JMSException;

    /** A topic of this name. */
    Topic topic(String name) throws JMSException;

    /**
     * Returns the tests in which this provider is known to deviate from the specification: {@code Class.method},
     * {@code Class.method[case]} with the display name of one case of a parameterised test, or {@code Class[name]} for
     * a dynamic test. A listed test that passes is an error, unless its entry ends in a question mark, as for
     * timing-dependent failures.
     */
    Set<String> differences();

    @Override
    void close();
}
