package io.epona.perf.idiom;

import static io.epona.perf.idiom.IdiomClients.SEQUENCE;
import static io.epona.perf.idiom.IdiomClients.require;

import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Idioms that send many persistent messages in one transaction, and receive them in another. */
final class BatchIdioms {
    private static final int MESSAGES_PER_COMMIT = 500;

    private BatchIdioms() {}

    /** Each message of a batch must arrive once, in any order. */
    static IdiomLoad transfer(IdiomClients clients, int batch, MessageShape shape) throws JMSException {
        Queue queue = clients.newQueue(0).queue();
        Session session = clients.session(Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(queue);
        MessageConsumer consumer = session.createConsumer(queue);
        AtomicLong sent = new AtomicLong();
        return IdiomLoad.repeating(batch, () -> {
            long first = sent.getAndAdd(batch);
            for (long sequence = first; sequence < first + batch; sequence++) {
                Message message = shape.writer().create(session, producer, sequence);
                message.setLongProperty(SEQUENCE, sequence);
                producer.send(message);
            }
            session.commit();
            BitSet received = new BitSet(batch);
            for (int i = 0; i < batch; i++) {
                Message message = IdiomClients.receive(consumer);
                long sequence = message.getLongProperty(SEQUENCE);
                int index = (int) (sequence - first);
                require(index >= 0 && !received.get(index), "a message was duplicated: sequence=", sequence);
                require(shape.check().isIntact(message, sequence), "a message is wrong or early: sequence=", sequence);
                received.set(index);
            }
            session.commit();
        });
    }

    /** Each transaction has one message for each queue. */
    static IdiomLoad manyQueues(IdiomClients clients) throws JMSException {
        Session session = clients.session(Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(null);
        List<Queue> queues = new ArrayList<>();
        List<MessageConsumer> consumers = new ArrayList<>();
        for (int i = 0; i < clients.sizes().consumers(); i++) {
            queues.add(session.createQueue(clients.newDestinationName(false)));
            consumers.add(session.createConsumer(queues.getLast()));
        }
        AtomicLong sent = new AtomicLong();
        return IdiomLoad.repeating(queues.size(), () -> {
            long sequence = sent.get();
            for (Queue queue : queues) {
                producer.send(queue, IdiomClients.message(session, sent.getAndIncrement()));
            }
            session.commit();
            for (MessageConsumer consumer : consumers) {
                IdiomClients.requireSequence(IdiomClients.receive(consumer), sequence++);
            }
            session.commit();
        });
    }

    /** Publishes while the subscriptions are offline, and then drains one after the other. Counts deliveries. */
    static IdiomLoad offlineSubscriptions(IdiomClients clients, int subscriptions) throws JMSException {
        Session session = clients.sessionWithClientId(Session.SESSION_TRANSACTED);
        Topic topic = session.createTopic(clients.newDestinationName(true));
        for (int i = 0; i < subscriptions; i++) {
            String name = "s" + i;
            session.createDurableSubscriber(topic, name).close();
            clients.atFinish(() -> session.unsubscribe(name));
        }
        MessageProducer producer = session.createProducer(topic);
        int batch = clients.sizes().deepBacklog() / subscriptions;
        AtomicLong sent = new AtomicLong();
        return IdiomLoad.repeating(batch * subscriptions, () -> {
            long first = sent.getAndAdd(batch);
            for (int i = 0; i < batch; i++) {
                producer.send(IdiomClients.message(session, first + i));
                commitIfDue(session, i + 1, batch);
            }
            for (int subscription = 0; subscription < subscriptions; subscription++) {
                try (MessageConsumer consumer = session.createDurableSubscriber(topic, "s" + subscription)) {
                    for (int i = 0; i < batch; i++) {
                        IdiomClients.requireSequence(IdiomClients.receive(consumer), first + i);
                        commitIfDue(session, i + 1, batch);
                    }
                }
            }
        });
    }

    private static void commitIfDue(Session session, int done, int total) throws JMSException {
        if (done % MESSAGES_PER_COMMIT == 0 || done == total) {
            session.commit();
        }
    }
}
