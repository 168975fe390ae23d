package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** Simulated shards, and the applications beside a move of their queues to shard 1. */
abstract class MoveScenario {
    static final String RULE = "queue://billing.#";
    static final String NAME = "billing.orders";
    static final Queue ORDERS = new EponaQueue(NAME);
    static final Queue REPORTS = new EponaQueue("billing.reports");
    static final MoveOptions BOUNDED = new MoveOptions(Duration.ofMinutes(1), false, _ -> {});
    static final long SOON_MS = 500;
    static final long PAST_DEADLINE_MS = 3_000;

    final SimulatedShards shards = new SimulatedShards(false);
    Session sender;

    @BeforeEach
    void connect() {
        shards.run(_ -> sender = shards.connect().createSession());
    }

    @AfterEach
    void close() {
        shards.close();
    }

    /** A text with a colon has the group before it. */
    static Message messageOf(Session session, String text) throws JMSException {
        Message message = session.createTextMessage(text);
        message.setStringProperty("JMSXGroupID", text.contains(":") ? text.split(":")[0] : null);
        return message;
    }

    static void send(Session session, Destination to, String... texts) throws JMSException {
        for (String text : texts) {
            session.createProducer(to).send(messageOf(session, text));
        }
    }

    void sendExpiring(String text) throws JMSException {
        sender.createProducer(ORDERS).send(messageOf(sender, text), DeliveryMode.PERSISTENT, 4, 1_000);
    }

    List<String> listen(Destination from) throws JMSException {
        return listen(shards.connect().createSession().createConsumer(from), 0);
    }

    static List<String> listen(MessageConsumer consumer, long workMs) throws JMSException {
        List<String> texts = new ArrayList<>();
        consumer.setMessageListener(message -> {
            texts.add(assertDoesNotThrow(() -> message.getBody(String.class)));
            pass(workMs);
        });
        return texts;
    }

    /** Sends a message, and returns the session that has received it without committing. */
    Session startJob(Queue queue, String text) throws JMSException {
        send(sender, queue, text);
        Session worker = shards.connect().createSession(Session.SESSION_TRANSACTED);
        worker.createConsumer(queue).receive();
        return worker;
    }

    Coroutine startMove(String rule) {
        Coroutine move = shards.start(admin -> admin.shards().move(rule, List.of(1), false, BOUNDED));
        pass(SOON_MS);
        return move;
    }

    static void pass(long ms) {
        Coroutine.delay(VirtualScheduler.ms(ms));
    }
}
