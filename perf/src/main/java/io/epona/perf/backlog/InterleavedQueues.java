package io.epona.perf.backlog;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Queues whose messages alternate in the broker's log. Each step returns how many messages the broker has handled. */
final class InterleavedQueues {
    static final int COUNT = 50;
    static final int BODY_SIZE = 1024;

    private static final String INDEX = "n";
    private static final long RECEIVE_MS = 120_000;
    private static final int ROUNDS_PER_COMMIT = 20;
    private static final int DRAINED_ALONE = 0;

    /** Far from the queue that is drained alone, so that the two share no pages. */
    private static final int SELECTED = COUNT / 2;

    private final long depth;

    /** @param depth the number of messages in each queue */
    InterleavedQueues(long depth) {
        this.depth = depth;
    }

    /** @param session is transacted */
    long fill(Session session) throws JMSException {
        List<MessageProducer> producers = new ArrayList<>();
        for (int number = 0; number < COUNT; number++) {
            producers.add(session.createProducer(queue(session, number)));
        }
        byte[] body = new byte[BODY_SIZE];
        for (long index = 1; index <= depth; index++) {
            for (MessageProducer producer : producers) {
                ThreadLocalRandom.current().nextBytes(body);
                BytesMessage message = session.createBytesMessage();
                message.writeBytes(body);
                message.setLongProperty(INDEX, index);
                producer.send(message);
            }
            if (index % ROUNDS_PER_COMMIT == 0 || index == depth) {
                session.commit();
            }
        }
        return COUNT * depth;
    }

    long drainOne(Session session) throws JMSException {
        MessageConsumer consumer = session.createConsumer(queue(session, DRAINED_ALONE));
        return receive(consumer, 1, depth);
    }

    /** Selects the last message of a queue, by a condition for which no index helps. */
    long selectLast(Session session) throws JMSException {
        receive(session.createConsumer(queue(session, SELECTED), INDEX + " >= " + depth), depth, depth);
        return depth;
    }

    /** Queue n gives n messages in each round, so the consumers soon read different parts of the log. */
    long drainRest(Session session) throws JMSException {
        MessageConsumer[] consumers = new MessageConsumer[COUNT];
        for (int number = 0; number < COUNT; number++) {
            consumers[number] = session.createConsumer(queue(session, number));
        }
        long count = 0;
        for (long round = 0; round < depth; round++) {
            for (int number = DRAINED_ALONE + 1; number < COUNT; number++) {
                long last = number == SELECTED ? depth - 1 : depth;
                count += receive(consumers[number], round * number + 1, Math.min(last, (round + 1) * number));
            }
        }
        for (MessageConsumer consumer : consumers) {
            if (consumer.receiveNoWait() != null) {
                throw new WrongDeliveryException("more messages arrived than were sent");
            }
        }
        return count;
    }

    private static long receive(MessageConsumer consumer, long first, long last) throws JMSException {
        for (long index = first; index <= last; index++) {
            Message message = consumer.receive(RECEIVE_MS);
            if (message == null || message.getLongProperty(INDEX) != index) {
                throw new WrongDeliveryException("message is missing: index=" + index);
            }
        }
        return Math.max(0, last - first + 1);
    }

    private static Queue queue(Session session, int number) throws JMSException {
        return session.createQueue("perf_backlog_" + number);
    }
}
