package io.epona.perf.driver.kafka;

import io.epona.perf.driver.BenchmarkDeliveryListener;
import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.BenchmarkDriverConsumer;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.BenchmarkPollingConsumer;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.workload.ConsumerSettings;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Kafka through its Java client. A queue is a topic that is replicated to every node, with one partition per consumer.
 * Consumers commit their offsets periodically, as Kafka's do by default, or after each batch if they are transacted.
 */
public final class KafkaBenchmarkDriver implements BenchmarkDriver {
    private static final long REQUEST_LIMIT_S = 60;
    /** The operating system sizes the socket buffers, as it does Epona's. Kafka's defaults are 64 and 128 KiB. */
    private static final Map<String, Object> CLIENT =
            Map.of("enable.metrics.push", "false", "send.buffer.bytes", -1, "receive.buffer.bytes", -1);

    /** The largest batch that a broker accepts by default, since it fsyncs each batch separately. */
    private static final int BATCH_SIZE = 1 << 20;

    private static final int REQUEST_SIZE = 4 * BATCH_SIZE;
    private static final int POLL_RECORDS = 10_000;
    private static final Map<String, Object> PRODUCER = Map.of(
            "acks",
            "all",
            "linger.ms",
            0,
            "batch.size",
            BATCH_SIZE,
            "max.request.size",
            REQUEST_SIZE,
            "buffer.memory",
            128L * BATCH_SIZE);

    private final String servers;
    private final int nodes;
    private final Map<String, Object> producerOptions = new HashMap<>();

    /** @param url {@code kafka://host:port,…} with every node, and optionally {@code ?name=value&…} for producers */
    public KafkaBenchmarkDriver(String url) {
        // Otherwise each client logs its whole configuration.
        System.getProperties().putIfAbsent("org.slf4j.simpleLogger.defaultLogLevel", "error");
        String[] parts = url.replaceFirst("^kafka://", "").split("[?&]");
        servers = parts[0];
        nodes = servers.split(",").length;
        for (String option : Arrays.asList(parts).subList(1, parts.length)) {
            String[] pair = option.split("=", 2);
            producerOptions.put(pair[0], pair.length == 2 ? pair[1] : "");
        }
    }

    private Map<String, Object> configuration() {
        Map<String, Object> configuration = new HashMap<>(CLIENT);
        configuration.put("bootstrap.servers", servers);
        return configuration;
    }

    @Override
    public void checkReady() throws Exception {
        try (Admin admin = Admin.create(configuration())) {
            int ready = admin.describeCluster()
                    .nodes()
                    .get(REQUEST_LIMIT_S, TimeUnit.SECONDS)
                    .size();
            if (ready < nodes) {
                throw new IOException("not all nodes have joined: ready=" + ready + " nodes=" + nodes);
            }
        }
    }

    @Override
    public void createDestinations(MeasurementContext context) throws Exception {
        List<NewTopic> topics = IntStream.range(
                        0, context.workload().destinations().count())
                .mapToObj(queue ->
                        new NewTopic(context.destinationName(queue), context.consumersOf(queue), (short) nodes))
                .toList();
        try (Admin admin = Admin.create(configuration())) {
            admin.createTopics(topics).all().get(REQUEST_LIMIT_S, TimeUnit.SECONDS);
            // A send that reaches a leader before it has opened its log is retried, possibly after later sends.
            Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
            for (NewTopic topic : topics) {
                for (int partition = 0; partition < topic.numPartitions(); partition++) {
                    ends.put(new TopicPartition(topic.name(), partition), OffsetSpec.latest());
                }
            }
            awaitLeaders(admin, ends);
        }
    }

    private static void awaitLeaders(Admin admin, Map<TopicPartition, OffsetSpec> ends) throws Exception {
        long limitNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(REQUEST_LIMIT_S);
        while (true) {
            try {
                admin.listOffsets(ends).all().get(REQUEST_LIMIT_S, TimeUnit.SECONDS);
                return;
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof RetriableException) || System.nanoTime() - limitNs >= 0) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void deleteDestinations(MeasurementContext context) throws Exception {
        try (Admin admin = Admin.create(configuration())) {
            admin.deleteTopics(context.destinationNames()).all().get(REQUEST_LIMIT_S, TimeUnit.SECONDS);
        }
    }

    @Override
    public BenchmarkDriverProducer openProducer(MeasurementContext context, Consumer<Exception> onFailure) {
        Map<String, Object> configuration = configuration();
        configuration.putAll(PRODUCER);
        if (context.workload().producerSettings().batch() > 0) {
            configuration.put("transactional.id", UUID.randomUUID().toString());
            // A commit that arrives while the previous one is being completed would wait for 100 ms.
            configuration.put("retry.backoff.ms", 1);
        }
        configuration.putAll(producerOptions);
        return new KafkaBenchmarkProducer(
                new KafkaProducer<>(configuration, new ByteArraySerializer(), new ByteArraySerializer()), context);
    }

    @Override
    public BenchmarkDriverConsumer openConsumer(
            MeasurementContext context, int number, BenchmarkDeliveryListener listener) {
        Map<String, Object> configuration = configuration();
        configuration.put("group.id", context.destinationName(0));
        configuration.put("auto.offset.reset", "earliest");
        configuration.put("max.partition.fetch.bytes", REQUEST_SIZE);
        ConsumerSettings consuming = context.workload().consuming();
        boolean isTransacted = consuming.acknowledge() == ConsumerSettings.Acknowledge.TRANSACTED;
        configuration.put("enable.auto.commit", !isTransacted);
        configuration.put("max.poll.records", isTransacted ? consuming.batch() : POLL_RECORDS);
        if (context.workload().producerSettings().batch() > 0) {
            configuration.put("isolation.level", "read_committed");
        }
        KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(configuration, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        Map<TopicPartition, Integer> queues = new HashMap<>();
        for (int queue : context.destinationsOf(number)) {
            queues.put(new TopicPartition(context.destinationName(queue), context.rankOf(number)), queue);
        }
        consumer.assign(queues.keySet());
        // Find the group coordinator and the offsets now, not when the first messages are waiting.
        queues.keySet().forEach(consumer::position);
        return new BenchmarkPollingConsumer(() -> poll(consumer, queues, isTransacted, listener), consumer, listener);
    }

    private static void poll(
            KafkaConsumer<byte[], byte[]> consumer,
            Map<TopicPartition, Integer> queues,
            boolean isTransacted,
            BenchmarkDeliveryListener listener) {
        ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(BenchmarkPollingConsumer.POLL_MS));
        for (TopicPartition partition : records.partitions()) {
            int queue = queues.get(partition);
            for (ConsumerRecord<byte[], byte[]> record : records.records(partition)) {
                // The client decodes a header only when it is read.
                for (Header header : record.headers()) {
                    header.key();
                    header.value();
                }
                listener.onMessage(record.value(), record.value().length, queue);
            }
        }
        if (isTransacted && !records.isEmpty()) {
            consumer.commitSync();
            listener.onCommit();
        }
    }
}
