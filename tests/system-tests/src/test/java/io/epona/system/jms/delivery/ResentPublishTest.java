package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendDecoder;
import io.epona.system.jms.JmsTest;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A persistent publish is unconfirmed when the broker restarts, and is resent after the subscriber has resumed. */
class ResentPublishTest extends JmsTest {
    private FrameProxy proxy;
    private JMSContext publisher;
    private Connection connection;
    private Session session;
    private Topic topic;

    @BeforeEach
    void connectClients() throws Exception {
        proxy = new FrameProxy(URI.create(uri()).getPort());
        publisher = new EponaConnectionFactory(proxy.uri()).createContext();
        connection = connect("subscriber");
        session = connection.createSession();
        topic = session.createTopic("prices");
    }

    @AfterEach
    void closeClients() throws Exception {
        proxy.rule(FrameProxy.ALL);
        publisher.close();
        connection.close();
        proxy.close();
    }

    @Test
    void shouldNotDeliverItTwiceToANonDurableSubscriber() throws Exception {
        MessageConsumer subscriber = session.createConsumer(topic);
        // A topic's first unjournaled message starts a gap in its history, and that record carries its sequence.
        session.createProducer(topic).send(session.createTextMessage("earlier"));
        assertEquals("earlier", next(subscriber));
        CompletableFuture<?> publish = publishAndCutAt(SendConfirmedDecoder.TEMPLATE_ID);
        assertEquals("first", next(subscriber));

        restartAndResume(subscriber, publish);

        publisher.createProducer().send(topic, "second");
        assertEquals("second", next(subscriber));
    }

    @Test
    void shouldDeliverItToADurableSubscriberIfItWasLost() throws Exception {
        MessageConsumer subscriber = session.createDurableConsumer(topic, "audit");
        CompletableFuture<?> publish = publishAndCutAt(SendDecoder.TEMPLATE_ID);

        restartAndResume(subscriber, publish);

        assertEquals("first", next(subscriber));
    }

    /** Cuts the publisher off, from the first frame of this type on. */
    private CompletableFuture<?> publishAndCutAt(int lostTemplate) throws Exception {
        CompletableFuture<Void> cut = new CompletableFuture<>();
        proxy.rule((_, template, frame) -> {
            if (template == lostTemplate) {
                cut.complete(null);
            }
            return cut.isDone() ? 0 : frame.limit();
        });
        CompletableFuture<?> publish =
                CompletableFuture.runAsync(() -> publisher.createProducer().send(topic, "first"));
        cut.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        return publish;
    }

    private void restartAndResume(MessageConsumer subscriber, CompletableFuture<?> publish) throws Exception {
        restartBroker();
        session.createProducer(topic).send(session.createTextMessage("resumed"));
        assertEquals("resumed", next(subscriber));
        proxy.rule(FrameProxy.ALL);
        publish.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private static String next(MessageConsumer subscriber) throws Exception {
        return subscriber.receive(TIMEOUT_MS).getBody(String.class);
    }
}
