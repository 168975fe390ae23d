package io.epona.perf.idiom;

import io.epona.perf.driver.jms.Transaction;
import io.epona.perf.provider.ProviderException;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/** Transactions that receive a message and send a copy to the same queue, whose depth therefore stays constant. */
final class ForwardIdioms {
    private static final int ROLLBACK_INTERVAL = 10;

    private ForwardIdioms() {}

    static IdiomLoad commitEach(IdiomClients clients, int threads, boolean isXa)
            throws JMSException, ProviderException {
        List<Session> sessions = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            sessions.add(isXa ? clients.xaSession() : clients.session(Session.SESSION_TRANSACTED));
        }
        Queue queue = clients.newQueue(threads * clients.sizes().circulating()).queue();
        List<IdiomLoad> loads = new ArrayList<>();
        for (Session session : sessions) {
            Transaction transaction = isXa ? Transaction.of(session) : new Transaction.Local(session);
            MessageConsumer consumer = session.createConsumer(queue);
            MessageProducer producer = session.createProducer(queue);
            loads.add(IdiomLoad.repeating(() -> {
                transaction.begin();
                forward(session, consumer, producer);
                transaction.commit();
            }));
        }
        return limitNs -> runConcurrently(loads, limitNs);
    }

    static IdiomLoad consumerPerMessage(IdiomClients clients) throws JMSException {
        Queue queue = clients.newQueue(clients.sizes().circulating()).queue();
        Session session = clients.session(Session.SESSION_TRANSACTED);
        MessageProducer producer = session.createProducer(queue);
        return IdiomLoad.repeating(() -> {
            try (MessageConsumer consumer = session.createConsumer(queue)) {
                forward(session, consumer, producer);
                session.commit();
            }
        });
    }

    static IdiomLoad rollBackEveryTenth(IdiomClients clients) throws JMSException {
        Queue queue = clients.newQueue(clients.sizes().circulating()).queue();
        Session session = clients.session(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = session.createConsumer(queue);
        MessageProducer producer = session.createProducer(queue);
        AtomicLong count = new AtomicLong();
        return IdiomLoad.repeating(() -> {
            forward(session, consumer, producer);
            if (count.getAndIncrement() % ROLLBACK_INTERVAL == 0) {
                session.rollback();
            } else {
                session.commit();
            }
        });
    }

    private static void forward(Session session, MessageConsumer from, MessageProducer to) throws JMSException {
        to.send(session.createTextMessage(((TextMessage) IdiomClients.receive(from)).getText()));
    }

    private static IdiomLoad.Sample runConcurrently(List<IdiomLoad> loads, long limitNs)
            throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(loads.size());
        try {
            long startNs = System.nanoTime();
            List<Callable<IdiomLoad.Sample>> tasks = new ArrayList<>();
            loads.forEach(load -> tasks.add(() -> load.run(startNs + limitNs - System.nanoTime())));
            long operations = 0;
            for (Future<IdiomLoad.Sample> sample : threads.invokeAll(tasks)) {
                operations += sample.get().operations();
            }
            return IdiomLoad.Sample.since(startNs, operations);
        } finally {
            threads.shutdown();
        }
    }
}
