package io.epona.perf.idiom;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;

/** Request and reply, with a new consumer for each reply. */
final class ReplyIdioms {
    private ReplyIdioms() {}

    static IdiomLoad toTemporaryQueue(IdiomClients clients) throws JMSException {
        Session session = clients.session(Session.AUTO_ACKNOWLEDGE);
        MessageProducer requests = session.createProducer(startResponder(clients));
        return IdiomLoad.repeating(() -> {
            TemporaryQueue replies = session.createTemporaryQueue();
            String id = sendRequest(session, requests, replies);
            awaitReplyAndClose(session.createConsumer(replies), id);
            replies.delete();
        });
    }

    static IdiomLoad bySelector(IdiomClients clients, int staleReplies) throws JMSException {
        Queue replies = clients.newQueue(staleReplies).queue();
        Session session = clients.session(Session.AUTO_ACKNOWLEDGE);
        MessageProducer requests = session.createProducer(startResponder(clients));
        return IdiomLoad.repeating(() -> {
            String id = sendRequest(session, requests, replies);
            awaitReplyAndClose(session.createConsumer(replies, "JMSCorrelationID = '" + id + "'"), id);
        });
    }

    private static String sendRequest(Session session, MessageProducer requests, Queue replies) throws JMSException {
        Message request = IdiomClients.message(session);
        request.setJMSReplyTo(replies);
        requests.send(request);
        return request.getJMSMessageID();
    }

    private static void awaitReplyAndClose(MessageConsumer consumer, String requestId) throws JMSException {
        try (consumer) {
            String correlationId = IdiomClients.receive(consumer).getJMSCorrelationID();
            if (!requestId.equals(correlationId)) {
                throw new JMSException("wrong reply: request=" + requestId + " correlationId=" + correlationId);
            }
        }
    }

    /** Returns the queue of requests. */
    private static Queue startResponder(IdiomClients clients) throws JMSException {
        Queue requests = clients.newQueue(0).queue();
        Session session = clients.session(Session.AUTO_ACKNOWLEDGE);
        clients.listen(session.createConsumer(requests), request -> {
            try (MessageProducer producer = session.createProducer(request.getJMSReplyTo())) {
                Message reply = IdiomClients.message(session);
                reply.setJMSCorrelationID(request.getJMSMessageID());
                producer.send(reply);
            }
        });
        return requests;
    }
}
