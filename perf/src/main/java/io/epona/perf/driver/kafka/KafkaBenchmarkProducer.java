package io.epona.perf.driver.kafka;

import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.workload.MessagePlan;
import io.epona.perf.workload.MessageProperties;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * Sends a group as the key, and properties as headers. The client chooses the partition, and limits every wait by
 * {@code delivery.timeout.ms} or {@code max.block.ms}.
 */
final class KafkaBenchmarkProducer implements BenchmarkDriverProducer {
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);

    private final KafkaProducer<byte[], byte[]> producer;
    private final MessagePlan plan;
    private final List<String> topics;
    private final MessageProperties properties;
    private final boolean isTransacted;

    KafkaBenchmarkProducer(KafkaProducer<byte[], byte[]> producer, MeasurementContext context) {
        this.producer = producer;
        plan = new MessagePlan(context.workload());
        topics = context.destinationNames();
        properties = new MessageProperties(context.workload());
        isTransacted = context.workload().producerSettings().batch() > 0;
        // Fetch the metadata now, not in the first send.
        topics.forEach(producer::partitionsFor);
        if (isTransacted) {
            producer.initTransactions();
        }
    }

    @Override
    public void send(long sequence, byte[] body, int length) throws ExecutionException, InterruptedException {
        Future<RecordMetadata> confirmation = producer.send(record(sequence, body, length));
        if (!isTransacted) {
            confirmation.get();
        }
    }

    @Override
    public void send(long sequence, byte[] body, int length, SendCompletion completion) {
        producer.send(record(sequence, body, length), (_, failure) -> {
            if (failure == null) {
                completion.onConfirmed();
            } else {
                completion.onFailed(failure);
            }
        });
    }

    /** The client copies the body into a batch before its send returns. */
    private ProducerRecord<byte[], byte[]> record(long sequence, byte[] body, int length) {
        ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(
                topics.get(plan.destinationIndex(sequence)),
                plan.hasGroups() ? bytes("group-" + plan.group(sequence)) : null,
                length == body.length ? body : Arrays.copyOf(body, length));
        for (int i = 0; i < properties.count(); i++) {
            byte[] value =
                    properties.isText(i) ? bytes(properties.text(i, sequence)) : bytes(properties.number(i, sequence));
            record.headers().add(properties.name(i), value);
        }
        return record;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    @Override
    public void begin() {
        producer.beginTransaction();
    }

    @Override
    public void commit() {
        producer.commitTransaction();
    }

    @Override
    public void close() {
        producer.close(CLOSE_LIMIT);
    }
}
