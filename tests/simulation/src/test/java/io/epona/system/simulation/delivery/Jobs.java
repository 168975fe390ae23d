package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;

import io.epona.jms.admin.MoveOptions;
import io.epona.system.simulation.DeliveryFixture;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import java.util.List;
import java.util.stream.IntStream;

/** A queue of numbered jobs with default settings. */
final class Jobs {
    static final String NAME = "jobs";
    static final String DEAD = "DLQ.jobs";

    /** Handles a job by its number. */
    interface Work {
        void run(int number, Message job) throws JMSException;
    }

    private Jobs() {}

    /** @param groupCount 0 for no groups */
    static void send(DeliveryFixture world, int count, int groupCount) throws JMSException {
        send(world, 0, count, groupCount);
    }

    static void send(DeliveryFixture world, int first, int count, int groupCount) throws JMSException {
        try (Connection connection = world.connection(world.process(), "")) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            for (int number = first; number < first + count; number++) {
                Message job = session.createTextMessage(Integer.toString(number));
                job.setIntProperty("number", number);
                if (groupCount > 0) {
                    job.setStringProperty("JMSXGroupID", "g" + number % groupCount);
                }
                session.createProducer(session.createQueue(NAME)).send(job);
            }
            session.commit();
        }
    }

    static MessageConsumer open(Session session) throws JMSException {
        return session.createConsumer(session.createQueue(NAME));
    }

    static MessageConsumer open(DeliveryFixture world, String options) throws JMSException {
        return open(world.session(Session.AUTO_ACKNOWLEDGE, options));
    }

    static MessageListener listener(Work work) {
        return job -> {
            try {
                work.run(job.getIntProperty("number"), job);
            } catch (JMSException e) {
                throw new IllegalStateException(e);
            }
        };
    }

    /** Describes the first deliveries of these jobs, without the last. */
    static List<String> unflagged(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> number + "#1").toList();
    }

    /** Removes the jobs from a queue, and returns their numbers in its order. */
    static List<Integer> takeAll(DeliveryFixture world, String queue) throws JMSException {
        try (Session session = world.session(Session.AUTO_ACKNOWLEDGE, "")) {
            return drain(session.createConsumer(session.createQueue(queue))).stream()
                    .map(text -> Integer.valueOf(text.split("#")[0]))
                    .toList();
        }
    }

    static void awaitEmpty(DeliveryFixture world) throws JMSException {
        while (world.admin().queue(NAME).messages() > 0) {
            pass(1_000);
        }
    }

    static void spreadOverShards(DeliveryFixture world) throws JMSException {
        world.admin().shards().add(world.secondAddress(), MoveOptions.DEFAULT);
        world.admin().shards().move("queue://" + NAME, List.of(0, 1), false, MoveOptions.DEFAULT);
    }
}
