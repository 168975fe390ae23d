package io.epona.perf.driver.kafka;

import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.BenchmarkRunContext;
import io.epona.perf.workload.MessagePlan;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Sends to each topic's partitions in turn. The client limits every wait, by {@code delivery.timeout.ms}. */
final class KafkaBenchmarkProducer implements BenchmarkDriverProducer {
    private static final Duration CLOSE_LIMIT = Duration.ofSeconds(30);

    private final KafkaProducer<byte[], byte[]> producer;
    private final MessagePlan plan;
    private final List<String> topics;
    private final int[] partitions;

    KafkaBenchmarkProducer(KafkaProducer<byte[], byte[]> producer, BenchmarkRunContext context) {
        this.producer = producer;
        plan = new MessagePlan(context.workload());
        topics = context.destinationNames();
        partitions = IntStream.range(0, topics.size()).map(context::consumersOf).toArray();
        // Fetch the metadata now, not in the first send.
        topics.forEach(producer::partitionsFor);
    }

    @Override
    public void send(long sequence, byte[] body, int length) throws ExecutionException, InterruptedException {
        producer.send(record(sequence, body, length)).get();
    }

    @Override
    public void send(long sequence, byte[] body, int length, SendCompletion completion) {
        producer.send(record(sequence, body, length), (metadata, failure) -> {
            if (failure == null) {
                completion.onConfirmed();
            } else {
                completion.onFailed(failure);
            }
        });
    }

    /** The client copies the body into a batch before its send returns. */
    private ProducerRecord<byte[], byte[]> record(long sequence, byte[] body, int length) {
        int queue = plan.destinationIndex(sequence);
        int partition = partitions[queue] == 1 ? 0 : (int) (sequence / partitions.length % partitions[queue]);
        return new ProducerRecord<>(
                topics.get(queue), partition, null, length == body.length ? body : Arrays.copyOf(body, length));
    }

    @Override
    public void close() {
        producer.close(CLOSE_LIMIT);
    }
}
