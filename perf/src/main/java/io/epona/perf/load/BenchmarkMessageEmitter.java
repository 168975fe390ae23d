package io.epona.perf.load;

import io.epona.perf.workload.BenchmarkMessagePlan;
import io.epona.perf.workload.BenchmarkMessageSettings;
import io.epona.perf.workload.BenchmarkWorkload;
import jakarta.jms.BytesMessage;
import jakarta.jms.CompletionListener;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.ByteBuffer;
import java.util.Random;

/** Creates one producer's messages and passes them to the provider. Confined to the producer's thread. */
final class BenchmarkMessageEmitter {
    static final String PART = "part";

    private static final String GROUP = "JMSXGroupID";

    private final Session session;
    private final MessageProducer producer;
    private final Destination[] destinations;
    private final BenchmarkWorkload workload;
    private final BenchmarkMessagePlan plan;
    private final int run;
    private final int number;
    private final int deliveryMode;
    private final Random random;
    private final byte[] body;
    private final ByteBuffer view;

    BenchmarkMessageEmitter(Session session, BenchmarkRunContext scope, int number) throws JMSException {
        this.session = session;
        this.number = number;
        workload = scope.workload();
        plan = new BenchmarkMessagePlan(workload);
        run = scope.run();
        destinations = scope.destinations(session);
        producer = session.createProducer(destinations.length == 1 ? destinations[0] : null);
        deliveryMode = workload.sending().isPersistent() ? DeliveryMode.PERSISTENT : DeliveryMode.NON_PERSISTENT;
        random = new Random(number);
        body = new byte[workload.content().sizes().largest()];
        // Random bytes, so that no provider benefits from unrealistic compression.
        random.nextBytes(body);
        view = ByteBuffer.wrap(body);
    }

    /** Sends synchronously. */
    void send(long sequence, long intendedNs) throws JMSException {
        Message message = message(sequence, intendedNs);
        int priority = plan.priority(sequence);
        if (destinations.length == 1) {
            producer.send(message, deliveryMode, priority, Message.DEFAULT_TIME_TO_LIVE);
        } else {
            producer.send(
                    destinations[plan.destinationIndex(sequence)],
                    message,
                    deliveryMode,
                    priority,
                    Message.DEFAULT_TIME_TO_LIVE);
        }
    }

    /** Sends asynchronously and reports the outcome to the listener. */
    void send(long sequence, long intendedNs, CompletionListener listener) throws JMSException {
        Message message = message(sequence, intendedNs);
        int priority = plan.priority(sequence);
        if (destinations.length == 1) {
            producer.send(message, deliveryMode, priority, Message.DEFAULT_TIME_TO_LIVE, listener);
        } else {
            producer.send(
                    destinations[plan.destinationIndex(sequence)],
                    message,
                    deliveryMode,
                    priority,
                    Message.DEFAULT_TIME_TO_LIVE,
                    listener);
        }
    }

    private Message message(long sequence, long intendedNs) throws JMSException {
        int length = workload.content().sizes().next(random);
        view.limit(length);
        BenchmarkMessageHeader.write(view, run, number, plan.destinationIndex(sequence), sequence, intendedNs);
        BytesMessage message = session.createBytesMessage();
        message.writeBytes(body, 0, length);
        if (plan.hasParts()) {
            message.setIntProperty(PART, plan.part(sequence));
        }
        if (plan.hasGroups()) {
            message.setStringProperty(GROUP, "group-" + plan.group(sequence));
        }
        int customers = workload.content().customers();
        if (customers > 0) {
            message.setLongProperty(BenchmarkMessageSettings.CUSTOMER, sequence % customers);
        }
        return message;
    }
}
