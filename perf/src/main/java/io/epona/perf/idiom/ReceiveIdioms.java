package io.epona.perf.idiom;

import io.epona.perf.provider.ProviderException;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** The idioms whose rate depends on dispatch and acknowledgement. */
final class ReceiveIdioms {
    private static final String STORE = "store";
    private static final int IN_FLIGHT = 1_000;
    private static final int WORKERS = 10;
    private static final int JOBS = 200;
    private static final long JOB_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long JOIN_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final int POOL_SIZE = 20;
    private static final int POOL_JOBS = 2_000;

    private ReceiveIdioms() {}

    /** Receives a backlog, and acknowledges or commits each message. */
    static IdiomLoad drain(IdiomClients clients, int mode) throws JMSException {
        int backlog = clients.sizes().backlog();
        CountedQueue queue = clients.newQueue(backlog);
        Session session = clients.session(mode);
        return IdiomLoad.refilling(queue, backlog, limitNs -> {
            long startNs = System.nanoTime();
            try (MessageConsumer consumer = session.createConsumer(queue.queue())) {
                int count = 0;
                do {
                    Message message = IdiomClients.receive(consumer);
                    if (mode == Session.CLIENT_ACKNOWLEDGE) {
                        message.acknowledge();
                    } else if (mode == Session.SESSION_TRANSACTED) {
                        session.commit();
                    }
                } while (++count < backlog && System.nanoTime() - startNs < limitNs);
                queue.count(-count);
                return IdiomLoad.Sample.since(startNs, count);
            }
        });
    }

    /** Sends non-persistent messages, each of which matches the selector of one consumer. */
    static IdiomLoad selectors(IdiomClients clients, boolean isTopic) throws JMSException {
        Session session = clients.session(Session.AUTO_ACKNOWLEDGE);
        Destination destination = isTopic
                ? session.createTopic(clients.newDestinationName(true))
                : clients.newQueue(0).queue();
        Semaphore window = new Semaphore(0);
        listenToEachStore(clients, destination, window);
        MessageProducer producer = session.createProducer(destination);
        producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
        Random stores = new Random(1);
        int storeCount = clients.sizes().consumers();
        return windowed(window, 1, () -> {
            Message message = IdiomClients.message(session);
            message.setStringProperty(STORE, "s" + stores.nextInt(storeCount));
            producer.send(message);
        });
    }

    /**
     * Sends to the listener of a queue or, if there are several, to the subscribers of a topic. Persistent messages are
     * sent asynchronously.
     */
    static IdiomLoad stream(IdiomClients clients, int listeners, boolean isPersistent)
            throws JMSException, ProviderException {
        Session session = isPersistent ? clients.asyncSession() : clients.session(Session.AUTO_ACKNOWLEDGE);
        Destination destination = listeners > 1
                ? session.createTopic(clients.newDestinationName(true))
                : clients.newQueue(0).queue();
        Semaphore window = new Semaphore(0);
        for (int i = 0; i < listeners; i++) {
            AtomicLong received = new AtomicLong();
            clients.listen(clients.session(Session.AUTO_ACKNOWLEDGE).createConsumer(destination), message -> {
                window.release();
                IdiomClients.requireSequence(message, received.getAndIncrement());
            });
        }
        MessageProducer producer = session.createProducer(destination);
        AtomicLong sent = new AtomicLong();
        if (!isPersistent) {
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            return windowed(
                    window, listeners, () -> producer.send(IdiomClients.message(session, sent.getAndIncrement())));
        }
        CompletionListener confirmations = new CompletionListener() {
            @Override
            public void onCompletion(Message message) {
                window.release();
            }

            @Override
            public void onException(Message message, Exception failure) {
                clients.onListenerFailure(failure);
                window.release();
            }
        };
        return windowed(
                window,
                listeners + 1,
                () -> producer.send(IdiomClients.message(session, sent.getAndIncrement()), confirmations));
    }

    /**
     * Repeats a send while the window has room, and then waits for the messages that are underway.
     *
     * @param window has no permits yet
     * @param permits the number of deliveries and confirmations of one message, each of which releases a permit
     */
    private static IdiomLoad windowed(Semaphore window, int permits, IdiomLoad.Operation send) {
        IdiomLoad sends = IdiomLoad.repeating(() -> {
            awaitDeliveries(window, permits);
            send.perform();
        });
        return limitNs -> {
            window.release(IN_FLIGHT * permits);
            long startNs = System.nanoTime();
            long count = sends.run(limitNs).operations();
            awaitDeliveries(window, IN_FLIGHT * permits);
            requireNoSurplus(window);
            return IdiomLoad.Sample.since(startNs, count);
        };
    }

    private static void listenToEachStore(IdiomClients clients, Destination destination, Semaphore deliveries)
            throws JMSException {
        Connection connection = clients.connection();
        Session session = IdiomClients.session(connection, Session.AUTO_ACKNOWLEDGE);
        for (int i = 0; i < clients.sizes().consumers(); i++) {
            String store = "s" + i;
            clients.listen(session.createConsumer(destination, STORE + " = '" + store + "'"), message -> {
                String addressed = message.getStringProperty(STORE);
                deliveries.release();
                if (!store.equals(addressed)) {
                    throw new JMSException("a message was misrouted: selected=" + store + " received=" + addressed);
                }
            });
        }
        connection.start();
    }

    /** Workers start one after another. A provider that lets the first one prefetch all jobs leaves the others idle. */
    static IdiomLoad workersJoin(IdiomClients clients) throws JMSException {
        CountedQueue jobs = clients.newQueue(0);
        List<Session> sessions = new ArrayList<>();
        for (int i = 0; i < WORKERS; i++) {
            sessions.add(clients.session(Session.AUTO_ACKNOWLEDGE));
        }
        int count = Math.min(JOBS, clients.sizes().backlog());
        return IdiomLoad.refilling(jobs, count, _ -> {
            Semaphore done = new Semaphore(0);
            List<MessageConsumer> workers = new ArrayList<>();
            long startNs = System.nanoTime();
            for (Session session : sessions) {
                MessageConsumer worker = session.createConsumer(jobs.queue());
                workers.add(worker);
                clients.listen(worker, _ -> {
                    pause(JOB_NS);
                    done.release();
                });
                pause(JOIN_INTERVAL_NS);
            }
            awaitDeliveries(done, count);
            IdiomLoad.Sample sample = IdiomLoad.Sample.since(startNs, count);
            for (MessageConsumer worker : workers) {
                worker.close();
            }
            requireNoSurplus(done);
            jobs.count(-count);
            return sample;
        });
    }

    /** The listeners of one connection start together on a backlog of jobs of random lengths. */
    static IdiomLoad listenerPool(IdiomClients clients) throws JMSException {
        CountedQueue jobs = clients.newQueue(0);
        int count = Math.min(POOL_JOBS, clients.sizes().backlog());
        Random lengths = new Random(1);
        return IdiomLoad.refilling(jobs, count, _ -> {
            Semaphore done = new Semaphore(0);
            long bytesBefore = clients.networkBytes();
            long elapsedNs;
            try (Connection connection = clients.connections().connect()) {
                for (int i = 0; i < POOL_SIZE; i++) {
                    Session session = IdiomClients.session(connection, Session.AUTO_ACKNOWLEDGE);
                    clients.listen(session.createConsumer(jobs.queue()), _ -> {
                        pause(lengths.nextLong(JOB_NS));
                        done.release();
                    });
                }
                long startNs = System.nanoTime();
                connection.start();
                awaitDeliveries(done, count);
                elapsedNs = System.nanoTime() - startNs;
            }
            requireNoSurplus(done);
            jobs.count(-count);
            return new IdiomLoad.Sample(count, elapsedNs, clients.networkBytes() - bytesBefore);
        });
    }

    private static void awaitDeliveries(Semaphore deliveries, int count) throws JMSException, InterruptedException {
        for (int missing = count; missing > 0; missing--) {
            if (!deliveries.tryAcquire(IdiomClients.TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                throw new JMSException("no message arrived: waitedMs=" + IdiomClients.TIMEOUT_MS);
            }
        }
    }

    private static void requireNoSurplus(Semaphore deliveries) throws JMSException {
        if (deliveries.availablePermits() > 0) {
            throw new JMSException("messages were duplicated: count=" + deliveries.availablePermits());
        }
    }

    private static void pause(long durationNs) {
        long endNs = System.nanoTime() + durationNs;
        for (long leftNs = durationNs; leftNs > 0; leftNs = endNs - System.nanoTime()) {
            LockSupport.parkNanos(leftNs);
        }
    }
}
