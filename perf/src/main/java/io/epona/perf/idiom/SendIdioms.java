package io.epona.perf.idiom;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;

/** Blocking sends to a queue without a consumer. */
final class SendIdioms {
    private SendIdioms() {}

    static IdiomLoad send(IdiomClients clients) throws JMSException {
        CountedQueue queue = clients.newQueue(0);
        Session session = clients.session(Session.AUTO_ACKNOWLEDGE);
        MessageProducer producer = session.createProducer(queue.queue());
        return IdiomLoad.repeating(() -> {
            producer.send(IdiomClients.message(session));
            queue.count(1);
        });
    }

    static IdiomLoad sessionPerSend(IdiomClients clients) throws JMSException {
        CountedQueue queue = clients.newQueue(0);
        Connection connection = clients.connection();
        connection.start();
        return IdiomLoad.repeating(() -> sendInNewSession(connection, queue));
    }

    static IdiomLoad connectionPerSend(IdiomClients clients) throws JMSException {
        CountedQueue queue = clients.newQueue(0);
        return IdiomLoad.repeating(() -> {
            try (Connection connection = clients.connections().connect()) {
                sendInNewSession(connection, queue);
            }
        });
    }

    private static void sendInNewSession(Connection connection, CountedQueue queue) throws JMSException {
        try (Session session = IdiomClients.session(connection, Session.AUTO_ACKNOWLEDGE);
                MessageProducer producer = session.createProducer(queue.queue())) {
            producer.send(IdiomClients.message(session));
            queue.count(1);
        }
    }
}
