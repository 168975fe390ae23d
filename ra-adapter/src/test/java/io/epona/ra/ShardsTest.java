package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The adapter on two shards, with only the URL of one. */
class ShardsTest {
    private static final int TIMEOUT_MS = 20_000;
    private static final int KEY_COUNT = 8;

    @Test
    void shouldCommitAndRollBackADeliveryWithItsRepliesOnBothShards(@TempDir Path directory) throws Exception {
        try (LocalBroker first = start(directory.resolve("0"));
                LocalBroker second = start(directory.resolve("1"));
                EponaAdmin admin = EponaAdmin.connect(first.uri())) {
            admin.shards().add(second.uri(), MoveOptions.DEFAULT);
            admin.shards().move("queue://in", List.of(0, 1), false, MoveOptions.DEFAULT);
            admin.shards().move("queue://out.1", List.of(1), false, MoveOptions.DEFAULT);
            try (FakeApplicationServer server = FakeApplicationServer.start(second.uri());
                    JMSContext context = new EponaConnectionFactory(first.uri()).createContext()) {
                ServerConnectionFactory pool = server.pool();
                EponaActivationSpec spec = new EponaActivationSpec();
                spec.setDestination("in");
                spec.setMaxSessions(1);
                spec.setResourceAdapter(server.adapter());
                server.adapter()
                        .endpointActivation(
                                new FakeEndpointFactory(server.transactions(), 1, message -> reply(pool, message)),
                                spec);
                List<JMSConsumer> replies = List.of(
                        context.createConsumer(context.createQueue("out.0")),
                        context.createConsumer(context.createQueue("out.1")));

                for (int key = 0; key < KEY_COUNT; key++) {
                    context.createProducer()
                            .setProperty("JMSXGroupID", "key-" + key)
                            .send(context.createQueue("in"), "order " + key);

                    for (JMSConsumer consumer : replies) {
                        assertEquals("order " + key + " delivery=2", consumer.receiveBody(String.class, TIMEOUT_MS));
                    }
                }
                replies.forEach(consumer -> assertNull(consumer.receiveNoWait()));
            }
        }
    }

    private static LocalBroker start(Path directory) throws Exception {
        return LocalBroker.onDisk(directory, 0);
    }

    private static void reply(ServerConnectionFactory pool, Message message) throws JMSException {
        String text = message.getBody(String.class) + " delivery=" + message.getIntProperty("JMSXDeliveryCount");
        try (JMSContext context = pool.createContext()) {
            context.createProducer().send(context.createQueue("out.0"), text).send(context.createQueue("out.1"), text);
        }
        if (!message.getJMSRedelivered()) {
            throw new IllegalStateException("rolls back the delivery and both replies");
        }
    }
}
