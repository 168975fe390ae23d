package io.epona.tck.artemis;

import io.epona.tck.provider.Differences;
import io.epona.tck.provider.Provider;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Queue;
import jakarta.jms.QueueConnectionFactory;
import jakarta.jms.Topic;
import jakarta.jms.TopicConnectionFactory;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Set;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.server.JournalType;
import org.apache.activemq.artemis.core.server.embedded.EmbeddedActiveMQ;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQDestination;
import org.apache.activemq.artemis.jms.client.ActiveMQQueueConnectionFactory;
import org.apache.activemq.artemis.jms.client.ActiveMQTopicConnectionFactory;

/** An embedded Artemis broker, persistent and over TCP. Its known deviations are listed in {@code differences.txt}. */
final class ArtemisProvider implements Provider {
    private EmbeddedActiveMQ broker;
    private String url;

    ArtemisProvider() {}

    @Override
    public void start(Path directory) throws Exception {
        url = "tcp://127.0.0.1:" + freePort();
        Configuration configuration = new ConfigurationImpl()
                .setSecurityEnabled(false)
                .setPersistenceEnabled(true)
                .setJournalType(JournalType.NIO)
                .setJournalDirectory(directory.resolve("journal").toString())
                .setBindingsDirectory(directory.resolve("bindings").toString())
                .setLargeMessagesDirectory(directory.resolve("large").toString())
                .setPagingDirectory(directory.resolve("paging").toString())
                .addAcceptorConfiguration("tcp", url)
                // By default, Artemis discards a message after ten delivery attempts.
                .addAddressSetting("#", new AddressSettings().setMaxDeliveryAttempts(-1));
        broker = new EmbeddedActiveMQ();
        broker.setConfiguration(configuration);
        broker.start();
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    @Override
    public ConnectionFactory connectionFactory() {
        return new ActiveMQConnectionFactory(url);
    }

    @Override
    public QueueConnectionFactory queueConnectionFactory() {
        return new ActiveMQQueueConnectionFactory(url);
    }

    @Override
    public TopicConnectionFactory topicConnectionFactory() {
        return new ActiveMQTopicConnectionFactory(url);
    }

    @Override
    public ConnectionFactory connectionFactoryWithClientId(String clientId) {
        ActiveMQConnectionFactory factory = new ActiveMQConnectionFactory(url);
        factory.setClientID(clientId);
        return factory;
    }

    @Override
    public Queue queue(String name) {
        return ActiveMQDestination.createQueue(name);
    }

    @Override
    public Topic topic(String name) {
        return ActiveMQDestination.createTopic(name);
    }

    @Override
    public Set<String> differences() {
        return Differences.of(ArtemisProvider.class);
    }

    @Override
    public void close() {
        try {
            broker.stop();
        } catch (Exception e) {
            throw new IllegalStateException("broker does not stop", e);
        }
    }
}
