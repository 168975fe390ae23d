package io.epona.perf.idiom;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;

/** Idioms that create something and remove it again, without a message. */
final class LifecycleIdioms {
    private static final String SUBSCRIPTION = "brief";

    private LifecycleIdioms() {}

    static IdiomLoad connect(IdiomClients clients) {
        return IdiomLoad.repeating(() -> {
            try (Connection connection = clients.connections().connect()) {
                IdiomClients.session(connection, Session.AUTO_ACKNOWLEDGE);
            }
        });
    }

    static IdiomLoad temporaryQueue(IdiomClients clients) throws JMSException {
        Session session = clients.session(Session.AUTO_ACKNOWLEDGE);
        clients.atFinish(() -> {
            TemporaryQueue queue = session.createTemporaryQueue();
            queue.delete();
            requireGone("a temporary queue", () -> {
                // Over AMQP, Artemis creates the queue anew for a consumer, so only the send fails.
                session.createConsumer(queue);
                session.createProducer(queue).send(session.createMessage());
            });
        });
        return IdiomLoad.repeating(() -> session.createTemporaryQueue().delete());
    }

    static IdiomLoad subscribe(IdiomClients clients) throws JMSException {
        Session session = clients.sessionWithClientId(Session.AUTO_ACKNOWLEDGE);
        Topic topic = session.createTopic(clients.newDestinationName(true));
        clients.atFinish(() -> requireGone("a subscription", () -> session.unsubscribe(SUBSCRIPTION)));
        return IdiomLoad.repeating(() -> {
            session.createDurableSubscriber(topic, SUBSCRIPTION).close();
            session.unsubscribe(SUBSCRIPTION);
        });
    }

    private static void requireGone(String what, IdiomLoad.Operation use) throws JMSException, InterruptedException {
        try {
            use.perform();
        } catch (JMSException _) {
            return;
        }
        throw new JMSException(what + " still exists after its deletion");
    }
}
