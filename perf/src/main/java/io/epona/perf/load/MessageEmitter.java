package io.epona.perf.load;

import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.workload.MessagePlan;
import io.epona.perf.workload.MessageSizeDistribution;
import java.nio.ByteBuffer;
import java.util.Random;

/** Creates one producer's bodies and passes them to the driver. Confined to the producer's thread. */
final class MessageEmitter {
    private final BenchmarkDriverProducer producer;
    private final BodyPool bodies;
    private final MessageSizeDistribution sizes;
    private final MessagePlan plan;
    private final int measurement;
    private final int number;
    private final Random random;
    private final byte[] body;
    private final ByteBuffer view;

    MessageEmitter(BenchmarkDriverProducer producer, MeasurementContext context, BodyPool bodies, int number) {
        this.producer = producer;
        this.bodies = bodies;
        this.number = number;
        sizes = context.workload().messageSettings().sizes();
        plan = new MessagePlan(context.workload());
        measurement = context.measurement();
        random = new Random(number);
        body = new byte[sizes.largest()];
        view = ByteBuffer.wrap(body);
    }

    /** Sends synchronously. */
    void send(long sequence, long intendedNs) throws Exception {
        producer.send(sequence, body, fill(sequence, intendedNs));
    }

    /** Sends asynchronously. */
    void send(long sequence, long intendedNs, BenchmarkDriverProducer.SendCompletion completion) throws Exception {
        producer.send(sequence, body, fill(sequence, intendedNs), completion);
    }

    /** Returns the body's length. */
    private int fill(long sequence, long intendedNs) {
        int length = sizes.next(random);
        view.limit(length);
        MessageHeader.write(view, measurement, number, plan.destinationIndex(sequence), sequence, intendedNs);
        bodies.fill(body, length, number, sequence);
        return length;
    }
}
