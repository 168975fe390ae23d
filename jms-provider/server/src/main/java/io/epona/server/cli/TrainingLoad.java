package io.epona.server.cli;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The traffic of {@link TrainingRun}: the common ways to send and receive, often enough to get them compiled. */
final class TrainingLoad {
    private static final long RECEIVE_TIMEOUT_MS = 60_000;
    private static final String TEXT = "training ".repeat(20);
    private static final byte[] BYTES = new byte[1_024];

    /** A client that repeatedly sends a batch of messages, and then receives it. */
    private record Client(String name, boolean isTopic, int sessionMode, int deliveryMode, int batch) {}

    private static final List<Client> CLIENTS = List.of(
            new Client("blocking", false, JMSContext.AUTO_ACKNOWLEDGE, DeliveryMode.PERSISTENT, 2),
            new Client("acknowledged", false, JMSContext.CLIENT_ACKNOWLEDGE, DeliveryMode.PERSISTENT, 2),
            new Client("transacted", false, JMSContext.SESSION_TRANSACTED, DeliveryMode.PERSISTENT, 60),
            new Client("non-persistent", false, JMSContext.DUPS_OK_ACKNOWLEDGE, DeliveryMode.NON_PERSISTENT, 40),
            new Client("durable", true, JMSContext.SESSION_TRANSACTED, DeliveryMode.PERSISTENT, 20),
            new Client("events", true, JMSContext.AUTO_ACKNOWLEDGE, DeliveryMode.NON_PERSISTENT, 20));

    private TrainingLoad() {}

    /** Runs all clients at once, and blocks until they are done. A round has about 150 messages. */
    static void run(ConnectionFactory factory, int rounds) throws InterruptedException, ExecutionException {
        List<Callable<Object>> tasks = CLIENTS.stream()
                .map(client -> Executors.callable(() -> run(factory, client, rounds)))
                .toList();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Object> task : threads.invokeAll(tasks)) {
                task.get();
            }
        }
    }

    private static void run(ConnectionFactory factory, Client client, int rounds) {
        try (JMSContext context = factory.createContext(client.sessionMode())) {
            Destination destination =
                    client.isTopic() ? context.createTopic(client.name()) : context.createQueue(client.name());
            JMSConsumer consumer = client.isTopic() && client.deliveryMode() == DeliveryMode.PERSISTENT
                    ? context.createSharedDurableConsumer(context.createTopic(client.name()), "training", "round >= 0")
                    : context.createConsumer(destination);
            JMSProducer producer = context.createProducer().setDeliveryMode(client.deliveryMode());
            for (int round = 0; round < rounds; round++) {
                send(producer.setProperty("round", round), destination, client.batch());
                complete(context);
                receive(consumer, client);
                complete(context);
            }
        }
    }

    private static void send(JMSProducer producer, Destination destination, int count) {
        for (int sent = 0; sent < count; sent += 2) {
            producer.send(destination, TEXT).send(destination, BYTES);
        }
    }

    private static void receive(JMSConsumer consumer, Client client) {
        for (int received = 0; received < client.batch(); received++) {
            if (consumer.receive(RECEIVE_TIMEOUT_MS) == null) {
                throw new IllegalStateException("no message arrived: client=" + client.name());
            }
        }
    }

    private static void complete(JMSContext context) {
        if (context.getTransacted()) {
            context.commit();
        } else {
            context.acknowledge();
        }
    }
}
